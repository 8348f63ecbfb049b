import { text, type Query, type Value } from './encoding.js';
import { KonsulError } from './errors.js';
import { decode } from './json.js';
import type { RawResponse } from './transport.js';

/** Options of every operation. */
export interface CallOptions {
  /** Cancels the operation. A write that was already sent then fails with `OutcomeUnknown`. */
  signal?: AbortSignal;
  /** Overrides the client's namespace. */
  namespace?: string;
  /** Overrides the client's datacenter. */
  datacenter?: string;
}

/** Options of reads. */
export interface ReadOptions extends CallOptions {
  /** `stale` reads any server's local state, even without a leader. */
  consistency?: 'consistent' | 'stale';
}

/** Options of {@link Client.request}. */
export interface RequestOptions extends ReadOptions {
  query?: Query;
  /** A raw body. */
  body?: Value;
  /** A body to encode as JSON. It may contain `bigint` values. */
  json?: unknown;
  /** Statuses other than 2xx to return instead of throwing. */
  accept?: number[];
  /** Retries a write like a read. Set it only if a late duplicate is harmless. */
  idempotent?: boolean;
  /** Overrides the client's timeout for one attempt, for example for a blocking query. */
  timeout?: number;
}

/** Copies only the shared options, so that no other property of `options` reaches a request. */
export function common({ signal, namespace, datacenter, consistency }: ReadOptions): ReadOptions {
  return { signal, namespace, datacenter, consistency };
}

/** A complete HTTP response. */
export class APIResponse {
  readonly status: number;
  readonly headers: Headers;
  readonly body: Uint8Array;
  readonly #route: string;

  /** @internal */
  constructor(route: string, { status, headers, body }: RawResponse) {
    this.#route = route;
    this.status = status;
    this.headers = headers;
    this.body = body;
  }

  /** The `X-Consul-Index` header, if present. */
  get index(): bigint | undefined {
    const index = this.headers.get('X-Consul-Index') ?? '';
    return /^\d+$/.test(index) ? BigInt(index) : undefined;
  }

  text(): string {
    return text(this.body);
  }

  /**
   * Decodes the body. Fields that the OpenAPI file declares as 64-bit integers are always `bigint`;
   * other integers are `bigint` only if a `number` would round them.
   */
  json<T = unknown>(): T {
    try {
      return decode(this.text(), this.#route) as T;
    } catch (cause) {
      throw new KonsulError('the response is not valid JSON; check the agent address', { cause });
    }
  }
}
