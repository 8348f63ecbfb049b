// Reads and writes of keys. Writes use /v1/txn, which has the key in the body: browsers and proxies
// normalise paths, and could redirect a write to another key.
import { useCallback, useLayoutEffect, useState } from 'preact/hooks';
import { api, ApiError, apiPath, fromBase64, useLive, type Resource } from '../../lib';
import { AMBIGUOUS, isAmbiguous } from './keys';
import { toBase64, type Bytes } from './value';

/** An entry as the API returns it. */
export interface RawEntry {
  Key: string;
  Value: string | null;
  Flags: number | string;
  Session?: string;
  LockIndex: number;
  CreateIndex: number;
  ModifyIndex: number;
}

export interface Content {
  bytes: Bytes;
  /** A uint64 in decimal. */
  flags: string;
}

export type Entry = RawEntry & Content;

export const toEntry = (raw: RawEntry): Entry => ({
  ...raw,
  bytes: fromBase64(raw.Value ?? ''),
  flags: String(raw.Flags),
});

export const sameContent = (a?: Content | null, b?: Content | null) =>
  !!a &&
  !!b &&
  a.flags === b.flags &&
  a.bytes.length === b.bytes.length &&
  a.bytes.every((byte, i) => byte === b.bytes[i]);

/** With Base64, a larger value may exceed the 512 KiB of a transaction's body. */
const MAX_TXN_VALUE = 380 * 1024;

/** Undefined for `.` and `..`, and for unprintable characters, which the agent rejects in paths. */
const pathOf = (key: string) =>
  /^[\p{L}\p{M}\p{N}\p{P}\p{S} ]+$/u.test(key) && !/^\.\.?$/.test(key)
    ? `/v1/kv/${encodeURIComponent(key)}`
    : undefined;

interface TxnResponse {
  Results: { KV: RawEntry }[] | null;
  Errors: { What: string }[] | null;
}

/** Replaces the selected datacenter, namespace and token. */
export type Scope = Record<'dc' | 'ns' | 'token', string>;

/** Runs one operation. Resolves to undefined if its CAS index is stale. */
async function txn(
  Verb: string,
  Key: string,
  fields: { Index?: number; Value?: string } = {},
  flags = '0',
  scope?: Scope,
) {
  if (isAmbiguous(Key)) throw new Error(AMBIGUOUS);
  // JSON.stringify cannot write a uint64.
  const body = `[{"KV":${JSON.stringify({ Verb, Key, ...fields }).slice(0, -1)},"Flags":${flags}}}]`;
  return transact(body, scope);
}

/** Like `txn`, for a JSON list of operations. */
export async function transact(body: string, { token, ...place }: Partial<Scope> = {}) {
  try {
    return (await api.put<TxnResponse>(apiPath('/v1/txn', place), { body, token })).Results ?? [];
  } catch (error) {
    if (!(error instanceof ApiError && error.status === 409 && error.message[0] === '{'))
      throw error;
    const what = (JSON.parse(error.message) as TxnResponse).Errors?.[0]?.What ?? error.message;
    if (what.endsWith('index is stale')) return undefined;
    throw new ApiError(what.startsWith('Permission denied') ? 403 : 409, what);
  }
}

export async function readKey(key: string, scope?: Scope): Promise<Entry | null> {
  const raw = (await txn('get-or-empty', key, {}, '0', scope))?.[0]?.KV;
  if (!raw) throw new ApiError(403, 'Permission denied');
  return raw.ModifyIndex ? toEntry(raw) : null;
}

/** The error for a CAS below a prefix that is shared between datacenters. */
export const refusesCas = (error: unknown) =>
  error instanceof ApiError && error.message.includes('locks and check-and-set cannot hold');

/** Throws unless the user agrees to do without CAS. */
export function confirmUnchecked(verb: string) {
  const reason = 'This prefix is shared between datacenters, so conflicts cannot be detected.';
  if (!confirm(`${reason} The last write wins.\n\n${verb} without a conflict check?`)) {
    throw new Error(`${reason} Nothing was changed.`);
  }
}

/** Runs `write` with `cas`. Where that is refused, compares the index here, which is not atomic. */
async function checked(
  verb: string,
  key: string,
  cas: number,
  write: (cas?: number) => Promise<boolean>,
) {
  try {
    return await write(cas);
  } catch (error) {
    if (!refusesCas(error)) throw error;
  }
  const unchanged = async () => ((await readKey(key))?.ModifyIndex ?? 0) === cas;
  if (!(await unchanged())) return false;
  confirmUnchecked(verb);
  return (await unchanged()) && write(); // The question may have been open for long.
}

/** Resolves to false unless the key's ModifyIndex is `cas`; 0 requires a missing key. */
export function writeKey(key: string, { bytes, flags }: Content, cas: number) {
  const path = bytes.length > MAX_TXN_VALUE && pathOf(key);
  return checked('Save', key, cas, async (Index) => {
    if (path) return api.put<boolean>(apiPath(path, { cas: Index, flags }), { body: bytes });
    const verb = Index === undefined ? 'set' : 'cas';
    return (await txn(verb, key, { Index, Value: toBase64(bytes) }, flags)) !== undefined;
  });
}

/** Resolves to false if the key has changed. */
export const deleteKey = (key: string, cas: number) =>
  checked('Delete', key, cas, async (Index) => {
    const verb = Index === undefined ? 'delete' : 'delete-cas';
    return (await txn(verb, key, { Index })) !== undefined;
  });

export async function deleteFolder(prefix: string) {
  if (!prefix.endsWith('/')) throw new Error('A folder name must end in a slash.');
  await txn('delete-tree', prefix);
}

export interface LiveEntry extends Resource<Entry | null> {
  /** Reads the key now, and updates `data`. */
  reload: () => Promise<Entry | null>;
}

/** Follows a key; `data` is null if it does not exist. The key must not change while mounted. */
export function useEntry(key: string): LiveEntry {
  const path = pathOf(key);
  // For a key without a path, the listing signals changes and a transaction reads the value.
  const live = useLive<RawEntry[]>(path ?? apiPath('/v1/browse/kv', { prefix: key, limit: 1 }));
  const { data, index, refresh } = live;
  const missing = live.error?.status === 404;
  const [state, setState] = useState<{ entry?: Entry | null; error?: ApiError }>({});

  useLayoutEffect(() => {
    if (!data) return setState({ entry: missing ? null : undefined });
    if (path) return setState({ entry: data[0]?.Key === key ? toEntry(data[0]) : null });
    let active = true;
    readKey(key).then(
      (entry) => active && setState({ entry }),
      (error: ApiError) => active && setState({ error }),
    );
    return () => void (active = false);
  }, [key, path, data, missing, index]);

  const reload = useCallback(async () => {
    const entry = await readKey(key);
    setState({ entry });
    refresh(); // Discards older results that are still in transit.
    return entry;
  }, [key, refresh]);

  const error = missing ? undefined : (live.error ?? state.error);
  const loading = state.entry === undefined && !error;
  return { ...live, data: state.entry, error, loading, reload };
}
