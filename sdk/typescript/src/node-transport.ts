// The fetch of Node.js has no TLS options, and does not report whether it has sent a request.
import http from 'node:http';
import https from 'node:https';
import type { TLSSocket } from 'node:tls';
import { certificateErrors, KonsulError } from './errors.js';
import { abortable } from './signals.js';
import type { Attempt, RawResponse, Transport } from './transport.js';

const MAX_RESPONSE_BYTES = 256 << 20;

export class NodeTransport implements Transport {
  readonly #plain: http.Agent;
  readonly #secure: https.Agent;

  constructor(tls: https.AgentOptions) {
    // Idle connections close before the agent's idle timeout, which could race with a write.
    const pool = { keepAlive: true, timeout: 30_000 };
    this.#plain = new http.Agent(pool);
    this.#secure = new https.Agent({ ...pool, ...tls });
  }

  async send(attempt: Attempt): Promise<RawResponse> {
    const { address, target, method, headers, body, signal, connectTimeout } = attempt;
    const secure = address.startsWith('https:');
    const request = (secure ? https : http).request(address + target, {
      method,
      headers: body ? { ...headers, 'Content-Length': body.length } : headers,
      agent: secure ? this.#secure : this.#plain,
    });
    const timer = setTimeout(
      () => request.destroy(new Error(`timeout connecting to ${address}`)),
      connectTimeout,
    );
    let sent = false;
    const write = () => {
      sent = true;
      clearTimeout(timer);
      attempt.onSend();
      request.end(body);
    };
    request.once('socket', (socket) => {
      if (request.reusedSocket) write();
      else socket.once(secure ? 'secureConnect' : 'connect', write);
    });
    const response = new Promise<http.IncomingMessage>((resolve, reject) => {
      request.on('response', resolve).on('error', reject);
    });
    try {
      return await abortable(response.then(read), signal);
    } catch (error) {
      const socket = request.socket as TLSSocket | null;
      // With verification off, `authorizationError` is set on usable connections too.
      if (!sent && socket?.authorizationError) certificateErrors.add(error as Error);
      request.destroy();
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  close(): void {
    this.#plain.destroy();
    this.#secure.destroy();
  }
}

async function read(response: http.IncomingMessage): Promise<RawResponse> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > MAX_RESPONSE_BYTES) throw new KonsulError('the response is larger than 256 MiB');
    chunks.push(chunk);
  }
  const headers = new Headers();
  for (const [name, value] of Object.entries(response.headers)) headers.set(name, String(value));
  return { status: response.statusCode ?? 0, headers, body: new Uint8Array(Buffer.concat(chunks)) };
}
