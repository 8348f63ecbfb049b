import { act } from '@testing-library/preact';

export interface FakeRequest {
  method: string;
  /** The path, as sent, without the query string. */
  path: string;
  query: URLSearchParams;
  token: string | null;
  body: string;
  init: RequestInit;
}

type Json = object | string | number | boolean | null;
type Handler = Json | ((request: FakeRequest) => unknown);

const routes = new Map<string, Handler>();

/** Every request of the current test, oldest first. */
export const requests: FakeRequest[] = [];

export const requestsTo = (path: string, method = 'GET') =>
  requests.filter((request) => request.path === path && request.method === method);

/**
 * Adds or replaces routes. A key is `/v1/path` or `PUT /v1/path`, and may end in `*`. A value is
 * JSON, a `reply`, or a function of the request that returns either. Other routes respond 502.
 */
export function mockApi(handlers: Record<string, Handler>): void {
  for (const [key, handler] of Object.entries(handlers)) {
    routes.set(key.startsWith('/') ? `GET ${key}` : key, handler);
  }
}

class Reply {
  constructor(
    readonly status: number,
    readonly text: string,
    readonly headers: Record<string, string> = {},
  ) {}
}

/** A response with a status and headers. A string body is sent as text. */
export const reply = (status: number, body: Json = '', headers?: Record<string, string>) =>
  new Reply(status, typeof body === 'string' ? body : JSON.stringify(body), headers);

/** The body of a paged response. */
export const page = <T>(Items: T[], Next = '') => ({ Items, Next });

export async function fakeFetch(input: string, init: RequestInit = {}): Promise<Response> {
  const { pathname: path, searchParams: query } = new URL(input, location.href);
  const { method = 'GET', body } = init;
  const token = new Headers(init.headers).get('X-Consul-Token');
  const text = typeof body === 'string' ? body : await new Response(body).text();
  const request = { method, path, query, token, body: text, init };
  requests.push(request);

  const name = `${method} ${path}`;
  const matches = (key: string) => key.endsWith('*') && name.startsWith(key.slice(0, -1));
  const key = routes.has(name) ? name : [...routes.keys()].filter(matches).at(-1);
  const handler = key ? routes.get(key) : reply(502, `No mock for ${name}`);
  const result: unknown = typeof handler === 'function' ? await handler(request) : handler;
  if (result instanceof Response) return result;
  const sent = result instanceof Reply ? result : new Reply(200, JSON.stringify(result));
  const headers = { 'X-Consul-Index': '1', ...sent.headers };
  return new Response(sent.text, { status: sent.status, headers });
}

/**
 * Grants only these permissions, such as `operator:read`, `key:write app/a`, or `key:write app/*`
 * for a prefix. Without this, the request fails and the UI shows everything.
 */
export function grant(...granted: string[]): void {
  const allows = (asked: string) =>
    granted.some((each) =>
      each.endsWith('*') ? asked.startsWith(each.slice(0, -1)) : asked.trim() === each,
    );
  mockApi({
    'POST /v1/internal/acl/authorize': ({ body }) =>
      (JSON.parse(body) as Record<string, string>[]).map(({ Resource, Access, Segment }) => ({
        Allow:
          Access === 'write-any'
            ? granted.some((each) => each.startsWith(`${Resource}:write`))
            : allows(`${Resource}:${Access!.replace('-prefix', '')} ${Segment}`),
      })),
  });
}

interface ClientMessage {
  Op: string;
  ID: string;
  Path?: string;
  Index?: number;
  Token?: string;
}

export class FakeSocket {
  static all: FakeSocket[] = [];
  /** Whether new sockets open. */
  static accept = true;

  readonly subscriptions = new Map<string, ClientMessage>();
  onopen?: () => void;
  onclose?: () => void;
  onmessage?: (event: { data: string }) => void;

  constructor(readonly url: string) {
    FakeSocket.all.push(this);
    queueMicrotask(() => (FakeSocket.accept ? this.onopen?.() : this.onclose?.()));
  }

  send(text: string) {
    const message = JSON.parse(text) as ClientMessage;
    if (message.Op === 'subscribe') this.subscriptions.set(message.ID, message);
    else this.subscriptions.delete(message.ID);
  }

  close() {
    this.subscriptions.clear();
    this.onclose?.();
  }

  /** Delivers a frame from the agent. */
  emit(frame: object) {
    void act(() => this.onmessage?.({ data: JSON.stringify(frame) }));
  }
}

export const socket = () => FakeSocket.all.at(-1)!;

export const subscriptions = (prefix = '') =>
  [...(socket()?.subscriptions.values() ?? [])].filter(({ Path }) => Path?.startsWith(prefix));

/** Sends a live result to the subscriptions whose path starts with `prefix`. One must exist. */
export function pushLive(prefix: string, Data: unknown, Status = 200): void {
  const targets = subscriptions(prefix);
  if (targets.length === 0) throw new Error(`No subscription to ${prefix}`);
  for (const target of targets) {
    target.Index = (target.Index ?? 0) + 1;
    socket().emit({ ID: target.ID, Event: 'result', Index: target.Index, Status, Data });
  }
}

export function resetFakes(): void {
  routes.clear();
  requests.length = 0;
  FakeSocket.all = [];
  FakeSocket.accept = true;
}
