import { LockLost } from './errors.js';
import type { Call, Http } from './http.js';
import { now, sleep } from './signals.js';

/** The session of one lock acquisition. It renews itself until it is lost or closed. */
export class Lease {
  readonly #ended = new AbortController();
  /** Aborts with a LockLost. */
  readonly signal: AbortSignal = this.#ended.signal;
  /** Releases the key. Set before the first attempt to acquire it. */
  release: ((call: Call) => Promise<unknown>) | undefined;
  readonly #http: Http;
  readonly #call: Call;
  readonly #ttl: number;
  #deadline = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #closed: Promise<void> | undefined;

  /** `start` is the time at which the request that created the session started. */
  constructor(
    http: Http,
    readonly id: string,
    ttl: number,
    start: number,
    call: Call,
  ) {
    this.#http = http;
    this.#ttl = ttl;
    this.#call = { ...call, idempotent: true };
    http.resources.add(this);
    this.#extend(start);
    this.#renew(start).catch(() => {}); // only ends by an abort
  }

  /** Checks the clock, because a busy or paused process runs its timers late. */
  get valid(): boolean {
    if (now() >= this.#deadline) this.#expire();
    return !this.signal.aborted;
  }

  /** Stops renewing. The session then expires, and its lock delay applies. */
  lose(message: string, cause?: unknown): void {
    clearTimeout(this.#timer);
    if (!this.#closed) this.#http.resources.delete(this);
    this.#ended.abort(new LockLost(message, { cause }));
  }

  /** Releases the key before it destroys the session, which avoids the lock delay. */
  close(retry = true): Promise<void> {
    if (this.#closed) return this.#closed;
    const held = this.valid;
    const retryFor = retry && held ? Math.min(this.#http.retryFor, this.#ttl) : 0;
    const call = { ...this.#call, cleanup: true, retryFor };
    this.#closed = Promise.resolve()
      .then(async () => {
        // After a loss, work may still be in progress, so the lock delay must apply.
        if (held) await this.release?.(call);
        await this.#http.send('PUT', `/v1/session/destroy/${this.id}`, call).catch(() => {});
      })
      .finally(() => this.#http.resources.delete(this));
    this.#http.resources.add(this);
    this.lose('the lock was released');
    return this.#closed;
  }

  #expire(): void {
    this.lose('the session was not renewed within its TTL');
  }

  #extend(start: number): void {
    this.#deadline = start + this.#ttl;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#expire(), this.#deadline - now());
  }

  async #renew(start: number): Promise<void> {
    const call = { ...this.#call, signal: this.signal, retryFor: this.#ttl, accept: [404] };
    for (;;) {
      await sleep(start + this.#ttl / 3 - now(), this.signal);
      start = now();
      const path = `/v1/session/renew/${this.id}`;
      const response = await this.#http.send('PUT', path, call).catch(() => undefined);
      if (response?.status === 404) this.lose('the session was invalidated');
      if (response && this.valid) this.#extend(start);
    }
  }
}
