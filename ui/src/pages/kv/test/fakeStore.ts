import { expect } from 'vitest';
import {
  mockApi,
  page,
  pushLive,
  reply,
  subscriptions,
  waitFor,
  type FakeRequest,
} from '../../../test';
import type { RawEntry } from '../store';

export const rawEntry = (Key: string, value: string, extra: Partial<RawEntry> = {}): RawEntry => ({
  Key,
  Value: btoa(value),
  Flags: 0,
  LockIndex: 0,
  CreateIndex: 1,
  ModifyIndex: 1,
  ...extra,
});

export const CAS_REFUSED =
  'Keys below "shared/" are shared between datacenters, where locks and check-and-set cannot hold';

const toJson = (data: unknown) => JSON.stringify(data).replace(/"Flags":"(\d+)"/g, '"Flags":$1');

/** Mocks the KV routes over a map. Values are strings with one character per byte. */
export function fakeStore(initial: Record<string, string> = {}) {
  const entries = new Map<string, RawEntry>();
  let index = 0;
  function set(key: string, value: string, extra: Partial<RawEntry> = {}) {
    const { Session } = entries.get(key) ?? {};
    entries.set(key, rawEntry(key, value, { Session, ModifyIndex: ++index, ...extra }));
  }
  Object.entries(initial).forEach(([key, value]) => set(key, value));
  const below = (prefix: string) => [...entries.keys()].filter((k) => k.startsWith(prefix)).sort();
  const value = (key: string) => (entries.has(key) ? atob(entries.get(key)!.Value!) : undefined);

  function txn({ body }: FakeRequest) {
    const { Verb, Key, Index, Value } = JSON.parse(body)[0].KV;
    if (Index !== undefined && Key.startsWith('shared/')) return reply(500, CAS_REFUSED);
    if (Index !== undefined && Index !== (entries.get(Key)?.ModifyIndex ?? 0)) {
      return reply(409, { Errors: [{ What: 'failed to set key, index is stale' }] });
    }
    if (Verb === 'cas' || Verb === 'set')
      set(Key, atob(Value), { Flags: /"Flags":(\d+)/.exec(body)![1] });
    if (Verb === 'delete-cas' || Verb === 'delete') entries.delete(Key);
    if (Verb === 'delete-tree') below(Key).forEach((key) => entries.delete(key));
    const KV = entries.get(Key) ?? rawEntry(Key, '', { ModifyIndex: 0 });
    return reply(200, toJson({ Results: [{ KV }] }));
  }

  function list({ query }: FakeRequest) {
    const prefix = query.get('prefix') ?? '';
    const names = below(prefix).map((key) =>
      key.slice(0, key.indexOf('/', prefix.length) + 1 || undefined),
    );
    return page(
      [...new Set(names)].map((Key) => ({
        ...entries.get(Key),
        Key,
        Folder: Key !== prefix && Key.endsWith('/'),
        Size: value(Key)?.length ?? 0,
      })),
    );
  }

  mockApi({
    'PUT /v1/txn': txn,
    '/v1/kv/*': ({ path }) => {
      const entry = entries.get(decodeURIComponent(path.slice('/v1/kv/'.length)));
      return entry ? reply(200, toJson([entry])) : reply(404);
    },
    '/v1/browse/kv': list,
    '/v1/browse/kv-usage': ({ query }) => {
      const keys = below(query.get('prefix')!);
      return { Keys: keys.length, Bytes: keys.map(value).join('').length, Locked: 0 };
    },
    '/v1/history/rules': [],
    '/v1/history/changes': page([]),
  });

  /** Sends the key's state to its live subscription. */
  async function publish(key: string) {
    await waitFor(() => expect(subscriptions('/v1/kv/')).toHaveLength(1));
    const entry = entries.get(key);
    pushLive('/v1/kv/', entry ? [entry] : null, entry ? 200 : 404);
  }
  return { entries, set, value, txn, publish };
}
