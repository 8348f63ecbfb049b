// Failover and retries. docs/guides/sdks.md states the rules.
import { stringify } from 'lossless-json';
import type { ClientOptions } from './client.js';
import { headerToken, queryString, toBase64, toBytes } from './encoding.js';
import {
  APIError,
  isUntrusted,
  KonsulError,
  LockLost,
  OutcomeUnknown,
  PermissionDenied,
  Unavailable,
} from './errors.js';
import { Login } from './login.js';
import { lockChecks, stillHeld } from './replay.js';
import { APIResponse, type RequestOptions } from './request.js';
import { anySignal, duration, now, sleep, withTimeout } from './signals.js';
import type { Transport } from './transport.js';

// A forwarding agent that discards the server's response reports 429 with the server's name.
const NOT_APPLIED =
  /^(429 (?!server )|503 Too many|500 (No cluster leader|No server of the cluster can be reached|Remote DC has no server currently reachable)|403 .*cannot be verified)/;
const REJECTED =
  /^(?!5|429)|^500 (invalid|missing|must |no path to datacenter|keys below|datacenter \S+ has a read-only|the dr primary (is |has no lease))/i;
// In TLS 1.3, the agent rejects a client certificate after the client has finished its handshake.
const HANDSHAKE_ALERT = /^ERR_SSL_.*ALERT_(.*CERTIFICATE|UNKNOWN_CA)/;
const MAX_PAUSE = 2000;
const KEYED = /^(PUT|DELETE) \/v1\/kv\/|^PUT \/v1\/(txn$|session\/create$|event\/fire\/)/;
// Servers keep the result of a write for at least twice as long.
const KEYED_RETRY_FOR = 60_000;

/** The options of a request that only the SDK sets. */
export interface Call extends RequestOptions {
  /** Replaces the client's token. */
  token?: string;
  retryFor?: number;
  /** The first agent to try, as a position in the address list. */
  agent?: number;
  /** Makes a single attempt. */
  once?: boolean;
  /** Allows the request while the client is closing. */
  cleanup?: boolean;
  onSend?(agent: number, token: string): void;
}

export class Http {
  readonly addresses: string[];
  readonly timeout: number;
  readonly retryFor: number;
  /** The locks and registrations to close with the client. */
  readonly resources = new Set<{ close(): Promise<void> }>();
  readonly #closing = new AbortController();
  readonly closing: AbortSignal = this.#closing.signal;
  readonly #closed = new AbortController();
  readonly #options: ClientOptions;
  readonly #token: string;
  readonly #transport: Transport;
  readonly #login: Login | undefined;
  #current = 0;

  constructor(options: ClientOptions, transport: Transport) {
    const { addresses = [globalThis.location ? '/' : '127.0.0.1:8500'] } = options;
    if (!Array.isArray(addresses) || addresses.length === 0) {
      throw new TypeError('addresses must be an array with at least one agent');
    }
    if (options.token && options.login) throw new TypeError('set either token or login, not both');
    this.addresses = addresses.map(baseUrl);
    this.timeout = duration('timeout', options.timeout ?? 15_000);
    this.retryFor = duration('retryFor', options.retryFor ?? 30_000, 0);
    this.#options = { ...options };
    this.#token = headerToken(options.token ?? '');
    this.#transport = transport;
    this.#login = options.login && new Login(this, options.login, this.#closed.signal);
  }

  async send(method: string, path: string, call: Call = {}): Promise<APIResponse> {
    // Locks resolve unknown outcomes themselves.
    const needsKey =
      KEYED.test(`${method} ${path}`) && !call.idempotent && !call.query?.['acquire'];
    const key = this.#options.exactlyOnce && needsKey ? newKey() : '';
    const response = await this.#retry(method, path, call, key);
    if (key && path === '/v1/txn' && response.status === 200) await this.#confirm(call, response);
    return response;
  }

