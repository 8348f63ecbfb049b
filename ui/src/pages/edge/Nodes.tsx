import { CircleCheck, Cpu, KeyRound } from 'lucide-preact';
import { useState } from 'preact/hooks';
import {
  Button,
  Empty,
  List,
  RelativeTime,
  StatusBadge,
  useObjectEditor,
  type Column,
  type ObjectKind,
} from '../../components';
import {
  currentNs,
  DEFAULT_NS,
  formatBytes,
  formatCount,
  kvHref,
  need,
  usePolled,
} from '../../lib';
import { BASE, devicesBy, Header, nameOf, POLL_MS, type Stored } from './shared';
import { TokenDialog } from './TokenDialog';

interface EdgeNode extends Stored {
  Status: { Online: boolean } & Record<'LastContact' | 'Error', string> &
    Record<'PendingWrites' | 'QueuedBytes', number>;
}
type Conflict = { ID: number } & Record<'Key' | 'Node' | 'Time' | 'Reason', string>;

const ACL_WRITE = need('acl:write');

/** The permission for the node's name in the catalog. */
const nodeNeed = (name: string, ns = currentNs()) =>
  need('node:write', ns === DEFAULT_NS ? `${name}.edge` : `${name}.${ns}.edge`);

const NODE: ObjectKind<EdgeNode> = {
  noun: 'edge node',
  path: `${BASE}/node`,
  initial: { Heartbeat: '30s' },
  fields: () => [
    {
      name: 'Prefixes',
      label: 'KV prefixes',
      kind: 'list',
      hint: 'The node stores these. One per line, each ending in a slash.',
    },
    {
      name: 'SharedPrefixes',
      label: 'Shared KV prefixes',
      kind: 'list',
      hint: 'The node can also write these.',
    },
    {
      name: 'Services',
      label: 'Services',
      kind: 'list',
      hint: 'The node stores their instances. One per line.',
    },
    {
      name: 'Heartbeat',
      label: 'Heartbeat',
      kind: 'duration',
      hint: '1s to 10m. The node is offline after three missed heartbeats.',
    },
  ],
  unsent: ['Status'],
  needs: ACL_WRITE,
  needsFor: ({ Name }) => (Name?.trim() ? nodeNeed(Name.trim()) : []),
  deleteNote: () => 'Its devices are deleted too, and its token stops working.',
};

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

export function Nodes() {
  const nodes = usePolled<EdgeNode[]>(`${BASE}/nodes`, POLL_MS);
  // Each conflict carries up to 64 KiB of its value.
  const conflicts = usePolled<Conflict[]>(`${BASE}/conflicts`, 60_000);
  const [enrolling, enroll] = useState<{ name: string; isNew: boolean }>();
  const editor = useObjectEditor(NODE, nodes, {
    onCreated: (name) => enroll({ name, isNew: true }),
    buttons: ({ Name: name }) => (
      <Button
        small
        variant="ghost"
        icon={KeyRound}
        label={`Create a token for ${name}`}
        needs={[ACL_WRITE, nodeNeed(name)]}
        onClick={() => enroll({ name, isNew: false })}
      />
    ),
  });
  return (
    <>
      <Header tab="Nodes" />
      <List
        title="Edge nodes"
        actions={editor.create}
        empty={
          <Empty icon={Cpu} title="No edge nodes" action={editor.createFirst}>
            An edge node serves keys and services at a remote site, also while it is offline. An
            administrator adds one here, or with <code>konsulctl edge write</code>.
          </Empty>
        }
        of={nodes}
        columns={[...NODE_COLUMNS, editor.column]}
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
        empty={
          <Empty icon={CircleCheck} title="No conflicts">
            A write that loses to a concurrent one below a shared prefix appears here.
          </Empty>
        }
        of={conflicts}
        select={(rows) => [...rows].reverse()}
        columns={CONFLICT_COLUMNS}
        rowKey={(c) => c.ID}
      />
      {editor.dialog ||
        (enrolling && (
          <TokenDialog {...enrolling} onClose={() => (enroll(undefined), nodes.refresh())} />
        ))}
    </>
  );
}
