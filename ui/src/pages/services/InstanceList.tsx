import { Boxes, SearchX } from 'lucide-preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import {
  Async,
  Button,
  Card,
  Empty,
  FilterBar,
  Form,
  Pager,
  RelativeTime,
  StatusBadge,
  Table,
  Tag,
  Tags,
  TextField,
  type Column,
} from '../../components';
import { apiPath, href, usePaged, useQueryParam, type ApiError } from '../../lib';
import { CheckSummary } from './Checks';
import {
  addressOf,
  allChecks,
  instanceHref,
  INSTANCES,
  roleOf,
  sourceOf,
  staleSince,
  toneOf,
  type Instance,
} from './model';
import { ActiveFilters, ListControls, NoMatches, useListQuery, withValue } from './parts';

/** The message of a failure that a filter expression caused. */
export const filterError = (filter: string, error: ApiError | undefined) =>
  filter && error && (error.status === 400 || /filter|expression/i.test(error.message))
    ? error.message
    : undefined;

const FILTER_EXAMPLE = 'Service.Meta.version == "2"';

function Expression(props: { value: string; onChange: (value: string) => void; error?: string }) {
  const { value, onChange, error } = props;
  const [text, setText] = useState(value);
  useLayoutEffect(() => setText(value), [value]);
  return (
    <Form class="catalog-expression" onSubmit={() => onChange(text.trim())}>
      <TextField
        label="Filter expression"
        hideLabel
        mono
        placeholder={`Filter expression, such as ${FILTER_EXAMPLE}`}
        value={text}
        onChange={setText}
        error={error}
      />
      <Button type="submit">Apply</Button>
    </Form>
  );
}

const columns = (onNode: boolean): Column<Instance>[] => [
  {
    header: 'Instance',
    width: '22%',
    cell: (i) => (
      <>
        <a href={instanceHref(i)}>{i.Service.ID}</a>
        <div class="muted mono">{addressOf(i)}</div>
        {sourceOf(i) && <div class="muted small">from {sourceOf(i)}</div>}
      </>
    ),
  },
  {
    header: 'Status',
    cell: (i) => (
      <>
        <StatusBadge status={toneOf(i)} />
        {staleSince(i) && (
          <div class="small">
            <Tag>Stale</Tag> last current <RelativeTime time={staleSince(i)} />
          </div>
        )}
        {roleOf(i) && <div class="muted small">{roleOf(i)}</div>}
      </>
    ),
  },
  {
    header: onNode ? 'Service' : 'Node',
    width: '15%',
    cell: ({ Node: { Node }, Service: { Service } }) => (
      <a href={href(onNode ? ['services', Service] : ['nodes', Node])}>{onNode ? Service : Node}</a>
    ),
  },
  { header: 'Checks', width: '34%', cell: (i) => <CheckSummary checks={allChecks(i)} /> },
  {
    header: 'Tags',
    width: '16%',
    optional: true,
    cell: (i) => <Tags tags={i.Service.Tags} max={3} href={(tag) => withValue('tag', tag)} />,
  },
];

/** The instances of one service or one node, with filters. */
export function InstanceList({ service, node }: { service?: string; node?: string }) {
  const { query, filtered } = useListQuery('tag', 'filter');
  const [filter, setFilter] = useQueryParam('filter');
  const instances = usePaged<Instance>(apiPath(INSTANCES, { service, node, ...query }));
  const invalid = filterError(filter, instances.error);
  const empty = filtered ? (
    <NoMatches noun="instances" />
  ) : (
    <Empty icon={Boxes} title="No service instances">
      Add one with <code>konsulctl services register</code>.
    </Empty>
  );
  return (
    <>
      <FilterBar>
        <ListControls noun="instances" placeholder="Search by ID, name, address or tag" />
      </FilterBar>
      <Expression value={filter} onChange={setFilter} error={invalid} />
      <ActiveFilters name="tag" label="tag" />
      <Card flush>
        {invalid ? (
          <Empty icon={SearchX} title="The filter expression is not valid">
            Correct it, or remove it.
          </Empty>
        ) : (
          <Async
            resource={instances}
            empty={empty}
            noun={!filtered && 'instances'}
            requires="service:read"
          >
            {(rows) => (
              <Table
                label="Instances"
                columns={columns(node !== undefined)}
                rows={rows}
                rowKey={instanceHref}
              />
            )}
          </Async>
        )}
        <Pager paged={instances} />
      </Card>
    </>
  );
}
