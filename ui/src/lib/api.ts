import { parseJson } from './json';
import { currentDc, nsParam, queryString, type Query } from './router';
import { agentInfo, token } from './session';

/** A failed request. The message is the response body; status 0 means that no response arrived. */
export class ApiError extends Error {
  constructor(
    readonly status: number,
    text: string,
    readonly index = 0,
    /** The Retry-After header in ms, or 0. */
    readonly retryMs = 0,
  ) {
    super(text || `The agent responded with status ${status}.`);
  }

  get forbidden(): boolean {
    return this.status === 403;
  }

  /** An administrator has suspended the token or its namespace. */
  get suspended(): boolean {
    return this.forbidden && /\bis suspended\b/.test(this.message);
  }

  get noNamespace(): boolean {
    return (
      this.status === 400 &&
      /^(Namespace ".*" does not exist|Invalid namespace name)/.test(this.message)
    );
  }

  get noLeader(): boolean {
    return this.status >= 500 && this.message.includes('No cluster leader');
  }

  /** The agent responded, but reaches no server of the datacenter. */
  get unreachable(): boolean {
    return (
      this.status >= 500 &&
      /^(No path to datacenter|Remote DC has no server|No server of the cluster)/.test(this.message)
    );
  }

  /** The route's feature is disabled, which lasts until an agent restarts. */
  get disabled(): boolean {
    return this.status === 501;
  }

  /** Whether the same request may succeed later. */
  get transient(): boolean {
    return this.status === 0 || this.status === 429 || (this.status >= 500 && !this.disabled);
  }
}

export const errorText = (error: unknown) =>
  error instanceof Error ? error.message : String(error);

export interface RequestOptions {
  method?: string;
  /** Sent unchanged. */
  body?: BodyInit;
  /** Sent as JSON. */
  json?: unknown;
  /** How to read the response body. The default is JSON; an empty body is null. */
  as?: 'json' | 'text' | 'bytes';
  signal?: AbortSignal;
  /** Replaces the login's token; '' sends none. */
  token?: string;
  /** Does not add the selected datacenter and namespace. */
  local?: boolean;
}

export interface ApiResponse<T> {
  data: T;
  status: number;
  /** X-Consul-Index, or 0. */
  index: number;
  /** Whether ACLs removed results. */
  filtered: boolean;
  /** The Konsul-Warning headers. */
  warnings: string[];
  headers: Headers;
}

/** `apiPath('/v1/browse/nodes', { q, status: ['critical'] })`; see queryString. */
export function apiPath(path: string, query?: Query): string {
  const text = queryString(query);
  return path + (text && path.includes('?') ? `&${text.slice(1)}` : text);
}

const AGENT_LOCAL = /^\/v1\/(agent\/|chaos\/|catalog\/datacenters)|[?&]dc=/;

/** Adds the selected datacenter, unless it is the agent's own or the route has no use for it. */
function withDc(path: string): string {
  const dc = currentDc();
  return dc === agentInfo.get()?.Datacenter || AGENT_LOCAL.test(path)
    ? path
    : apiPath(path, { dc });
}

const CLUSTER_WIDE =
  /^\/v1\/(status|snapshot|alert\/destinations?|chaos|cluster|connect\/ca|mesh\/peers|peerings?|operator|coordinate|namespaces?|segments?|usage\/settings|remediation\/(stop|resume)|catalog\/datacenters|acl\/(token\/self|logout)|agent\/(ui|members|metrics|maintenance))\b|[?&]ns=/;

/** Adds the selected namespace, unless the path names one or the route has no use for it. */
export const withNs = (path: string) =>
  CLUSTER_WIDE.test(path) ? path : apiPath(path, { ns: nsParam() });

export const withScope = (path: string) => withNs(withDc(path));

const RETRY_MAX_S = 3600;

/** Rejects with ApiError unless the status is 2xx, or with the signal's reason when aborted. */
export async function request<T>(
  path: string,
  options: RequestOptions = {},
): Promise<ApiResponse<T>> {
  const { method = 'GET', json, signal, as = 'json' } = options;
  const secret = options.token ?? token.get();
  let response: Response;
  let bytes: ArrayBuffer;
  try {
    response = await fetch(options.local ? path : withScope(path), {
      method,
      headers: secret ? { 'X-Consul-Token': secret } : {},
      body: json === undefined ? options.body : JSON.stringify(json),
      cache: 'no-store',
      signal,
    });
    bytes = await response.arrayBuffer();
  } catch (error) {
    throw signal?.aborted ? error : new ApiError(0, 'Cannot reach the Konsul agent.');
  }
  const { status, headers } = response;
  const index = Number(headers.get('X-Consul-Index')) || 0;
  const text = () => new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
  if (!response.ok) {
    const retryMs = Math.min(Number(headers.get('Retry-After')) || 0, RETRY_MAX_S) * 1000;
    throw new ApiError(status, text().trim(), index, retryMs);
  }
  let data: unknown;
  try {
    if (as === 'json') data = parseJson(text() || 'null');
    else data = as === 'text' ? text() : new Uint8Array(bytes);
  } catch {
    throw new ApiError(502, 'The response is not JSON. Check any proxy in front of the agent.');
  }
  const filtered = headers.get('X-Consul-Results-Filtered-By-ACLs') === 'true';
  // The browser joins them with commas. Each ends with a period.
  const warnings = headers.get('Konsul-Warning')?.split(/(?<=\.), /) ?? [];
  return { data: data as T, status, index, filtered, warnings, headers };
}

const call =
  (method: string) =>
  async <T = unknown>(path: string, options?: RequestOptions) =>
    (await request<T>(path, { ...options, method })).data;

/** Shorthands for `request` that return only the body. */
export const api = {
  get: call('GET'),
  /** Like `get`, but null after a 404 response. */
  find: <T>(path: string, options?: RequestOptions) =>
    call('GET')<T>(path, options).catch((error: unknown) => {
      if (error instanceof ApiError && error.status === 404) return null;
      throw error;
    }),
  put: call('PUT'),
  post: call('POST'),
  delete: call('DELETE'),
};
