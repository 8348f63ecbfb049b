import { GitBranch } from 'lucide-preact';
import {
  Async,
  Card,
  Empty,
  KeyValues,
  Notice,
  PageHeader,
  Pager,
  RelativeTime,
  StatusBadge,
  useLocalPages,
} from '../../components';
import { fromBase64, useLive } from '../../lib';
import { showName } from '../kv/keys';
import type { RawEntry } from '../kv/store';

type Fields = Record<string, unknown>;

const STATES = new Map([
  ['synced', ['passing', 'Synced']],
  ['corrected', ['passing', 'Drift corrected']],
  ['drifted', ['warning', 'Drifted']],
  ['error', ['critical', 'Error']],
  ['rolled-back', ['critical', 'Rolled back']],
]);

// The records are ordinary keys, so they may hold anything.
const text = (value: unknown) => (typeof value === 'string' ? value : '');

function fieldsOf({ Value }: RawEntry): Fields {
  try {
    return Object(JSON.parse(new TextDecoder().decode(fromBase64(Value ?? '')))) as Fields;
  } catch {
    return {};
  }
}

/** One kind of ownership record (docs/reference/resources.md), by owner. */
function useRecords(kind: string) {
  const prefix = `konsul/owners/${kind}/`;
  const resource = useLive<RawEntry[]>(`/v1/kv/${prefix}?recurse`);
  const entries = resource.data ?? [];
  const records = new Map(entries.map((each) => [each.Key.slice(prefix.length), fieldsOf(each)]));
  return { resource, records };
}

interface OwnerProps {
  name: string;
  scopes?: Fields;
  status?: Fields;
  rollout: boolean;
}

function Owner({ name, scopes, status, rollout }: OwnerProps) {
  const [tone, label] = STATES.get(text(status?.State)) ?? ['neutral', 'No follower status'];
  const drift = Array.isArray(status?.Drift) ? status.Drift.map(text) : [];
  const commit = (value: unknown) => text(value) && <code>{text(value).slice(0, 12)}</code>;
  return (
    <Card title={showName(name)} actions={<StatusBadge status={tone!}>{label}</StatusBadge>}>
      <div class="stack">
        {text(status?.Error) && <Notice tone="critical">{text(status?.Error)}</Notice>}
        {rollout && <Notice>A staged rollout is running, or was interrupted.</Notice>}
        <KeyValues
          items={[
            ['Source', text(status?.Source) || text(scopes?.Source)],
            status && ['Latest commit', commit(status.Commit)],
            status && ['Applied commit', commit(status.AppliedCommit)],
            status && ['Status changed', <RelativeTime key="time" time={text(status.Time)} />],
            drift.length > 0 && ['Drift', drift.map((line) => <div key={line}>{line}</div>)],
          ]}
        />
      </div>
    </Card>
  );
}

/** What `konsulctl apply` has recorded in this datacenter and namespace. */
function Owners() {
  const scopes = useRecords('scopes');
  const status = useRecords('status');
  const rollouts = useRecords('rollouts');
  const names = [...new Set([...scopes.records.keys(), ...status.records.keys()])].sort();
  const paged = useLocalPages(names);
  // A prefix without keys responds with 404.
  const { resource } = status;
  const loaded = resource.data !== undefined || resource.error?.status === 404;
  const data = loaded && !scopes.resource.loading ? names : undefined;
  const empty = (
    <Card flush>
      <Empty icon={GitBranch} title="No owners">
        Nothing here is managed from files, or your token cannot read <code>konsul/owners/</code>.
        Start with <code>konsulctl apply</code>.
      </Empty>
    </Card>
  );
  return (
    <Async
      resource={{
        ...resource,
        data,
        error: loaded && !resource.stale ? undefined : resource.error,
      }}
      empty={empty}
      requires="key:read"
    >
      {() => (
        <div class="stack">
          {paged.rows.map((name) => (
            <Owner
              key={name}
              name={name}
              scopes={scopes.records.get(name)}
              status={status.records.get(name)}
              rollout={rollouts.records.has(name)}
            />
          ))}
          <Pager paged={paged} />
        </div>
      )}
    </Async>
  );
}

export default function GitOps() {
  return (
    <>
      <PageHeader
        title="GitOps"
        description="The files and repositories that manage this namespace, by owner."
      />
      <Owners />
    </>
  );
}
