import { Async, Confirm, Notice, toast } from '../../components';
import { api, apiPath, formatBytes, plural, useFetch } from '../../lib';
import { ruleFor, useRules } from './history/api';
import { showName } from './keys';
import { Name } from './parts';
import { deleteFolder, deleteKey } from './store';

interface Callbacks {
  onClose: () => void;
  onDeleted?: () => void;
}

/** From this many keys, the user must type the number. */
const MANY_KEYS = 100;
/** The size limit of a rollback. */
const MAX_ROLLBACK = { keys: 10_000, bytes: 16 * 1024 * 1024 };

function Recoverable({ name, keys, bytes }: { name: string; keys: number; bytes: number }) {
  const rules = useRules();
  if (rules.loading) return null;
  const rule = ruleFor(rules.data, name);
  let text = 'History is enabled, so you can restore this until the change expires.';
  if (!rule)
    text =
      rules.filtered || !rules.data
        ? 'This cannot be undone unless history is enabled for it.'
        : 'History is not enabled here, so this cannot be undone.';
  else if (bytes >= rule.MaxBytes)
    text =
      'This exceeds the history size limit, so it cannot be undone and evicts all earlier history.';
  else if (keys > MAX_ROLLBACK.keys || bytes > MAX_ROLLBACK.bytes)
    text = 'History is enabled, but this is too large to restore in one rollback.';
  return <p class="muted">{text}</p>;
}

export interface Doomed {
  Key: string;
  Size: number;
  ModifyIndex: number;
  Session?: string;
}

/** Deletes the version that the user saw, and no later one. */
export function DeleteKeyDialog({ entry, onClose, onDeleted }: Callbacks & { entry: Doomed }) {
  async function remove() {
    if (!(await deleteKey(entry.Key, entry.ModifyIndex))) {
      throw new Error('The key has changed and was not deleted. Cancel and review it first.');
    }
    toast.success(`Deleted ${showName(entry.Key)}.`);
    onDeleted?.();
  }
  return (
    <Confirm title="Delete key" confirmLabel="Delete 1 key" onConfirm={remove} onClose={onClose}>
      <div class="stack">
        <p>
          This deletes <Name name={entry.Key} />: 1 key, {formatBytes(entry.Size)}.
        </p>
        {entry.Session && (
          <Notice tone="warning">The key is locked. Its holder loses the lock.</Notice>
        )}
        <Recoverable name={entry.Key} keys={1} bytes={entry.Size} />
      </div>
    </Confirm>
  );
}

interface Usage {
  Keys: number;
  Bytes: number;
  Locked: number;
}

export function DeleteFolderDialog({ prefix, onClose, onDeleted }: Callbacks & { prefix: string }) {
  const path = apiPath('/v1/browse/kv-usage', { prefix });
  const usage = useFetch<Usage>(path);
  const keys = usage.data?.Keys ?? 0;
  async function remove() {
    // A recursive delete has no CAS, so count again at the last moment.
    const now = await api.get<Usage>(path);
    if (now.Keys > keys) {
      usage.refresh();
      throw new Error(
        'Keys were added to the folder, so nothing was deleted. Check the new count.',
      );
    }
    await deleteFolder(prefix);
    toast.success(`Deleted ${plural(now.Keys, 'key')} in ${showName(prefix)}.`);
    onDeleted?.();
  }
  return (
    <Confirm
      title="Delete folder"
      confirmLabel={usage.data ? `Delete ${plural(keys, 'key')}` : 'Delete'}
      disabled={keys === 0}
      requireText={keys >= MANY_KEYS ? String(keys) : undefined}
      onConfirm={remove}
      onClose={onClose}
    >
      <Async resource={usage} requires="key:read" skeletonRows={2}>
        {({ Keys, Bytes, Locked }) => (
          <>
            <p>
              This deletes everything in <Name name={prefix} /> and its subfolders:{' '}
              <strong>
                {plural(Keys, 'key')}, {formatBytes(Bytes)}
              </strong>
              .
            </p>
            {Locked > 0 && (
              <Notice tone="warning">This also removes {plural(Locked, 'lock')}.</Notice>
            )}
            <Recoverable name={prefix} keys={Keys} bytes={Bytes} />
          </>
        )}
      </Async>
    </Confirm>
  );
}
