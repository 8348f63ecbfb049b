import type { Value } from './encoding.js';
import { Http } from './http.js';
import { KV, type KVEntry } from './kv.js';
import { acquire, type Lock, type LockOptions } from './lock.js';
import type { LoginOptions } from './login.js';
import { Registration, type RegistrationOptions } from './registration.js';
import type { APIResponse, ReadOptions, RequestOptions } from './request.js';
import type { Schemas } from './schemas.js';
import { Agent, Catalog, Health, Sessions } from './services.js';
import { fetchTransport, type Transport } from './transport.js';

export interface ClientOptions {
  /**
   * The agents, as `HOST:PORT` or as URLs, which may have a base path. A browser also accepts a
   * path such as `/konsul`. Default: `127.0.0.1:8500`, or the page's origin in a browser.
   * The default port is 8500, or 443 after `https://`.
   */
  addresses?: string[];
  /** The secret ID of an ACL token. */
  token?: string;
  login?: LoginOptions;
  namespace?: string;
  datacenter?: string;
  /** `USER:PASSWORD` for a proxy with HTTP basic authentication. */
  basicAuth?: string;
  /** The timeout of one attempt in milliseconds. Default: 15,000. */
  timeout?: number;
  /** No retry starts after this many milliseconds, but every agent is tried once. Default: 30,000. */
  retryFor?: number;
  /**
   * Retries KV writes, transactions, new sessions and events with an `Idempotency-Key`. Consul and
   * older servers ignore the key, and could apply a write twice.
   */
  exactlyOnce?: boolean;
}

/** A client of a Konsul cluster. It fails over between agents, and retries only where it is safe. */
export class Client {
  readonly kv: KV;
  readonly catalog: Catalog;
  readonly health: Health;
  readonly agent: Agent;
  readonly session: Sessions;
  readonly #http: Http;
  #closed: Promise<void> | undefined;

  constructor(options: ClientOptions = {}, /** @internal */ transport: Transport = fetchTransport) {
    if ('tls' in options && options.tls && transport === fetchTransport) {
      throw new TypeError('the tls option needs Node.js; import from "@konsul/sdk/node"');
    }
    this.#http = new Http(options, transport);
    this.kv = new KV(this.#http);
    this.catalog = new Catalog(this.#http);
    this.health = new Health(this.#http);
    this.agent = new Agent(this.#http);
    this.session = new Sessions(this.#http);
  }

  /** Sends a request to any endpoint. Encode the names in `path` with {@link escapeName}. */
  request(method: string, path: string, options: RequestOptions = {}): Promise<APIResponse> {
    return this.#http.send(method, path, options);
  }

  /** Waits until it has acquired the lock on `key`, even through an outage of the cluster. */
  async lock(key: string, options: LockOptions = {}): Promise<Lock> {
    return (await acquire(this.#http, key, options, true))!;
  }

  /** Returns `null` if the lock is held by another session, or is in its lock delay. */
  tryLock(key: string, options: LockOptions = {}): Promise<Lock | null> {
    return acquire(this.#http, key, options, false);
  }

  /** Waits until it is elected, and publishes `value`. Resign with {@link Lock.unlock}. */
  campaign(key: string, value: Value, options: Omit<LockOptions, 'value'> = {}): Promise<Lock> {
    return this.lock(key, { ...options, value });
  }

  /** Returns the entry of the elected candidate, or `null`. Observe it with {@link KV.watchKey}. */
  async leader(key: string, options: ReadOptions = {}): Promise<KVEntry | null> {
    const entry = await this.kv.get(key, options);
    return entry?.Session ? entry : null;
  }

  /** Registers a service with a heartbeat check, and keeps it registered. */
  register(
    service: Schemas['ServiceDefinition'],
    options: RegistrationOptions = {},
  ): Promise<Registration> {
    return Registration.start(this.#http, service, options);
  }

  /**
   * Cancels requests and watches, releases locks, deregisters services and logs out. It never
   * rejects, and leaves no timer or connection behind.
   */
  close(): Promise<void> {
    return (this.#closed ??= this.#http.close());
  }
}
