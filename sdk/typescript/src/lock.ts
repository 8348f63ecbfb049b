import { toBytes, type Value } from './encoding.js';
import {
  APIError,
  isTransient,
  isUntrusted,
  KonsulError,
  OutcomeUnknown,
  TxnError,
} from './errors.js';
import type { Call, Http } from './http.js';
import { keyPath, KV, readKey, type KVEntry, type KVOp } from './kv.js';
import { Lease } from './lease.js';
import type { CallOptions } from './request.js';
import { anySignal, duration, now, sleep } from './signals.js';

/** The flags by which Consul's clients recognize a lock. */
const LOCK_FLAGS = 0x2ddccbc058a50c18n;
/** The end of a lock delay wakes no blocking query. */
const POLL_INTERVAL = 250;
/** Renewals decide whether an outage costs the lock. */
const ignore = () => {};

/** `signal` cancels only the acquisition. */
export interface LockOptions extends CallOptions {
  /** The key's value while the lock is held. */
  value?: Value;
  /** The session's TTL in milliseconds. Default: 15,000. */
  ttl?: number;
  /** The time for which nobody can acquire the lock after it is lost. Default: 15,000 ms. */
  lockDelay?: number;
}

/** One acquisition of a lock. */
export class Lock {
  readonly key: string;
  /** Strictly increases with each acquisition of the key. Send it to the protected resource. */
  readonly fencingToken: bigint;
  readonly session: string;
  /** Aborts with a {@link LockLost} when the lock is lost or released. */
  readonly signal: AbortSignal;
  readonly #lease: Lease;
  readonly #kv: KV;
  readonly #where: CallOptions;

  /** @internal */
  constructor(kv: KV, lease: Lease, entry: KVEntry, where: CallOptions) {
    this.key = entry.Key;
    this.fencingToken = entry.ModifyIndex;
    this.session = lease.id;
    this.signal = lease.signal;
    this.#lease = lease;
    this.#kv = kv;
    this.#where = where;
    this.#monitor().catch((error: unknown) => lease.lose('the lock cannot be watched', error));
  }

  /** Whether the lock is still held, as far as this process knows. */
  get held(): boolean {
    return this.#lease.valid;
  }

  /**
   * Applies a transaction only if the lock is still held.
   * @throws {@link LockLost} otherwise.
   */
  async txn(ops: KVOp[], { signal }: { signal?: AbortSignal } = {}): Promise<KVEntry[]> {
    if (!this.held) throw this.signal.reason;
    const check: KVOp = { Verb: 'check-session', Key: this.key, Session: this.session };
    try {
      return (await this.#kv.txn([check, ...ops], { ...this.#where, signal })).slice(1);
    } catch (error) {
      if (!(error instanceof TxnError)) throw error;
      if (error.errors.every(({ OpIndex }) => OpIndex > 0)) {
        throw new TxnError(error.errors.map((each) => ({ ...each, OpIndex: each.OpIndex - 1 })));
      }
      this.#lease.lose('the session no longer holds the key', error);
      throw this.signal.reason;
    }
  }

  /** Aborts `signal` and releases the lock. If that fails, the lock expires with its session. */
  unlock(): Promise<void> {
    return this.#lease.close();
  }

  async #monitor(): Promise<void> {
    for await (const { value } of this.#kv.watchKey(this.key, {
      ...this.#where,
      signal: this.signal,
      onError: ignore,
    })) {
      if (value?.Session !== this.session) this.#lease.lose('the session no longer holds the key');
    }
  }
}

/** Acquires a lock. Unless `wait` is set, returns null if the first attempt fails. */
export async function acquire(
  http: Http,
  key: string,
  options: LockOptions,
  wait: boolean,
): Promise<Lock | null> {
  const path = keyPath(key);
  const body = toBytes(options.value ?? '');
  const ttl = duration('ttl', options.ttl ?? 15_000);
  const lockDelay = duration('lockDelay', options.lockDelay ?? 15_000, 0);
  const where = { namespace: options.namespace, datacenter: options.datacenter };
  const quick = { ...where, timeout: Math.min(http.timeout, Math.ceil(ttl / 4)) };
  const kv = new KV(http);

  async function createLease(signal: AbortSignal): Promise<Lease> {
    const json = {
      Name: 'Konsul SDK lock',
      TTL: `${ttl}ms`,
      LockDelay: `${lockDelay}ms`,
      Behavior: 'release',
      NodeChecks: [],
    };
    let start = 0;
    const call = { ...quick, json, signal, idempotent: true, onSend: () => (start = now()) };
    const { ID } = await http.json<{ ID: string }>('PUT', '/v1/session/create', call);
    signal.throwIfAborted();
    return new Lease(http, ID, ttl, start, quick);
  }

  function write(verb: 'acquire' | 'release', lease: Lease, call: Call): Promise<boolean> {
    const query = { [verb]: lease.id, flags: LOCK_FLAGS };
    return http.json('PUT', path, { ...call, query, body });
  }

  // Only a read decides, so that an acquire with an unknown outcome needs no special case.
  async function contend(lease: Lease, signal: AbortSignal): Promise<Lock | null> {
    for (;;) {
      const call = { ...quick, signal };
      const { value: entry } = await readKey(http, key, { ...call, consistency: 'consistent' });
      if (entry && entry.Flags !== LOCK_FLAGS) {
        throw new KonsulError(`key ${JSON.stringify(key)} exists and is not a lock`);
      }
      if (entry?.Session === lease.id) {
        if (!lease.valid) throw lease.signal.reason;
        return new Lock(kv, lease, entry, where);
      }
      if (!wait && (entry?.Session || lease.release)) return null;
      if (entry?.Session) {
        for await (const { value } of kv.watchKey(key, { ...where, signal, onError: ignore })) {
          if (value?.Session !== entry.Session) break;
        }
        continue;
      }
      lease.release = (call) => write('release', lease, call);
      const acquired = await write('acquire', lease, call).catch((error: unknown) => {
        if (!(error instanceof OutcomeUnknown)) throw error;
      });
      if (wait && !acquired) await sleep(POLL_INTERVAL, signal);
    }
  }

  const signal = anySignal(options.signal, http.closing);
  let lease: Lease | undefined;
  let lock: Lock | null = null;
  try {
    for (;;) {
      try {
        if (!lease?.valid) lease = await createLease(signal);
        return (lock = await contend(lease, anySignal(signal, lease.signal)));
      } catch (error) {
        signal.throwIfAborted();
        if (isUntrusted(error)) throw error;
        const invalid = error instanceof APIError && error.body.startsWith('invalid session');
        if (!wait || !(invalid || isTransient(error) || error === lease?.signal.reason))
          throw error;
        if (invalid) lease?.lose('the session was invalidated');
      }
      await sleep(POLL_INTERVAL, signal);
    }
  } finally {
    if (!lock) await lease?.close(false).catch(() => {});
  }
}
