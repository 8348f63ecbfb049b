import { ApiError, apiPath, request } from './api';
import { currentDc } from './router';
import { agentInfo } from './session';
import { socketOpen, startSocket, subscribe, type Frame } from './socket';
import { Store } from './store';

export interface Snapshot<T> {
  /** Undefined before the first response and after a 4xx or 501 response. */
  data: T | undefined;
  error: ApiError | undefined;
  /** True until the first response or failure. */
  loading: boolean;
  /** The data may be out of date: the last request failed, or no leader confirmed it. */
  stale: boolean;
  /** ACLs removed results from the last HTTP response. */
  filtered: boolean;
  /** Those of the last HTTP response. */
  warnings?: string[];
  index: number;
}

export const EMPTY: Snapshot<never> = {
  data: undefined,
  error: undefined,
  loading: true,
  stale: false,
  filtered: false,
  index: 0,
};

export const FALLBACK_POLL_MS = 3000;
const DENIED_POLL_MS = 15_000;
const REQUEST_TIMEOUT_MS = 20_000;

/** Set while the selected datacenter has no leader, so that reads do not wait for an election. */
export const leaderless = new Store(false);

const NEEDS_NO_LEADER = /^\/v1\/((agent|chaos|status)\/|(catalog|coordinate)\/datacenters)/;

const targetsSelectedDc = (path: string) =>
  (new URLSearchParams(path.split('?')[1]).get('dc') ?? agentInfo.get()?.Datacenter) ===
  currentDc();

/**
 * Keeps the result of one GET request current until `stop` is called. At most one request or
 * subscription is active at a time, so results cannot arrive out of order.
 * `mode` is 'live' for the WebSocket, or a polling interval in ms; 0 loads once.
 */
export function follow<T>(
  path: string,
  token: string,
  mode: 'live' | number,
  onChange: (snapshot: Snapshot<T>) => void,
  allPages = false,
): { refresh: () => void; stop: () => void } {
  let state: Snapshot<T> = EMPTY;
  let cancel = () => {};
  let inFlight = false;
  let retryAt = 0;

  function emit(changes: Partial<Snapshot<T>>) {
    state = { ...state, loading: false, error: undefined, stale: false, ...changes };
    onChange(state);
  }

  function fail(error: ApiError) {
    retryAt = Date.now() + error.retryMs;
    if (error.transient) emit({ error, stale: state.data !== undefined });
    else emit({ error, data: undefined, index: error.index, filtered: false });
  }

  function loadAfter(ms: number) {
    const wait = Math.max(ms, retryAt - Date.now());
    const timer = setTimeout(() => document.hidden || void load(), wait);
    cancel = () => clearTimeout(timer);
  }

  /** Loads now, or once Retry-After has passed. */
  function reload() {
    if (Date.now() >= retryAt) return void load();
    cancel();
    loadAfter(0);
  }

  function receive({ Event, Status, Index = 0, Data }: Frame) {
    // HTTP decides what an error means: it may concern only the subscription, such as a limit.
    if (Event === 'error') loadAfter(FALLBACK_POLL_MS / 3);
    else if (Event !== 'result') return;
    else if (Status === 404) fail(new ApiError(404, 'Not found', Index));
    else emit({ data: Data as T, index: Index });
  }

  const canSubscribe = () =>
    socketOpen.get() && !state.stale && (!state.error || state.error.status === 404);

  function awaitChange() {
    cancel();
    if (document.hidden) return;
    if (mode !== 0 && state.error?.disabled) {
      loadAfter(Math.max(DENIED_POLL_MS, mode === 'live' ? 0 : mode));
    } else if (mode !== 'live') {
      if (mode > 0) loadAfter(mode);
      else if (state.error?.transient) loadAfter(FALLBACK_POLL_MS);
      else if (state.error?.suspended) loadAfter(DENIED_POLL_MS);
    } else if (canSubscribe() && state.index > 0) {
      const fields = { Topic: 'query', Path: path, Index: state.index, Token: token || undefined };
      cancel = subscribe(fields, receive);
    } else {
      loadAfter(state.error?.forbidden ? DENIED_POLL_MS : FALLBACK_POLL_MS);
    }
  }

  async function read(signal: AbortSignal) {
    const get = async (stale: boolean) => {
      const options = { signal, token, local: true };
      const response = await request<T>(apiPath(path, { stale }), options);
      const { data, index, filtered, warnings } = response;
      const result = { data, index, filtered, warnings, stale };
      const all = data as { Items: unknown[]; Next: string };
      while (allPages && all.Next) {
        const page = await request<typeof all>(apiPath(path, { stale, cursor: all.Next }), options);
        all.Items.push(...page.data.Items);
        all.Next = page.data.Next;
        result.filtered ||= page.filtered;
      }
      return result;
    };
    if (NEEDS_NO_LEADER.test(path) || /[?&](consistent|stale)\b/.test(path)) return get(false);
    if (leaderless.get() && targetsSelectedDc(path)) return get(true);
    return get(false).catch((error: unknown) => {
      if (error instanceof ApiError && error.noLeader) return get(true);
      throw error;
    });
  }

  async function load() {
    cancel();
    const controller = new AbortController();
    const timeout = setTimeout(() => controller.abort(), REQUEST_TIMEOUT_MS);
    let cancelled = false;
    inFlight = true;
    retryAt = 0;
    cancel = () => {
      cancelled = true;
      inFlight = false;
      clearTimeout(timeout);
      controller.abort();
    };
    const result = await read(controller.signal).catch((error: unknown) =>
      error instanceof ApiError ? error : new ApiError(0, 'The request timed out.'),
    );
    if (cancelled) return;
    if (result instanceof ApiError) fail(result);
    else emit(result);
    awaitChange();
  }

  function onVisibility() {
    if (mode === 0 && !state.error) return;
    if (!document.hidden) reload();
    else if (!inFlight) cancel();
  }

  function onConnection() {
    if (inFlight || document.hidden) return;
    if (canSubscribe() && !leaderless.get()) awaitChange();
    else reload();
  }

  function onLeader() {
    // A pending request would wait for an election, and occupy one of the browser's connections.
    if (inFlight && leaderless.get()) void load();
    else if (mode === 'live') onConnection();
  }

  document.addEventListener('visibilitychange', onVisibility);
  const listeners = [leaderless.subscribe(onLeader)];
  if (mode === 'live') listeners.push(socketOpen.subscribe(onConnection));
  void load();
  if (mode === 'live') startSocket();

  return {
    refresh: () => void load(),
    stop() {
      cancel();
      document.removeEventListener('visibilitychange', onVisibility);
      listeners.forEach((remove) => remove());
    },
  };
}
