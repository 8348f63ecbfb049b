import { Rocket } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Button, Confirm, Empty, List, NotFound, StatusBadge, type Column } from '../../components';
import { formatCount, usePolled, useRoute } from '../../lib';
import { DevicePage, Devices } from './Devices';
import { Nodes } from './Nodes';
import { BASE, devicesBy, Header, nameOf, POLL_MS, save, typeNeed, type Stored } from './shared';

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

function Rollouts() {
  const rollouts = usePolled<Rollout[]>(`${BASE}/rollouts`, POLL_MS);
  const [chosen, choose] = useState<Rollout>();
  const verb = (r: Rollout) => (r.Paused ? 'Resume' : 'Pause');
  const toggle = (r: Rollout) => (
    <Button small needs={typeNeed(r.Name)} label={`${verb(r)} ${r.Name}`} onClick={() => choose(r)}>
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
            Restart a halted rollout with <code>konsulctl device rollout write -retry</code>.
          </>
        }
        empty={
          <Empty icon={Rocket} title="No rollouts">
            Release firmware to a device type with <code>konsulctl device rollout write</code>.
          </Empty>
        }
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
