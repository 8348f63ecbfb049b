import { uint64 } from './encoding.js';
import { KonsulError, Unavailable } from './errors.js';
import type { Call, Http } from './http.js';
import { common, type APIResponse, type ReadOptions } from './request.js';
import { anySignal, duration, now, sleep } from './signals.js';

const MIN_INTERVAL = 100;

export interface WatchOptions extends ReadOptions {
  /** Resumes after this index. By default, the first event is the current state. */
  cursor?: bigint;
  /** The duration of one blocking query in milliseconds. Default: 30,000. */
  wait?: number;
  /**
   * Reports each failure that the watch retries, and each stale read from a server without a leader.
   * Without it, the first of each outage goes to `console.warn`.
   */
  onError?: (error: Error) => void;
}

export interface WatchEvent<T> {
  value: T;
  /** The cursor from which to resume after this event. */
  index: bigint;
  /** The cluster's index went backwards, as after it was rebuilt, so `value` may be older. */
  reset: boolean;
}

/** A value with the `X-Consul-Index` of its response. */
export interface Indexed<T> {
  value: T;
  index: bigint | undefined;
  leaderless: boolean;
}

export function indexed<T>(value: T, { index, headers }: APIResponse): Indexed<T> {
  return { value, index, leaderless: headers.get('X-Consul-KnownLeader') === 'false' };
}

/**
 * Yields the latest state after each change; a slow consumer skips intermediate states. Iteration
 * ends when the watch or client is closed. It throws on a permanent error, or if `signal` aborts.
 */
export class Watch<T> implements AsyncIterable<WatchEvent<T>> {
  readonly #http: Http;
  readonly #read: (call: Call) => Promise<Indexed<T>>;
  readonly #options: WatchOptions;
  readonly #wait: number;
  readonly #closed = new AbortController();
  #cursor: bigint;
  #error: Unavailable | undefined;

  /** @internal */
  constructor(http: Http, read: (call: Call) => Promise<Indexed<T>>, options: WatchOptions) {
    this.#http = http;
    this.#read = read;
    this.#options = options;
    this.#wait = duration('wait', options.wait ?? 30_000);
    this.#cursor = uint64('cursor', options.cursor ?? 0n);
  }

  /** The index of the last event. */
  get cursor(): bigint {
    return this.#cursor;
  }

  /** The failure because of which the last event may be outdated, until the next successful read. */
  get error(): Unavailable | undefined {
    return this.#error;
  }

  close(): void {
    this.#closed.abort();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<WatchEvent<T>, void> {
    try {
      yield* this.#events(anySignal(this.#options.signal, this.#closed.signal, this.#http.closing));
    } catch (error) {
      if (!this.#closed.signal.aborted && !this.#http.closing.aborted) throw error;
    }
  }

  #report(error: Unavailable): void {
    const first = !this.#error;
    this.#error = error;
    if (this.#options.onError) this.#options.onError(error);
    else if (first) console.warn(`konsul: a watch is not current; retrying: ${error.message}`);
  }

  async *#events(signal: AbortSignal): AsyncGenerator<WatchEvent<T>, void> {
    // The first read from an agent must not block: its index may be below the cursor.
    let mode: 'immediate' | 'blocking' | 'confirm' = 'immediate';
    let failures = 0;
    let nextRead = 0;
    for (;;) {
      await sleep(nextRead - now(), signal);
      nextRead = now() + MIN_INTERVAL;
      const call: Call = { ...common(this.#options), signal, once: true };
      if (mode === 'confirm') call.consistency = 'consistent';
      if (mode === 'blocking') {
        call.query = { index: this.#cursor, wait: `${this.#wait}ms` };
        call.timeout = (this.#wait * 17) / 16 + this.#http.timeout;
      }
      let result: Indexed<T>;
      try {
        result = await this.#read(call);
      } catch (error) {
        if (!(error instanceof Unavailable)) throw error;
        this.#report(error);
        nextRead = Math.max(nextRead, now() + this.#http.backoff(++failures, error.cause));
        mode = 'immediate';
        continue;
      }
      failures = 0;
      if (result.index === undefined) {
        throw new KonsulError(
          'the response has no X-Consul-Index; with CORS, add it to Access-Control-Expose-Headers',
        );
      }
      const index = result.index || 1n;
      const reset = index < this.#cursor;
      if (reset && mode !== 'confirm') {
        mode = 'confirm';
        continue;
      }
      mode = 'blocking';
      if (result.leaderless) this.#report(new Unavailable('the server has no leader'));
      else this.#error = undefined;
      if (index === this.#cursor) continue;
      this.#cursor = index;
      yield { value: result.value, index, reset };
    }
  }
}
