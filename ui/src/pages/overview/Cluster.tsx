import { Crown, LifeBuoy } from 'lucide-preact';
import { Async, Card, Stat, StatusBadge, Table, Tag, type Column } from '../../components';
import { formatDuration, href, plural, usePolled, type Resource } from '../../lib';
import { POLL_MS, type useLeader } from './leader';

interface Peer {
  ID: string;
  Node: string;
  Address: string;
  Leader: boolean;
  Voter: boolean;
  Leaving: boolean;
  /** Only the leader reports replication progress. */
  Lag?: number;
  LastContact?: string;
  Snapshot?: boolean;
}

interface Autopilot {
  Healthy: boolean;
  FailureTolerance: number;
  Servers: Record<string, { Name: string; Healthy: boolean }>;
}

// Unlike /autopilot/health, this route responds with 200 while a server is unhealthy.
export const useAutopilot = () => usePolled<Autopilot>('/v1/operator/autopilot/state', POLL_MS);
export const usePeers = () => usePolled<{ Peers: Peer[] }>('/v1/cluster/peers', POLL_MS);

export interface ClusterState {
  leader: ReturnType<typeof useLeader>;
  peers: ReturnType<typeof usePeers>;
  autopilot: Resource<Autopilot>;
}

const UNITS = { h: 3600, m: 60, s: 1, ms: 1e-3, µs: 1e-6, us: 1e-6, ns: 1e-9 };

/** Rounds a Go duration such as `1m2.503s`. Other text, such as `never`, is returned unchanged. */
export function formatContact(text: string): string {
  const parts = [...text.matchAll(/([\d.]+)(h|ms|m|s|µs|us|ns)/g)];
  const seconds = parts.reduce((sum, [, n, unit]) => sum + Number(n) * UNITS[unit as 's'], 0);
  return parts.length ? `${formatDuration(seconds)} ago` : text;
}

export function LeaderStat({ leader, peers }: ClusterState) {
  const stat = { label: 'Leader', icon: Crown };
  if (leader.address === '') {
    return <Stat {...stat} tone="critical" value="No leader" detail="Writes are unavailable" />;
  }
  if (!leader.address) return <Stat {...stat} value="–" detail={leader.error && 'Unavailable'} />;
  const name = peers.data?.Peers.find((p) => p.Address === leader.address)?.Node ?? leader.name;
  return (
    <Stat
      {...stat}
      tone={leader.error ? 'neutral' : 'passing'}
      value={<span class="overview-name">{name ?? leader.address}</span>}
      detail={leader.error ? 'Last known leader' : name && leader.address}
      href={name && href(['nodes', name])}
    />
  );
}

export function ToleranceStat({ leader, autopilot: { data, error } }: ClusterState) {
  const stat = { label: 'Failure tolerance', icon: LifeBuoy };
  if (leader.address === '') return <Stat {...stat} value="–" detail="Unknown without a leader" />;
  if (!data || error) {
    const detail = error && (error.forbidden ? 'Requires operator:read' : 'Unavailable');
    return <Stat {...stat} value="–" detail={detail} />;
  }
  const count = data.FailureTolerance;
  return (
    <Stat
      {...stat}
      tone={count > 0 && data.Healthy ? 'passing' : 'warning'}
      value={count}
      detail={
        count > 0 ? `${plural(count, 'server')} can fail safely` : 'Losing a voter loses quorum'
      }
    />
  );
}

export function Servers({ leader, peers, autopilot }: ClusterState) {
  // Roles, health and lag are the leader's view; without a leader they would mislead.
  const led = leader.address !== '' && !peers.stale;
  const known = led && !autopilot.error ? Object.values(autopilot.data?.Servers ?? {}) : [];
  const healthy = new Map(known.map((server) => [server.Name, server.Healthy]));
  const none = <span class="muted">–</span>;
  const columns: Column<Peer>[] = [
    {
      header: 'Server',
      width: '19%',
      cell: (peer) => <a href={href(['nodes', peer.Node])}>{peer.Node}</a>,
    },
    {
      header: 'Status',
      width: '14%',
      cell: ({ Node }) => {
        if (!healthy.has(Node)) return <StatusBadge status="neutral" />;
        if (healthy.get(Node)) return <StatusBadge status="passing">Healthy</StatusBadge>;
        return <StatusBadge status="critical">Unhealthy</StatusBadge>;
      },
    },
    {
      header: 'Role',
      cell: (peer) => (
        <>
          {led && peer.Leader ? <strong>Leader</strong> : peer.Voter ? 'Voter' : 'Non-voter'}{' '}
          {peer.Leaving && <Tag>leaving</Tag>}
        </>
      ),
    },
    { header: 'Address', optional: true, cell: (peer) => <span class="mono">{peer.Address}</span> },
    {
      header: 'Replication lag',
      align: 'right',
      cell: ({ Leader, Lag, Snapshot }) => {
        if (!led || Leader || Lag === undefined) return none;
        return plural(Lag, 'entry', 'entries') + (Snapshot ? ', receiving a snapshot' : '');
      },
    },
    {
      header: 'Last contact',
      width: '15%',
      align: 'right',
      cell: (peer) =>
        led && !peer.Leader && peer.LastContact ? formatContact(peer.LastContact) : none,
    },
  ];
  const byName = (a: Peer, b: Peer) => a.Node.localeCompare(b.Node, 'en', { numeric: true });
  return (
    <Card title="Servers" flush>
      <Async resource={peers} requires="operator:read" skeletonRows={3}>
        {({ Peers }) => (
          <Table
            label="Servers"
            columns={columns}
            rows={[...Peers].sort(byName)}
            rowKey={(p) => p.ID}
          />
        )}
      </Async>
    </Card>
  );
}
