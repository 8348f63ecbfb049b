import { escapeName } from './encoding.js';
import { isTransient, OutcomeUnknown } from './errors.js';
import type { Call, Http } from './http.js';
import type { CallOptions } from './request.js';
import type { Schemas } from './schemas.js';
import { duration, now, sleep } from './signals.js';

/** `signal` cancels only the first registration. */
export interface RegistrationOptions extends Omit<CallOptions, 'datacenter'> {
  /** The TTL of the heartbeat check in milliseconds. Default: 15,000. */
  ttl?: number;
  /** The time after which the agent removes a service with missed heartbeats. Default: 60,000 ms. */
  deregisterAfter?: number;
  /** Reports a failed heartbeat. The next one tries again. */
  onError?: (error: unknown) => void;
}

/** A service that stays registered, on any of the client's agents, until it is closed. */
export class Registration {
  /** The service ID. */
  readonly id: string;
  readonly #http: Http;
  readonly #service: Schemas['ServiceDefinition'];
  readonly #call: Call;
  readonly #ttl: number;
  readonly #stopped = new AbortController();
  /** Every agent that may have the service. */
  readonly #agents = new Set<number>();
  /** The agent that accepted the last registration, and the token with which it syncs. */
  #owner: { agent: number; token: string } | undefined;
  #closed: Promise<void> | undefined;

  private constructor(
    http: Http,
    service: Schemas['ServiceDefinition'],
    options: RegistrationOptions,
  ) {
    if (http.addresses.length > 1 && !service.Address) {
      throw new TypeError('a service needs an Address if the client has several agents');
    }
    this.id = service.ID || service.Name;
    escapeName(this.id);
    this.#http = http;
    this.#ttl = duration('ttl', options.ttl ?? 15_000);
    const deregisterAfter = duration('deregisterAfter', options.deregisterAfter ?? 60_000);
    const heartbeat = {
      CheckID: `service:${this.id}:ttl`,
      Name: 'Heartbeat',
      TTL: `${this.#ttl}ms`,
      Status: 'passing',
      DeregisterCriticalServiceAfter: `${deregisterAfter}ms`,
    } as const;
    this.#service = structuredClone({ ...service, Checks: [...(service.Checks ?? []), heartbeat] });
    this.#call = {
      // Not in the type, but the agent accepts it. The heartbeats must use the same namespace.
      namespace: (service as { Namespace?: string }).Namespace || options.namespace,
      timeout: Math.min(http.timeout, Math.ceil(this.#ttl / 4)),
      signal: this.#stopped.signal,
      idempotent: true,
    };
  }

  /** @internal */
  static async start(
    http: Http,
    service: Schemas['ServiceDefinition'],
    options: RegistrationOptions,
  ): Promise<Registration> {
    const registration = new Registration(http, service, options);
    http.resources.add(registration);
    try {
      await registration.#register({ signal: options.signal, timeout: http.timeout });
    } catch (error) {
      // A rejected registration must not remove an earlier one with the same ID.
      if (!(error instanceof OutcomeUnknown)) registration.#agents.clear();
      await registration.close();
      throw error;
    }
    registration.#run(options.onError).catch(() => {}); // only ends by an abort
    return registration;
  }

  /** Stops the heartbeats and deregisters. An unreachable agent does so after `deregisterAfter`. */
  close(): Promise<void> {
    this.#stopped.abort();
    this.#closed ??= this.#deregister([...this.#agents], { signal: undefined, cleanup: true }).then(
      () => void this.#http.resources.delete(this),
    );
    return this.#closed;
  }

  async #run(onError: RegistrationOptions['onError']): Promise<void> {
    const { signal } = this.#stopped;
    for (;;) {
      const start = now();
      try {
        await this.#refresh();
        const others = [...this.#agents].filter((agent) => agent !== this.#owner?.agent);
        await this.#deregister(others, {});
      } catch (error) {
        signal.throwIfAborted();
        queueMicrotask(() => onError?.(error)); // an exception there must not stop the heartbeats
      }
      await sleep(start + this.#ttl / 3 - now(), signal);
    }
  }

  async #refresh(): Promise<void> {
    let { agent } = this.#owner!;
    try {
      if (await this.#heartbeat()) return;
    } catch (error) {
      if (!isTransient(error)) throw error;
      agent = (agent + 1) % this.#http.addresses.length;
    }
    await this.#register({ agent, retryFor: 0 });
    await this.#heartbeat(); // registering keeps the status of an existing check
  }

  /** Returns false if the agent has lost the service, or has it with a replaced token. */
  async #heartbeat(): Promise<boolean> {
    const owner = this.#owner!;
    let sameToken = true;
    const path = `/v1/agent/check/update/${escapeName(`service:${this.id}:ttl`)}`;
    const { status } = await this.#http.send('PUT', path, {
      ...this.#call,
      json: { Status: 'passing' },
      agent: owner.agent,
      once: true,
      accept: [404],
      onSend: (_, token) => (sameToken = token === owner.token),
    });
    return status !== 404 && sameToken;
  }

  async #register(call: Call): Promise<void> {
    let last = this.#owner;
    await this.#http.send('PUT', '/v1/agent/service/register', {
      ...this.#call,
      ...call,
      json: this.#service,
      onSend: (agent, token) => {
        this.#agents.add(agent);
        last = { agent, token };
      },
    });
    this.#owner = last;
  }

  async #deregister(agents: number[], call: Call): Promise<void> {
    const path = `/v1/agent/service/deregister/${escapeName(this.id)}`;
    await Promise.allSettled(
      agents.map(async (agent) => {
        await this.#http.send('PUT', path, {
          ...this.#call,
          ...call,
          agent,
          once: true,
          accept: [404],
        });
        this.#agents.delete(agent);
      }),
    );
  }
}
