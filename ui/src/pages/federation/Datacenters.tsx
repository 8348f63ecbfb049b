import {
  Async,
  Card,
  StatusBadge,
  StatusIcon,
  Table,
  Tag,
  type Column,
  type Tone,
} from '../../components';
import {
  apiPath,
  formatDuration,
  href,
  useAgent,
  useDc,
  usePolled,
  type Resource,
} from '../../lib';
import { POLL_MS, reasonOf, roundTrip, type DatacenterCoordinates, type Member } from './model';

const ALIVE = 1;
const LEFT = 3;
const FAILED = 4;
const MEMBER_STATES: Record<number, [Tone, string]> = {
  [ALIVE]: ['passing', 'alive'],
  2: ['warning', 'leaving'],
  [LEFT]: ['neutral', 'left'],
  [FAILED]: ['critical', 'failed'],
};

/** Gossip can report live servers that requests cannot reach, so this sends a request. */
function Reachability({ dc, servers }: { dc: string; servers: Member[] }) {
  const { data, error } = usePolled<string>(apiPath('/v1/status/leader', { dc }), POLL_MS);
  if (error?.status === 0 && !error.message.includes('timed out'))
    return <StatusBadge status="neutral" />;
  if (error?.noLeader || (!error && data === ''))
    return <StatusBadge status="critical">No leader</StatusBadge>;
  if (error?.transient && error.status !== 429) {
    return (
      <>
        <StatusBadge status="critical">Unreachable</StatusBadge>
        <div class="muted small federation-note">{reasonOf(error.message)}</div>
      </>
    );
  }
  if (error) return <StatusBadge status="neutral" />;
  if (data === undefined) return <StatusBadge status="neutral">Checking</StatusBadge>;
  if (servers.some(({ Status }) => Status === FAILED))
    return <StatusBadge status="warning">Degraded</StatusBadge>;
  return <StatusBadge status="passing">Reachable</StatusBadge>;
}

function Server({ dc, member: { Name, Addr, Status, Tags } }: { dc: string; member: Member }) {
  const [tone, state] = MEMBER_STATES[Status] ?? ['neutral', 'unknown'];
  const node = Name.endsWith(`.${dc}`) ? Name.slice(0, -dc.length - 1) : Name;
  return (
    <li>
      <StatusIcon status={tone} size={14} decorative />
      <a
        href={href(['nodes', node], undefined, { dc })}
        title={`Version ${Tags.build ?? 'unknown'}`}
      >
        {node}
      </a>{' '}
      <span class="muted small">
        {Addr}
        <span class={Status === ALIVE ? 'sr-only' : undefined}>, {state}</span>
      </span>
    </li>
  );
}

export function Datacenters({
  names,
  aclPrimary,
}: {
  names: Resource<string[]>;
  aclPrimary?: string;
}) {
  const { Datacenter: local, ACLsEnabled } = useAgent();
  const selected = useDc();
  const members = usePolled<Member[]>('/v1/agent/members?wan=1', POLL_MS);
  const coordinates = usePolled<DatacenterCoordinates[]>('/v1/coordinate/datacenters', 10_000, {
    local: true,
  });
  const serversOf = (dc: string) =>
    (members.data ?? [])
      .filter(({ Tags }) => Tags.dc === dc)
      .sort((a, b) => a.Name.localeCompare(b.Name, 'en', { numeric: true }));

  const columns: Column<string>[] = [
    {
      header: 'Datacenter',
      width: '24%',
      cell: (dc) => (
        <span class="row">
          <a href={href(['federation'], undefined, { dc })} aria-current={dc === selected}>
            {dc}
          </a>
          {dc === local && <Tag>Local</Tag>}
          {dc === aclPrimary && <Tag>ACL primary</Tag>}
        </span>
      ),
    },
    {
      header: 'Status',
      width: '32%',
      cell: (dc) => <Reachability dc={dc} servers={serversOf(dc)} />,
    },
    {
      header: 'Servers',
      cell(dc) {
        const servers = serversOf(dc);
        if (servers.length === 0) {
          // Anonymous callers are not told that results were filtered.
          const hidden =
            ACLsEnabled &&
            (members.data?.length === 0 || members.filtered || members.error?.forbidden);
          return <span class="muted">{hidden ? 'Requires node:read' : '–'}</span>;
        }
        return (
          <ul class="federation-servers">
            {servers.map((member) => (
              <Server key={member.Name} {...{ dc, member }} />
            ))}
          </ul>
        );
      },
    },
    {
      header: 'Round trip',
      align: 'right',
      cell(dc) {
        const servers = serversOf(dc);
        const down = servers.length > 0 && servers.every(({ Status }) => Status !== ALIVE);
        const seconds =
          dc === local || down ? undefined : roundTrip(coordinates.data ?? [], local, dc);
        if (seconds === undefined) return <span class="muted">–</span>;
        return <span class="nowrap">{formatDuration(seconds)}</span>;
      },
    },
  ];
  // The API sorts by distance, which would reorder the rows as estimates change.
  const order = (a: string, b: string) =>
    Number(b === local) - Number(a === local) || a.localeCompare(b, 'en', { numeric: true });
  return (
    <Card
      class="federation-datacenters"
      title="Datacenters"
      description={`As seen from ${local}. Round-trip times are estimates.`}
      flush
    >
      <Async resource={names}>
        {(rows) => (
          <Table
            label="Datacenters"
            columns={columns}
            rows={[...rows].sort(order)}
            rowKey={(dc) => dc}
          />
        )}
      </Async>
    </Card>
  );
}
