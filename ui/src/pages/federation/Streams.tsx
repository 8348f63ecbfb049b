import { FolderTree, Globe } from 'lucide-preact';
import {
  Async,
  Card,
  Empty,
  Pager,
  RelativeTime,
  StatusBadge,
  Table,
  Tags,
  useLocalPages,
  type Column,
  type Tone,
} from '../../components';
import { formatCount, formatDuration, kvHref, plural, useDc, usePolled } from '../../lib';
import { reasonOf, type Rule, type Stream } from './model';

const STATES: Record<string, [Tone, string] | undefined> = {
  failing: ['critical', 'Failing'],
  held: ['warning', 'Held'],
  syncing: ['info', 'Syncing'],
  replicating: ['passing', 'Replicating'],
};

export const stateOf = ({ State }: Stream): [Tone, string] => STATES[State] ?? ['neutral', State];
export const lagOf = ({ LagMillis }: Stream) =>
  LagMillis < 0 ? 'Unknown' : formatDuration(LagMillis / 1000);

function nameOf({ Stream: name }: Stream) {
  if (name.startsWith('kv:'))
    return (
      <>
        Keys in <span class="mono">{name.slice(3)}</span>
      </>
    );
  return name === 'acl' ? 'ACLs' : name === 'dr' ? 'Disaster recovery' : name;
}

function State({ stream }: { stream: Stream }) {
  const [tone, label] = stateOf(stream);
  const { LastError, Skipped, Repairs } = stream;
  const notes = [
    reasonOf(LastError),
    ...Skipped.map((row) => `Skipped: ${row}`),
    Repairs > 0 && plural(Repairs, 'repair'),
  ];
  return (
    <>
      <StatusBadge status={tone}>{label}</StatusBadge>
      {notes.filter(Boolean).map((note, i) => (
        <div key={i} class="muted small federation-note">
          {note}
        </div>
      ))}
    </>
  );
}

const STREAM_COLUMNS: Column<Stream>[] = [
  { header: 'Stream', width: '24%', cell: (s) => <strong>{nameOf(s)}</strong> },
  { header: 'Source', cell: (s) => s.Source },
  { header: 'State', width: '34%', cell: (s) => <State stream={s} /> },
  {
    header: 'Lag',
    align: 'right',
    width: '100px',
    cell: (s) => <span class="nowrap">{lagOf(s)}</span>,
  },
  {
    header: 'Index',
    align: 'right',
    optional: true,
    cell: (s) => <span class="nowrap">{formatCount(s.ReplicatedIndex)}</span>,
  },
  { header: 'Last contact', align: 'right', cell: (s) => <RelativeTime time={s.LastSuccess} /> },
  {
    header: 'Verified',
    align: 'right',
    optional: true,
    cell: (s) => <RelativeTime time={s.Verified} />,
  },
];

export function Streams({ streams }: { streams: Stream[] }) {
  const dc = useDc();
  const rank = (stream: Stream) => Object.keys(STATES).indexOf(stream.State);
  const paged = useLocalPages([...streams].sort((a, b) => rank(a) - rank(b)));
  return (
    <Card
      title="Replication streams"
      description={`Data that ${dc} receives. Lag is an upper bound on staleness.`}
      flush
    >
      {streams.length ? (
        <Table
          label="Replication streams"
          columns={STREAM_COLUMNS}
          rows={paged.rows}
          rowKey={(s) => `${s.Source} ${s.Stream}`}
        />
      ) : (
        <Empty icon={Globe} title="No incoming streams">
          Select another datacenter to see what it receives from {dc}.
        </Empty>
      )}
      <Pager paged={paged} label="Stream pages" />
    </Card>
  );
}

const RULE_COLUMNS: Column<Rule>[] = [
  {
    header: 'Prefix',
    width: '24%',
    cell: ({ Prefix }) => (
      <a href={kvHref(Prefix.slice(0, Prefix.lastIndexOf('/') + 1))}>{Prefix || 'All keys'}</a>
    ),
  },
  { header: 'Mode', cell: ({ Mode }) => (Mode === 'shared' ? 'Shared' : 'Mirrored') },
  { header: 'Writer', cell: ({ Writer }) => Writer || 'All; the last write wins' },
  { header: 'Datacenters', cell: ({ Datacenters }) => <Tags tags={Datacenters} /> },
];

export function Rules() {
  const rules = usePolled<Rule[]>('/v1/operator/replication/kv', 10_000);
  const paged = useLocalPages(rules.data ?? []);
  const empty = (
    <Empty icon={FolderTree} title="No replicated prefixes">
      Add one with <code>konsulctl replication kv write</code>.
    </Empty>
  );
  return (
    <Card title="Replicated KV prefixes" flush>
      <Async resource={rules} empty={empty} requires="operator:read">
        {() => (
          <Table
            label="Replicated KV prefixes"
            columns={RULE_COLUMNS}
            rows={paged.rows}
            rowKey={(rule) => rule.Prefix}
          />
        )}
      </Async>
      <Pager paged={paged} label="Prefix pages" />
    </Card>
  );
}
