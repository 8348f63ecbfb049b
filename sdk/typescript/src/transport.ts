import { withTimeout } from './signals.js';

/** One HTTP exchange with one agent. */
export interface Attempt {
  /** The agent's base URL, without a trailing slash. */
  address: string;
  target: string;
  method: string;
  headers: Record<string, string>;
  body: Uint8Array | undefined;
  /** Whether the request may be repeated even if it has reached the agent. */
  repeatable: boolean;
  connectTimeout: number;
  signal: AbortSignal;
  /** Must be called before any part of the request can reach the agent. */
  onSend(): void;
}

export interface RawResponse {
  status: number;
  headers: Headers;
  body: Uint8Array;
}

/** Sends requests, and neither retries them nor follows redirects. */
export interface Transport {
  send(attempt: Attempt): Promise<RawResponse>;
  close(): void;
}

async function exchange(url: string, init: RequestInit): Promise<RawResponse> {
  const response = await fetch(url, { ...init, redirect: 'manual', cache: 'no-store' });
  const { status, headers } = response;
  return { status, headers, body: new Uint8Array(await response.arrayBuffer()) };
}

// fetch reports a refused connection like a lost response. A read before each write finds an
// unreachable agent while the write is still unsent, and so can safely go to another one.
async function probe({ address, headers, signal, connectTimeout }: Attempt): Promise<void> {
  const { status } = await withTimeout(connectTimeout, signal, (signal) =>
    exchange(`${address}/v1/agent/version`, { headers, signal }),
  );
  if (status >= 500) throw new Error(`${address} is unavailable: HTTP ${status}`);
}

export const fetchTransport: Transport = {
  async send(attempt) {
    const { address, target, method, headers, body, signal } = attempt;
    if (!attempt.repeatable) await probe(attempt);
    attempt.onSend();
    return exchange(address + target, { method, headers, body: body?.slice(), signal });
  },
  close() {},
};