  async #confirm(write: Call, response: APIResponse): Promise<void> {
    const json = lockChecks(write);
    if (json.length === 0) return;
    const query = { ...write.query, stale: undefined, consistent: true };
    const call = { ...write, query, json, idempotent: true, accept: [409] };
    const current = await this.#retry('PUT', '/v1/txn', call, '').catch((error: unknown) => {
      throw new OutcomeUnknown(error);
    });
    if (!stillHeld(response, current)) {
      throw new LockLost('the write was applied, but its lock has since been lost');
    }
  }

  async #retry(method: string, path: string, call: Call, key: string): Promise<APIResponse> {
    const read = method === 'GET' || method === 'HEAD';
    let request = this.#prepare(method, path, call, key);
    const signal = anySignal(call.signal, call.cleanup ? this.#closed.signal : this.closing);
    const repeatable = read || !!call.idempotent;
    const deadline = now() + (call.retryFor ?? this.retryFor);
    let agent = call.agent ?? this.#current;
    let failures = 0;
    // Waiting does not help if no certificate is trusted. Renewals set `retryFor` and keep trying.
    let hopeless = call.retryFor === undefined;
    let ambiguous = false;
    let mayLogIn = call.token === undefined;
    let fixedToken = call.token;
    let keyExpires = 0;
    try {
      for (;;) {
        signal.throwIfAborted();
        const token = fixedToken ?? (await this.#login?.token(signal)) ?? this.#token;
        if (key && !ambiguous) keyExpires = now() + KEYED_RETRY_FOR;
        let sent = false;
        let failure: unknown;
        try {
          const response = await request(agent, token, repeatable, signal, () => {
            sent = true;
            call.onSend?.(agent, token);
          });
          if (call.agent === undefined) this.#current = agent;
          return response;
        } catch (error) {
          failure = error;
        }
        if (failure instanceof APIError) {
          const summary = `${failure.status} ${failure.body}`;
          if (NOT_APPLIED.test(summary)) sent = false;
          else if (this.#login && mayLogIn && summary.startsWith('403 ACL not found')) {
            mayLogIn = false;
            this.#login.discard(token);
            // A blocking query could outlive the next token too, so the repeat does not block.
            const query = { ...call.query, index: undefined };
            if (read) request = this.#prepare(method, path, { ...call, query });
            continue;
          } else if (REJECTED.test(summary)) throw failure;
        } else if (failure instanceof KonsulError && read) throw failure;
        else if (HANDSHAKE_ALERT.test((failure as { code?: string })?.code ?? '')) sent = false;
        ambiguous ||= sent && !read;
        if (key && ambiguous) {
          fixedToken = token; // The key belongs to it.
          mayLogIn = false;
        }
        signal.throwIfAborted();

        const next = (agent + 1) % this.addresses.length;
        if (this.#current === agent) this.#current = next;
        agent = next;
        const pause = this.backoff(++failures, failure);
        hopeless &&= isUntrusted(failure);
        const late = failures >= this.addresses.length && (hopeless || now() + pause >= deadline);
        if (call.once || late || (ambiguous && !repeatable && now() >= keyExpires)) {
          throw ambiguous ? failure : new Unavailable(failure);
        }
        await sleep(pause, signal);
      }
    } catch (error) {
      throw ambiguous ? new OutcomeUnknown(error) : error;
    }
  }

  /** Sends a request and decodes its response. */
  async json<T>(method: string, path: string, call: Call): Promise<T> {
    return (await this.send(method, path, call)).json<T>();
  }

  /** The pause after this many consecutive failures: none until every agent has failed. */
  backoff(failures: number, failure: unknown): number {
    const rounds = failures / this.addresses.length;
    if (!Number.isInteger(rounds)) return 0;
    const pause = (0.5 + Math.random() / 2) * Math.min(MAX_PAUSE, 100 * 2 ** (rounds - 1));
    const retryAfter = failure instanceof APIError ? failure.retryAfter : 0;
    return Math.max(pause, Math.min(MAX_PAUSE, retryAfter));
  }

  async close(): Promise<void> {
    const reason = new KonsulError('the client is closed');
    this.#closing.abort(reason);
    await Promise.allSettled([...this.resources].map((resource) => resource.close()));
    await this.#login?.logout();
    this.#closed.abort(reason);
    this.#transport.close();
  }

  /** Validates and encodes a request. Returns a function that makes one attempt. */
  #prepare(method: string, path: string, call: Call, key = '') {
    if (!/^(GET|HEAD|PUT|POST|PATCH|DELETE)$/.test(method)) {
      throw new TypeError(`unsupported method ${method}`);
    }
    if (new URL(path, 'http://agent').pathname !== path) {
      throw new TypeError(
        'the path must start with "/" and have no query; use escapeName for names',
      );
    }
    const { namespace, datacenter, basicAuth } = this.#options;
    const query = queryString({
      ns: (call.namespace ?? namespace) || undefined,
      dc: (call.datacenter ?? datacenter) || undefined,
      consistent: call.consistency === 'consistent',
      stale: call.consistency === 'stale',
      ...call.query,
    });
    const content = call.json === undefined ? call.body : stringify(call.json);
    if (content !== undefined && /^(GET|HEAD)$/.test(method)) {
      throw new TypeError(`a ${method} request cannot have a body`);
    }
    const body = content === undefined ? undefined : toBytes(content).slice();
    const timeout = duration('timeout', call.timeout ?? this.timeout);

    return async (
      agent: number,
      token: string,
      repeatable: boolean,
      parent: AbortSignal,
      onSend: () => void,
    ): Promise<APIResponse> => {
      const headers: Record<string, string> = {};
      if (token) headers['X-Consul-Token'] = token;
      if (key) headers['Idempotency-Key'] = key;
      if (basicAuth) headers['Authorization'] = `Basic ${toBase64(basicAuth)}`;
      if (call.json !== undefined) headers['Content-Type'] = 'application/json';
      return withTimeout(timeout, parent, async (signal) => {
        const raw = await this.#transport.send({
          address: this.addresses[agent]!,
          target: path + query,
          connectTimeout: Math.min(timeout, 3000),
          ...{ method, headers, body, repeatable, signal, onSend },
        });
        return checked(new APIResponse(`${method} ${path}`, raw), token, call.accept);
      });
    };
  }
}

