// The catalog, health, agent and session endpoints.
import { escapeName } from './encoding.js';
import type { Call, Http } from './http.js';
import { common, type CallOptions, type ReadOptions } from './request.js';
import type { Schemas } from './schemas.js';
import { indexed, Watch, type Indexed, type WatchOptions } from './watch.js';

export interface ServiceOptions extends ReadOptions {
  /** Returns only the instances that have all of these tags. */
  tags?: string[];
  /** A filter expression. */
  filter?: string;
}

export interface HealthOptions extends ServiceOptions {
  /** Returns only the instances whose checks all pass. */
  passing?: boolean;
}

/** Nodes and services. Use it to register external services, which have no agent. */
export class Catalog {
  readonly #http: Http;

  /** @internal */
  constructor(http: Http) {
    this.#http = http;
  }

  /** Returns the tags of each service by name. */
  async services(options: ReadOptions = {}): Promise<Record<string, string[]>> {
    return this.#http.json('GET', '/v1/catalog/services', common(options));
  }

  async service(name: string, options: ServiceOptions = {}): Promise<Schemas['ServiceNode'][]> {
    const call = { ...common(options), query: { tag: options.tags, filter: options.filter } };
    return this.#http.json('GET', `/v1/catalog/service/${escapeName(name)}`, call);
  }

  async nodes(options: ReadOptions = {}): Promise<Schemas['Node'][]> {
    return this.#http.json('GET', '/v1/catalog/nodes', common(options));
  }

  async register(entry: Schemas['RegisterRequest'], options: CallOptions = {}): Promise<void> {
    await this.#http.json('PUT', '/v1/catalog/register', { ...common(options), json: entry });
  }

  /** Removes a node with everything on it, or only its `ServiceID` or `CheckID`. */
  async deregister(entry: Schemas['DeregisterRequest'], options: CallOptions = {}): Promise<void> {
    await this.#http.json('PUT', '/v1/catalog/deregister', { ...common(options), json: entry });
  }
}

/** Service instances with their nodes and checks. */
export class Health {
  readonly #http: Http;

  /** @internal */
  constructor(http: Http) {
    this.#http = http;
  }

  async service(name: string, options: HealthOptions = {}): Promise<Schemas['Instance'][]> {
    return (await this.#read(name, options, common(options))).value;
  }

  watchService(
    name: string,
    options: HealthOptions & WatchOptions = {},
  ): Watch<Schemas['Instance'][]> {
    return new Watch(this.#http, (call) => this.#read(name, options, call), options);
  }

  async #read(
    name: string,
    { tags, filter, passing }: HealthOptions,
    call: Call,
  ): Promise<Indexed<Schemas['Instance'][]>> {
    const query = { ...call.query, tag: tags, filter, passing };
    const path = `/v1/health/service/${escapeName(name)}`;
    const response = await this.#http.send('GET', path, { ...call, query });
    return indexed(response.json<Schemas['Instance'][]>(), response);
  }
}

/**
 * The local services of the client's current agent, which changes with a failover. With several
 * addresses, use {@link Client.register} instead.
 */
export class Agent {
  readonly #http: Http;

  /** @internal */
  constructor(http: Http) {
    this.#http = http;
  }

  /** Returns the services by ID. */
  async services(options: CallOptions = {}): Promise<Record<string, Schemas['AgentService']>> {
    return this.#http.json('GET', '/v1/agent/services', common(options));
  }

  async register(service: Schemas['ServiceDefinition'], options: CallOptions = {}): Promise<void> {
    await this.#put('service/register', service, options);
  }

  async deregister(id: string, options: CallOptions = {}): Promise<void> {
    await this.#put(`service/deregister/${escapeName(id)}`, undefined, options);
  }

  /** Sets the status of a TTL check and restarts its TTL. */
  async updateTtl(
    checkId: string,
    status: 'passing' | 'warning' | 'critical',
    options: CallOptions & { output?: string } = {},
  ): Promise<void> {
    const update = { Status: status, Output: options.output };
    await this.#put(`check/update/${escapeName(checkId)}`, update, options);
  }

  async #put(path: string, json: unknown, options: CallOptions): Promise<void> {
    await this.#http.send('PUT', `/v1/agent/${path}`, {
      ...common(options),
      json,
      idempotent: true,
    });
  }
}

/** Sessions that the caller renews. {@link Client.lock} manages its own. */
export class Sessions {
  readonly #http: Http;

  /** @internal */
  constructor(http: Http) {
    this.#http = http;
  }

  /** Returns the ID of the new session. */
  async create(
    session: Schemas['SessionRequest'] = {},
    options: CallOptions = {},
  ): Promise<string> {
    // A duplicate is harmless only if it expires.
    const idempotent = parseFloat(String(session.TTL)) > 0;
    const call = { ...common(options), json: session, idempotent };
    return (await this.#http.json<{ ID: string }>('PUT', '/v1/session/create', call)).ID;
  }

  /** Returns `null` for an unknown session. */
  async info(id: string, options: ReadOptions = {}): Promise<Schemas['Session'] | null> {
    const path = `/v1/session/info/${escapeName(id)}`;
    return (await this.#http.json<Schemas['Session'][]>('GET', path, common(options)))[0] ?? null;
  }

  async list(options: ReadOptions = {}): Promise<Schemas['Session'][]> {
    return this.#http.json('GET', '/v1/session/list', common(options));
  }

  /** Restarts the TTL. Returns `null` if the session has been invalidated. */
  async renew(id: string, options: CallOptions = {}): Promise<Schemas['Session'] | null> {
    const call = { ...common(options), idempotent: true, accept: [404] };
    const response = await this.#http.send('PUT', `/v1/session/renew/${escapeName(id)}`, call);
    return response.status === 404 ? null : response.json<Schemas['Session'][]>()[0]!;
  }

  async destroy(id: string, options: CallOptions = {}): Promise<void> {
    const call = { ...common(options), idempotent: true };
    await this.#http.json('PUT', `/v1/session/destroy/${escapeName(id)}`, call);
  }
}
