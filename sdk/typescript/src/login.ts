import { headerToken } from './encoding.js';
import { OutcomeUnknown, Unavailable } from './errors.js';
import type { Http } from './http.js';
import type { Schemas } from './schemas.js';
import { abortable, now, withTimeout } from './signals.js';

/** Logs in with an auth method instead of using a fixed token. */
export interface LoginOptions {
  authMethod: string;
  /** The namespace of the auth method. Default: the client's. */
  namespace?: string;
  /** Returns the bearer token. Called for every login. */
  bearerToken: (signal: AbortSignal) => string | Promise<string>;
  /** Metadata for the token's description. */
  meta?: Record<string, string>;
}

export class Login {
  readonly #http: Http;
  readonly #options: LoginOptions;
  readonly #closed: AbortSignal;
  #current: { secret: string; renewAt: number; expiresAt: number } | undefined;
  #pending: Promise<string> | undefined;

  constructor(http: Http, options: LoginOptions, closed: AbortSignal) {
    if (!options.authMethod || typeof options.bearerToken !== 'function') {
      throw new TypeError('login needs authMethod and a bearerToken function');
    }
    this.#http = http;
    this.#options = options;
    this.#closed = closed;
  }

  /** Returns a valid token. Concurrent callers share one login, which none of them can cancel. */
  async token(signal: AbortSignal): Promise<string> {
    const current = this.#current;
    if (current && now() < current.renewAt) return current.secret;
    this.#pending ??= this.#login().finally(() => (this.#pending = undefined));
    if (!current || now() >= current.expiresAt) return abortable(this.#pending, signal);
    // A slow or failed renewal must not delay a request, which may be the renewal of a lock.
    this.#pending.catch(() => {});
    return current.secret;
  }

  /** Discards a token that an agent has rejected, unless it is already replaced. */
  discard(secret: string): void {
    if (this.#current?.secret === secret) this.#current = undefined;
  }

  async logout(): Promise<void> {
    // A login that is about to finish would leave its token behind.
    const pending = this.#pending;
    if (pending)
      await withTimeout(1000, undefined, (grace) => abortable(pending, grace)).catch(() => {});
    if (!this.#current || now() >= this.#current.expiresAt) return;
    const call = { token: this.#current.secret, idempotent: true, cleanup: true, retryFor: 0 };
    await this.#http.send('POST', '/v1/acl/logout', call).catch(() => {});
  }

  async #login(): Promise<string> {
    const { authMethod, bearerToken, meta, namespace } = this.#options;
    const json = {
      AuthMethod: authMethod,
      BearerToken: await bearerToken(this.#closed),
      Meta: meta,
    };
    const start = now();
    const call = { json, namespace, token: '', idempotent: true, cleanup: true };
    const token = await this.#http
      .json<Schemas['AclToken']>('POST', '/v1/acl/login', call)
      .catch((error: unknown) => {
        // The request that waits for this login has not been sent.
        throw error instanceof OutcomeUnknown ? new Unavailable(error.cause) : error;
      });
    const lifetime = token.ExpirationTime
      ? Date.parse(token.ExpirationTime) - Date.parse(token.CreateTime!)
      : Infinity;
    const secret = headerToken(token.SecretID!);
    this.#current = { secret, renewAt: start + (lifetime * 2) / 3, expiresAt: start + lifetime };
    return secret;
  }
}