// Pages that are not served over HTTPS have no crypto.randomUUID.
function newKey(): string {
  return crypto.getRandomValues(new Uint32Array(4)).join('-');
}

function checked(response: APIResponse, token: string, accept: number[] = []): APIResponse {
  const { status, headers } = response;
  if ((status >= 200 && status < 300) || accept.includes(status)) return response;
  const retryAfter = 1000 * Number(headers.get('Retry-After')) || 0;
  const Failure = status === 403 ? PermissionDenied : APIError;
  const body = response.text().trim();
  // A short token, such as "root", would also match ordinary words.
  const message = token.length < 16 ? body : body.replaceAll(token, '<token>');
  throw new Failure(status, message, retryAfter);
}

/** Adds konsulctl's default port. An address that starts with `https://` keeps port 443. */
export function withPort(address: string): string {
  return address.trim().replace(/^(http:\/\/)?(\[[^\]]+\]|[^:/[]+)(?=\/|$)/i, '$&:8500');
}

function baseUrl(address: string, position: number): string {
  // The address itself may contain a password, so the error names only its position.
  const invalid = new TypeError(
    `address ${position + 1} must be HOST:PORT or an http(s) URL without credentials or a query`,
  );
  let url: URL;
  try {
    if (address.startsWith('/')) url = new URL(address, globalThis.location.origin);
    else url = new URL((address.includes('://') ? '' : 'http://') + withPort(address));
  } catch {
    throw invalid;
  }
  if (!/^https?:$/.test(url.protocol) || url.href !== url.origin + url.pathname) throw invalid;
  return url.href.replace(/\/+$/, '');
}
