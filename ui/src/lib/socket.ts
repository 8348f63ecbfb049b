import { parseJson } from './json';
import { Store } from './store';

export interface Frame {
  ID?: string;
  Event: string;
  Index?: number;
  Status?: number;
  Data?: unknown;
  Error?: string;
}

/** The agent sends a heartbeat after at most 10 s of silence. */
export const SILENCE_TIMEOUT_MS = 25_000;
const MIN_BACKOFF_MS = 500;
const MAX_BACKOFF_MS = 15_000;

/** Subscriptions end when this becomes false; their owners resume them when it is true again. */
export const socketOpen = new Store(false);

const handlers = new Map<string, (frame: Frame) => void>();
let socket: WebSocket | undefined;
let timer: ReturnType<typeof setTimeout> | undefined;
let started = false;
let failures = 0;
let lastId = 0;

function schedule(action: () => void, ms: number) {
  clearTimeout(timer);
  timer = setTimeout(action, ms);
}

function close() {
  if (socket) {
    socket.onopen = socket.onmessage = socket.onclose = null;
    socket.close();
  }
  socket = undefined;
  handlers.clear();
  socketOpen.set(false);
}

function reconnect() {
  close();
  const backoff = Math.min(MAX_BACKOFF_MS, MIN_BACKOFF_MS * 2 ** failures++);
  schedule(connect, backoff * (0.5 + Math.random() / 2));
}

function receive({ data }: MessageEvent<string>) {
  let frame: Frame;
  try {
    frame = parseJson(data) as Frame;
  } catch {
    return reconnect();
  }
  failures = 0;
  schedule(reconnect, SILENCE_TIMEOUT_MS);
  if (frame.ID === undefined) return;
  const handler = handlers.get(frame.ID);
  if (frame.Event === 'error') handlers.delete(frame.ID);
  handler?.(frame);
}

function connect() {
  try {
    socket = new WebSocket(`${location.origin.replace(/^http/, 'ws')}/v1/ws`);
  } catch {
    return reconnect();
  }
  socket.onopen = () => socketOpen.set(true);
  socket.onmessage = receive;
  socket.onclose = reconnect;
  schedule(reconnect, SILENCE_TIMEOUT_MS);
}

/** Opens the shared WebSocket and keeps it open. Further calls do nothing. */
export function startSocket(): void {
  if (started) return;
  started = true;
  connect();
}

export function stopSocket(): void {
  started = false;
  failures = 0;
  clearTimeout(timer);
  close();
}

/** Requires socketOpen. Returns a function that ends the subscription. */
export function subscribe(
  fields: { Topic: string } & Record<string, unknown>,
  handler: (frame: Frame) => void,
): () => void {
  const ID = String(++lastId);
  handlers.set(ID, handler);
  socket?.send(JSON.stringify({ Op: 'subscribe', ID, ...fields }));
  return () => {
    if (handlers.delete(ID)) socket?.send(JSON.stringify({ Op: 'unsubscribe', ID }));
  };
}
