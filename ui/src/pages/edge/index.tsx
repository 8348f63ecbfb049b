import { useState } from 'preact/hooks';
import {
  Button,
  Confirm,
  List,
  NotFound,
  RelativeTime,
  StatusBadge,
  type Column,
} from '../../components';
import { formatBytes, formatCount, href, kvHref, usePolled, useRoute } from '../../lib';
import { DevicePage, Devices } from './Devices';
import { BASE, createWith, Header, nameOf, POLL_MS, save, type Stored } from './shared';

interface EdgeNode extends Stored {
  Status: { Online: boolean } & Record<'LastContact' | 'Error', string> &
    Record<'PendingWrites' | 'QueuedBytes', number>;
}
type Conflict = { ID: number } & Record<'Key' | 'Node' | 'Time' | 'Reason', string>;
interface Rollout extends Stored {
  Version: string;
  Waves: string[];
  Paused: boolean;
  Status: { State: keyof typeof TONES } & Record<
    'Wave' | 'Devices' | 'Released' | 'Succeeded' | 'Failed',
    number
  >;
}

const TONES = { running: 'info', paused: 'warning', halted: 'critical', finished: 'passing' };
const devicesBy = (filter: string) => (row: Stored) => (
  <a href={href(['edge', 'devices'], { [filter]: row.Name })}>{row.Name}</a>
);

const NODE_COLUMNS: Column<EdgeNode>[] = [
  { header: 'Name', width: '18%', cell: devicesBy('node') },
  {
    header: 'Status',
    width: '12%',
    cell: ({ Status: { Online } }) => (
      <StatusBadge status={Online ? 'passing' : 'critical'}>
        {Online ? 'Online' : 'Offline'}
      </StatusBadge>
    ),
  },
  { header: 'Last contact', cell: (n) => <RelativeTime time={n.Status.LastContact} /> },
  { header: 'Pending writes', cell: (n) => formatCount(n.Status.PendingWrites) },
  { header: 'MQTT queue', cell: (n) => formatBytes(n.Status.QueuedBytes) },
  { header: 'Error', cell: (n) => n.Status.Error },
];

const CONFLICT_COLUMNS: Column<Conflict>[] = [
  { header: 'Key', cell: (c) => <a href={kvHref(c.Key)}>{c.Key}</a> },
  { header: 'Written on', cell: (c) => c.Node || 'The cluster' },
  { header: 'Reason', cell: (c) => c.Reason },
  { header: 'Time', cell: (c) => <RelativeTime time={c.Time} /> },
];

function Nodes() {
  const nodes = usePolled<EdgeNode[]>(`${BASE}/nodes`, POLL_MS);
  // Each conflict carries up to 64 KiB of its value.
  const conflicts = usePolled<Conflict[]>(`${BASE}/conflicts`, 60_000);
  return (
    <>
      <Header tab="Nodes" />
      <List
        title="Edge nodes"
        hint={createWith('edge')}
        of={nodes}
        columns={NODE_COLUMNS}
        rowKey={nameOf}
      />
      <List
        title="Conflicts"
        description={
          <>
            Discarded writes. <code>konsulctl edge conflicts -format=json</code> prints their
            values.
          </>
        }
        of={conflicts}
        select={(rows) => [...rows].reverse()}
        columns={CONFLICT_COLUMNS}
        rowKey={(c) => c.ID}
      />
    </>
  );
}

function Rollouts() {
  const rollouts = usePolled<Rollout[]>(`${BASE}/rollouts`, POLL_MS);
  const [chosen, choose] = useState<Rollout>();
  const verb = (r: Rollout) => (r.Paused ? 'Resume' : 'Pause');
  const toggle = (r: Rollout) => (
    <Button small label={`${verb(r)} ${r.Name}`} onClick={() => choose(r)}>
      {verb(r)}
    </Button>
  );
  const columns: Column<Rollout>[] = [
    { header: 'Device type', cell: devicesBy('type') },
    { header: 'Version', cell: (r) => r.Version },
    {
      header: 'Status',
      cell: ({ Status: { State } }) => <StatusBadge status={TONES[State]}>{State}</StatusBadge>,
    },
    { header: 'Wave', cell: (r) => `${r.Status.Wave} of ${r.Waves.length}` },
    ...(['Devices', 'Released', 'Succeeded', 'Failed'] as const).map((header) => ({
      header,
      cell: (r: Rollout) => formatCount(r.Status[header]),
    })),
    { header: 'Actions', hideHeader: true, align: 'right', cell: toggle },
  ];
  return (
    <>
      <Header tab="Rollouts" />
      <List
        title="Rollouts"
        description={
          <>
            Restart a halted rollout with <code>konsulctl rollout set -retry</code>.
          </>
        }
        hint={createWith('rollout')}
        of={rollouts}
        columns={columns}
        rowKey={nameOf}
      />
      {chosen && (
        <Confirm
          title={`${verb(chosen)} rollout`}
          confirmLabel={verb(chosen)}
          destructive={false}
          onConfirm={() =>
            save('rollout', { ...chosen, Paused: !chosen.Paused }).finally(rollouts.refresh)
          }
          onClose={() => choose(undefined)}
        >
          While paused, no further {chosen.Name} device starts to install {chosen.Version}.
        </Confirm>
      )}
    </>
  );
}

export default function Edge() {
  const [tab = 'nodes', name, extra] = useRoute().params;
  if (tab === 'devices' && extra === undefined)
    return name ? <DevicePage key={name} name={name} /> : <Devices />;
  if (name !== undefined) return <NotFound />;
  return tab === 'nodes' ? <Nodes /> : tab === 'rollouts' ? <Rollouts /> : <NotFound />;
}
