import { Boxes } from 'lucide-preact';
import {
  Async,
  Card,
  FilterBar,
  PageHeader,
  Pager,
  StatusBadge,
  Table,
  Tags,
  type Column,
} from '../../components';
import { apiPath, href, plural, usePaged } from '../../lib';
import { SERVICES, serviceTone, type Service } from './model';
import {
  ActiveFilters,
  Counts,
  ListControls,
  NoMatches,
  NoneVisible,
  useListQuery,
  withValue,
} from './parts';

const COLUMNS: Column<Service>[] = [
  {
    header: 'Service',
    width: '30%',
    cell: ({ Name, Kind, Sidecars, Primaries = 0 }) => (
      <>
        <a href={href(['services', Name])}>{Name}</a>
        {Kind && <div class="muted small">{Kind}</div>}
        {Sidecars && <div class="muted small">with {plural(Sidecars, 'sidecar')}</div>}
        {Primaries > 1 && <div class="small">{Primaries} primaries</div>}
      </>
    ),
  },
  { header: 'Status', width: '15%', cell: (s) => <StatusBadge status={serviceTone(s)} /> },
  { header: 'Instances', width: '26%', cell: (s) => <Counts of={s} /> },
  {
    header: 'Tags',
    optional: true,
    cell: (s) => <Tags tags={s.Tags} max={4} href={(tag) => withValue('tag', tag)} />,
  },
];

export function ServiceList() {
  const { query, filtered } = useListQuery('tag');
  const services = usePaged<Service>(apiPath(SERVICES, query));
  const empty = filtered ? (
    <NoMatches noun="services" />
  ) : (
    <NoneVisible icon={Boxes} noun="services" />
  );
  return (
    <>
      <PageHeader title="Services" />
      <FilterBar>
        <ListControls noun="services" placeholder="Search by name or tag" />
      </FilterBar>
      <ActiveFilters name="tag" label="tag" />
      <Card flush>
        <Async resource={services} empty={empty} requires="service:read" skeletonRows={8}>
          {(rows) => (
            <Table label="Services" columns={COLUMNS} rows={rows} rowKey={(s) => s.Name} />
          )}
        </Async>
        <Pager paged={services} />
      </Card>
    </>
  );
}
