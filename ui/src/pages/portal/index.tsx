import { BookUser, CircleCheck, Plus } from 'lucide-preact';
import {
  Async,
  Card,
  Empty,
  FilterBar,
  lazy,
  LinkButton,
  List,
  NotFound,
  PagedTable,
  PageHeader,
  Pager,
  SearchInput,
  StatusBadge,
  Table,
  Tabs,
  type Column,
} from '../../components';
import {
  apiPath,
  formatCount,
  hasFeature,
  href,
  lowerAscii,
  need,
  usePaged,
  usePolled,
  useQueryParam,
  useRoute,
  type Page,
} from '../../lib';
import { ALERT_COLUMNS, byUrgency, NO_ALERTS, type Alert } from '../alerts/Firing';
import { NoMatches, NoneVisible } from '../services/parts';
import {
  POLL_MS,
  PortalLink,
  RULE_COLUMNS,
  Score,
  ScorecardSelect,
  teamLink,
  useScorecard,
  type Profile,
} from './profile';

const NewService = lazy(() => import('./NewService'));
const PROFILES = '/v1/portal/services';
const ALL_PAGES_POLL_MS = 60_000;

type Totals = Pick<Profile, 'Instances' | 'Healthy' | 'Rules' | 'Failed'>;
type Team = Totals & { Owner: string; Services: number };

function health({ Healthy, Instances }: Totals) {
  if (!Instances) return <StatusBadge status="neutral">No instances</StatusBadge>;
  return (
    <StatusBadge status={Healthy === Instances ? 'passing' : Healthy ? 'warning' : 'critical'}>
      {formatCount(Healthy)} of {formatCount(Instances)} healthy
    </StatusBadge>
  );
}

const serviceLink = ({ Name }: { Name: string }) => (
  <PortalLink to={['services', Name, 'about']}>{Name}</PortalLink>
);

const TOTALS: Column<Totals>[] = [
  { header: 'Health', cell: health },
  { header: 'Score', cell: (each) => <Score of={each} /> },
];

const COLUMNS: Column<Profile>[] = [
  {
    header: 'Service',
    width: '28%',
    cell: (p) => (
      <>
        {serviceLink(p)}
        <div class="muted small">{p.Description}</div>
      </>
    ),
  },
  { header: 'Owner', cell: (p) => teamLink(p.Owner) },
  { header: 'System', optional: true, cell: (p) => p.System },
  { header: 'Lifecycle', optional: true, cell: (p) => p.Lifecycle },
  ...TOTALS,
];

const TEAM_COLUMNS: Column<Team>[] = [
  { header: 'Team', cell: (t) => teamLink(t.Owner) },
  { header: 'Services', cell: (t) => formatCount(t.Services) },
  ...TOTALS,
];

function Services() {
  const [q, setQ] = useQueryParam('q');
  const [owner, setOwner] = useQueryParam('owner');
  const path = apiPath(PROFILES, { q, owner, scorecard: useScorecard() });
  const services = usePaged<Profile>(path, { mode: POLL_MS });
  const empty =
    q || owner ? <NoMatches noun="services" /> : <NoneVisible icon={BookUser} noun="services" />;
  return (
    <>
      <FilterBar>
        <SearchInput label="Search by name, tag or label" value={q} onChange={setQ} />
        <SearchInput label="Filter by exact owner" value={owner} onChange={setOwner} />
      </FilterBar>
      <Card flush>
        <Async resource={services} empty={empty} requires="service:read">
          {(rows) => (
            <Table label="Services" columns={COLUMNS} rows={rows} rowKey={(p) => p.Name} />
          )}
        </Async>
        <Pager paged={services} />
      </Card>
    </>
  );
}

/** All profiles, or those of one owner; `true` selects those without one. */
function useProfiles(owner?: string | true) {
  const path = apiPath(PROFILES, { owner, scorecard: useScorecard(), limit: 1000 });
  const all = usePolled<Page<Profile>>(path, ALL_PAGES_POLL_MS, { allPages: true });
  return { ...all, data: all.data?.Items };
}

function teamsOf(profiles: Profile[]): Team[] {
  const teams = new Map<string, Team>();
  for (const { Owner, ...each } of profiles) {
    const none: Team = { Owner, Services: 0, Instances: 0, Healthy: 0, Rules: 0, Failed: [] };
    const team = teams.get(lowerAscii(Owner)) ?? none;
    for (const count of ['Instances', 'Healthy', 'Rules'] as const) team[count] += each[count];
    team.Failed.push(...each.Failed);
    team.Services++;
    teams.set(lowerAscii(Owner), team);
  }
  return [...teams.values()].sort((a, b) => a.Owner.localeCompare(b.Owner));
}

function Teams() {
  const all = useProfiles();
  const teams = { ...all, data: all.data && teamsOf(all.data) };
  const empty = <NoneVisible icon={BookUser} noun="services" />;
  return (
    <Card flush>
      <PagedTable label="Teams" resource={teams} columns={TEAM_COLUMNS} empty={empty} />
    </Card>
  );
}

function TeamView({ owner }: { owner: string }) {
  const services = useProfiles(owner || true);
  const alerts = usePolled<Alert[]>(hasFeature('alerts') ? '/v1/alerts' : null, POLL_MS);
  const failed = services.data?.flatMap(({ Name, Failed }) => Failed.map((f) => ({ Name, ...f })));
  const isOwn = (a: Alert) => a.Service && lowerAscii(a.Owner ?? '') === lowerAscii(owner);
  return (
    <>
      {hasFeature('alerts') && (
        <List
          title="Firing alerts"
          empty={NO_ALERTS}
          of={alerts}
          select={(rows) => rows.filter(isOwn).sort(byUrgency)}
          columns={ALERT_COLUMNS}
          rowKey={(a) => a.ID}
        />
      )}
      <List
        title="Services"
        empty={
          <Empty icon={BookUser} title="No services">
            Set the owner of a service with <code>konsulctl catalog profile write</code>.
          </Empty>
        }
        of={services}
        columns={COLUMNS}
        rowKey={(p) => p.Name}
      />
      <List
        title="Failed rules"
        empty={
          <Empty icon={CircleCheck} title="No rule fails">
            The rules of the scorecard that a service fails appear here.
          </Empty>
        }
        of={{ ...services, data: failed }}
        columns={[{ header: 'Service', width: '20%', cell: serviceLink }, ...RULE_COLUMNS]}
        rowKey={(f) => `${f.Name}/${f.Rule}`}
      />
    </>
  );
}

export default function Portal() {
  const [tab = '', owner] = useRoute().params;
  const query = { scorecard: useScorecard() };
  if (tab === 'new') return <NewService />;
  if (tab && tab !== 'teams') return <NotFound />;
  const tabs = [
    { id: '', label: 'Services', href: href(['portal'], query) },
    { id: 'teams', label: 'Teams', href: href(['portal', 'teams'], query) },
  ];
  const actions = (
    <>
      <ScorecardSelect />
      <LinkButton
        variant="primary"
        icon={Plus}
        needs={need('key:write-any')}
        href={href(['portal', 'new'])}
      >
        New service
      </LinkButton>
    </>
  );
  return owner === undefined ? (
    <>
      <PageHeader title="Portal" description="Owners and scores of services." actions={actions} />
      <Tabs label="Portal" current={tab} tabs={tabs} />
      {tab ? <Teams /> : <Services />}
    </>
  ) : (
    <>
      <PageHeader title={owner || 'No owner'} crumbs={tabs.slice(1)} actions={actions} />
      <TeamView key={owner} owner={owner} />
    </>
  );
}
