// Sends a request and reads its response as it arrives, up to a limit.
import type { Prepared } from './request';

export const KEPT_BYTES_MAX = 32 << 20;
export const SHOWN_BYTES_MAX = 256 << 10;
const UPDATE_MS = 100;

export interface Exchange {
  state: 'waiting' | 'receiving' | 'complete' | 'cancelled' | 'too large' | 'failed';
  response?: Response;
  chunks: Uint8Array<ArrayBuffer>[];
  size: number;
  ms: number;
}

/** Reports progress until the exchange ends. Never rejects. */
export async function send(
  { method, target, headers, body }: Prepared,
  token: string,
  signal: AbortSignal,
  onChange: (exchange: Exchange) => void,
): Promise<void> {
  const start = performance.now();
  const exchange: Exchange = { state: 'waiting', chunks: [], size: 0, ms: 0 };
  let timer: ReturnType<typeof setTimeout> | undefined;
  function report(state = exchange.state) {
    clearTimeout(timer);
    timer = undefined;
    exchange.state = state;
    onChange({ ...exchange, ms: performance.now() - start });
  }
  report();
  try {
    // `same-origin` also stops a redirect from taking the token to another host.
    exchange.response = await fetch(target, {
      method,
      headers: token ? { ...headers, 'X-Consul-Token': token } : headers,
      body,
      signal,
      mode: 'same-origin',
      cache: 'no-store',
    });
    report('receiving');
    const reader = exchange.response.body?.getReader();
    for (let next = await reader?.read(); next?.value; next = await reader!.read()) {
      const chunk = next.value.subarray(0, KEPT_BYTES_MAX - exchange.size);
      exchange.chunks.push(chunk as Uint8Array<ArrayBuffer>);
      exchange.size += chunk.length;
      if (chunk.length < next.value.length) {
        await reader!.cancel();
        return report('too large');
      }
      timer ??= setTimeout(() => report(), UPDATE_MS);
    }
    report('complete');
  } catch {
    report(signal.aborted ? 'cancelled' : 'failed');
  }
}

/** The start of the body, or undefined if it is not UTF-8 text. */
export function textOf({ chunks, state, size }: Exchange): string | undefined {
  const decoder = new TextDecoder('utf-8', { fatal: true });
  let text = '';
  let room = SHOWN_BYTES_MAX;
  try {
    for (const chunk of chunks) {
      if (room <= 0) break;
      text += decoder.decode(chunk.subarray(0, room), { stream: true });
      room -= chunk.length;
    }
    if (state === 'complete' && size <= SHOWN_BYTES_MAX) text += decoder.decode();
  } catch {
    return undefined;
  }
  return text.includes('\0') ? undefined : text;
}

const INDENT_MAX = 32;

/** Indents JSON without parsing it, so 64-bit integers stay exact and a partial body works. */
export function indent(json: string): string {
  let depth = 0;
  const line = () => `\n${'  '.repeat(Math.max(0, Math.min(depth, INDENT_MAX)))}`;
  return json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"?|\{\}|\[\]|[{}[\],:]|\s+/g, (token) => {
    if (token === '{' || token === '[') return (depth++, token + line());
    if (token === '}' || token === ']') return (depth--, line() + token);
    if (token === ',') return token + line();
    return token === ':' ? ': ' : token.trim() && token;
  });
}
