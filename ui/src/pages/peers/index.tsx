import { Boxes, Handshake, Trash2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import {
  Async,
  Button,
  Can,
  Card,
  Empty,
  KeyValues,
  Notice,
  PagedTable,
  PageHeader,
  RelativeTime,
  StatusBadge,
  type Column,
} from '../../components';
import { DEFAULT_NS, href, need, usePolled, useRoute } from '../../lib';
import { entryHref } from '../config/model';
import { nameText, ServiceLink, type MeshName } from '../mesh/name';
import { DeleteDialog, EstablishDialog, peeringPath, TokenDialog } from './Dialogs';

interface Peering {
  Name: string;
  State: string;
  Error?: string;
  Meta?: Record<string, string>;
  PeerServerAddresses?: string[];
  Remote?: { Datacenter?: string };
  StreamStatus: {
    ImportedServices: string[] | null;
    ExportedServices: string[] | null;
    LastHeartbeat?: string | null;
  };
}

type Open = (dialog: [typeof TokenDialog]) => void;

const WRITE = need('peering:write');

// Heartbeats wake no blocking query.
const POLL_MS = 3000;

const STATES: Record<string, [tone: string, label: string, about: string]> = {
  PENDING: ['info', 'Pending', 'The other cluster has not used the token yet.'],
  ESTABLISHING: ['info', 'Establishing', 'Waiting for the first exchange with the peer.'],
  ACTIVE: ['passing', 'Active', 'The clusters exchange their exported services.'],
  FAILING: ['critical', 'Failing', 'The peer is not connected. Its services may be out of date.'],
  DELETING: ['warning', 'Deleting', 'The imported services are being removed.'],
  TERMINATED: ['warning', 'Terminated', 'The other cluster has deleted the peering.'],
};

const badge = ({ State }: Peering) => (
  <StatusBadge status={STATES[State]?.[0] ?? ''}>{STATES[State]?.[1] ?? State}</StatusBadge>
);
const heartbeat = (p: Peering) => <RelativeTime time={p.StreamStatus.LastHeartbeat} />;

const COLUMNS: Column<Peering>[] = [
  { header: 'Peer', cell: (p) => <a href={href(['peers', p.Name])}>{p.Name}</a> },
  { header: 'State', cell: badge },
  { header: 'Imported services', cell: (p) => p.StreamStatus.ImportedServices?.length ?? 0 },
  { header: 'Exported services', cell: (p) => p.StreamStatus.ExportedServices?.length ?? 0 },
  { header: 'Last heartbeat', cell: heartbeat },
];

function PeerList({ open }: { open: Open }) {
  const peerings = usePolled<Peering[]>('/v1/peerings', POLL_MS);
  return (
    <>
      <PageHeader
        title="Peers"
        description="Independent clusters that see only the services exported to them."
        actions={
          <>
            <Button needs={WRITE} onClick={() => open([EstablishDialog])}>
              Establish peering
            </Button>
            <Button variant="primary" needs={WRITE} onClick={() => open([TokenDialog])}>
              Generate token
            </Button>
          </>
        }
      />
      <Card flush>
        <PagedTable
          label="Peers"
          columns={COLUMNS}
          resource={peerings}
          rowKey={(p) => p.Name}
          requires="peering:read"
          empty={
            <Empty icon={Handshake} title="No peers">
              Generate a token in one cluster, and establish the peering with it in the other.
            </Empty>
          }
        />
      </Card>
    </>
  );
}

/** From `[NAMESPACE/]NAME`. */
function parseName(text: string): MeshName {
  const slash = text.indexOf('/');
  return { name: text.slice(slash + 1), ns: text.substring(0, slash) };
}

function PeerPage({ name, open }: { name: string; open: Open }) {
  const found = usePolled<Peering>(peeringPath(name), POLL_MS);
  const peering = found.data;
  const services = (label: string, names: string[] | null, cell: Column<MeshName>['cell']) => (
    <PagedTable
      label={label}
      resource={{ ...found, stale: false, data: (names ?? []).map(parseName) }}
      columns={[{ header: 'Service', cell }]}
      empty={
        <Empty icon={Boxes} title={`No ${label.toLowerCase()}`}>
          A cluster shares services through its <code>exported-services</code> config entry.
        </Empty>
      }
    />
  );
  const edit = (
    <Can needs={need('mesh:write')}>
      <a href={entryHref('exported-services', 'default', DEFAULT_NS)}>Edit exports</a>
    </Can>
  );
  return (
    <>
      <PageHeader
        title={name}
        crumbs={[{ label: 'Peers', href: href(['peers']) }]}
        badge={peering && badge(peering)}
        description={peering && STATES[peering.State]?.[2]}
        actions={
          peering && (
            <Button icon={Trash2} needs={WRITE} onClick={() => open([DeleteDialog])}>
              Delete
            </Button>
          )
        }
      />
      <Async resource={found} requires="peering:read">
        {(p) => (
          <div class="stack">
            {p.Error && <Notice tone="warning">{p.Error}</Notice>}
            <Card title="Details">
              <KeyValues
                items={[
                  ['Datacenter', p.Remote?.Datacenter],
                  ['Server addresses', p.PeerServerAddresses?.join(', ')],
                  ['Last heartbeat', heartbeat(p)],
                  ...Object.entries(p.Meta ?? {}),
                ]}
              />
            </Card>
            <div class="columns">
              <Card title="Imported services" flush>
                {services('Imported services', p.StreamStatus.ImportedServices, nameText)}
              </Card>
              <Card title="Exported services" actions={edit} flush>
                {services('Exported services', p.StreamStatus.ExportedServices, ServiceLink)}
              </Card>
            </div>
          </div>
        )}
      </Async>
    </>
  );
}

export default function Peers() {
  const [name = ''] = useRoute().params;
  const [[Dialog], open] = useState<[typeof TokenDialog?]>([]);
  return (
    <>
      {name ? <PeerPage name={name} open={open} /> : <PeerList open={open} />}
      {Dialog && <Dialog key={name} peer={name} onClose={() => open([])} />}
    </>
  );
}
