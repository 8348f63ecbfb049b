import { escapeName, fromBase64, toBase64, toBytes, uint64, wellFormed } from './encoding.js';
import type { Value } from './encoding.js';
import { APIError, TxnError } from './errors.js';
import type { Call, Http } from './http.js';
import { common, type CallOptions, type ReadOptions } from './request.js';
import type { Schemas } from './schemas.js';
import { indexed, Watch, type Indexed, type WatchOptions } from './watch.js';

/** A key with its decoded value. */
export interface KVEntry extends Required<
  Omit<Schemas['KvEntry'], 'Value' | 'Session' | 'Namespace'>
> {
  Value: Uint8Array;
  /** The session that holds the key's lock. */
  Session?: string;
}

/** A KV operation of a transaction. */
export interface KVOp extends Omit<Schemas['KvOp'], 'Value'> {
  Value?: Value;
}

export interface PutOptions extends CallOptions {
  flags?: bigint;
}

const READ_VERB = /^(get|check-)/;

export const keyPath = (key: string): string => `/v1/kv/${escapeName(key)}`;
const prefixPath = (prefix: string): string => (prefix === '' ? '/v1/kv/' : keyPath(prefix));

function toEntry(entry: Schemas['KvEntry']): KVEntry {
  return { ...entry, Value: fromBase64(entry.Value ?? '') } as KVEntry;
}

async function readList<T>(http: Http, path: string, call: Call): Promise<Indexed<T[]>> {
  // The agent redirects a missing `q/../c` to an existing `c`. Browsers report redirects as 0.
  const unclean = /(^|\/)\.{0,2}\/|\/\.\.?$/.test(decodeURIComponent(path.slice('/v1/kv/'.length)));
  const response = await http.send('GET', path, {
    ...call,
    accept: unclean ? [404, 301, 0] : [404],
  });
  if (response.status === 200) return indexed(response.json<T[]>(), response);
  if (response.status !== 404) return { ...indexed([], response), index: response.index ?? 0n };
  // A missing key has no body, unlike a wrong base path or a missing namespace.
  if (response.body.length > 0) throw new APIError(404, response.text().trim());
  return indexed([], response);
}

export async function readKey(
  http: Http,
  key: string,
  call: Call,
): Promise<Indexed<KVEntry | null>> {
  const list = await readList<Schemas['KvEntry']>(http, keyPath(key), call);
  return { ...list, value: list.value[0] ? toEntry(list.value[0]) : null };
}

/** The key-value store. */
export class KV {
  readonly #http: Http;

  /** @internal */
  constructor(http: Http) {
    this.#http = http;
  }

  /** Returns `null` for a missing key. */
  async get(key: string, options: ReadOptions = {}): Promise<KVEntry | null> {
    return (await readKey(this.#http, key, common(options))).value;
  }

  /** Returns the entries with this prefix, sorted by key. */
  async list(prefix: string, options: ReadOptions = {}): Promise<KVEntry[]> {
    return (await this.#list(prefix, common(options))).value;
  }

  /** Returns the keys with this prefix, up to the first `separator` after it. */
  async keys(
    prefix: string,
    options: ReadOptions & { separator?: string } = {},
  ): Promise<string[]> {
    const call = { ...common(options), query: { keys: true, separator: options.separator } };
    return (await readList<string>(this.#http, prefixPath(prefix), call)).value;
  }

  async put(key: string, value: Value, options: PutOptions = {}): Promise<void> {
    await this.#put(key, value, undefined, options);
  }

  /** Writes only if the key's `ModifyIndex` is `index`; `0n` requires a missing key. */
  async cas(key: string, value: Value, index: bigint, options: PutOptions = {}): Promise<boolean> {
    return this.#put(key, value, uint64('index', index), options);
  }

  async delete(key: string, options: CallOptions = {}): Promise<void> {
    await this.#http.json('DELETE', keyPath(key), common(options));
  }

  /** Deletes the key only if its `ModifyIndex` is `index`. */
  async deleteCas(key: string, index: bigint, options: CallOptions = {}): Promise<boolean> {
    const query = { cas: uint64('index', index) };
    return this.#http.json('DELETE', keyPath(key), { ...common(options), query });
  }

  /** Deletes all keys with this prefix, which must not be empty. */
  async deleteTree(prefix: string, options: CallOptions = {}): Promise<void> {
    const query = { recurse: true };
    await this.#http.json('DELETE', keyPath(prefix), { ...common(options), query });
  }

  /**
   * Applies the operations atomically and returns their results. Only the `get` verbs return values.
   * If they exceed the server's size limit after it has committed, the result is empty.
   * @throws {@link TxnError} if the transaction was rolled back.
   */
  async txn(ops: KVOp[], options: ReadOptions = {}): Promise<KVEntry[]> {
    if (ops.some((op) => op.Verb === 'delete-tree' && op.Key === '')) {
      throw new TypeError('delete-tree needs a prefix');
    }
    const json = ops.map((op) => ({
      KV: {
        ...op,
        Key: wellFormed(op.Key),
        Value: op.Value === undefined ? undefined : toBase64(op.Value),
        Flags: op.Flags === undefined ? undefined : uint64('Flags', op.Flags),
        Index: op.Index === undefined ? undefined : uint64('Index', op.Index),
      },
    }));
    const idempotent = ops.every((op) => READ_VERB.test(op.Verb));
    const call = { ...common(options), json, idempotent, accept: [409] };
    const response = await this.#http.send('PUT', '/v1/txn', call);
    const { Results, Errors } = response.json<Schemas['TxnReply']>();
    if (response.status === 409) throw new TxnError(Errors ?? []);
    return (Results ?? []).map((result) => toEntry(result.KV!));
  }

  /** Watches a key. The value is `null` while the key is missing. */
  watchKey(key: string, options: WatchOptions = {}): Watch<KVEntry | null> {
    return new Watch(this.#http, (call) => readKey(this.#http, key, call), options);
  }

  /** Watches all entries with this prefix. */
  watchPrefix(prefix: string, options: WatchOptions = {}): Watch<KVEntry[]> {
    return new Watch(this.#http, (call) => this.#list(prefix, call), options);
  }

  async #list(prefix: string, call: Call): Promise<Indexed<KVEntry[]>> {
    const recursive = { ...call, query: { ...call.query, recurse: true } };
    const list = await readList<Schemas['KvEntry']>(this.#http, prefixPath(prefix), recursive);
    return { ...list, value: list.value.map(toEntry) };
  }

  #put(key: string, value: Value, cas: bigint | undefined, options: PutOptions): Promise<boolean> {
    const query = { cas, flags: uint64('flags', options.flags ?? 0n) || undefined };
    return this.#http.json('PUT', keyPath(key), {
      ...common(options),
      query,
      body: toBytes(value),
    });
  }
}
