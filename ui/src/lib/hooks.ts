import { useCallback, useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { apiPath, errorText, withScope } from './api';
import { EMPTY, follow, type Snapshot } from './follow';
import { useDc, useNs } from './router';
import { useToken } from './session';

export interface Resource<T> extends Snapshot<T> {
  /** Loads again now. The data stays in place meanwhile. */
  refresh: () => void;
}

export interface ResourceOptions {
  /** Does not add the selected datacenter and namespace. */
  local?: boolean;
  /** Keeps the previous path's data while `loading`, but only within a token, datacenter and namespace. */
  keepPrevious?: boolean;
  /** Joins the `Items` of every page. Not for `useLive`. */
  allPages?: boolean;
}

function useResource<T>(
  path: string | null,
  mode: 'live' | number,
  { local, keepPrevious, allPages }: ResourceOptions = {},
): Resource<T> {
  const token = useToken();
  const dc = useDc();
  const ns = useNs();
  const url = path === null || local ? path : withScope(path);
  const scope = local ? token : JSON.stringify([dc, /[?&]ns=/.test(url ?? '') && ns, token]);
  const [last, setLast] = useState<{ scope: string; url: string; snapshot: Snapshot<T> }>();
  const follower = useRef<{ refresh: () => void }>(undefined);

  useLayoutEffect(() => {
    if (url === null) return;
    const current = follow<T>(
      url,
      token,
      mode,
      (snapshot) => setLast({ scope, url, snapshot }),
      allPages,
    );
    follower.current = current;
    return () => {
      follower.current = undefined;
      current.stop();
    };
  }, [url, token, scope, mode, allPages]);

  const refresh = useCallback(() => follower.current?.refresh(), []);
  if (url === null) return { ...EMPTY, loading: false, refresh };
  if (last?.scope !== scope) return { ...EMPTY, refresh };
  if (last.url === url) return { ...last.snapshot, refresh };
  return { ...EMPTY, data: keepPrevious ? last.snapshot.data : undefined, refresh };
}

/** Loads a route that supports blocking queries and follows its changes. Null loads nothing. */
export const useLive = <T>(path: string | null, options?: ResourceOptions) =>
  useResource<T>(path, 'live', options);

/** Loads a route again `ms` after each response. */
export const usePolled = <T>(path: string | null, ms: number, options?: ResourceOptions) =>
  useResource<T>(path, ms, options);

/** Loads a route once, retrying after transient failures. */
export const useFetch = <T>(path: string | null, options?: ResourceOptions) =>
  useResource<T>(path, 0, options);

export interface Page<T> {
  Items: T[];
  Next: string;
}

export interface Paged<T> extends Resource<T[]> {
  /** Starts at 1. */
  page: number;
  /** Undefined if there is no such page. */
  previous: (() => void) | undefined;
  next: (() => void) | undefined;
}

export interface PagedOptions extends ResourceOptions {
  limit?: number;
  /** 'live' (default), a polling interval in ms, or 0 to load each page once. */
  mode?: 'live' | number;
}

/** Follows one page of a cursor-paged route. A new path returns to the first page. */
export function usePaged<T>(path: string | null, options: PagedOptions = {}): Paged<T> {
  const { limit = 50, mode = 'live', keepPrevious = true, local } = options;
  const key = JSON.stringify([path, limit, useDc(), useNs(), useToken()]);
  const [position, setPosition] = useState({ key, cursors: [''] });
  if (position.key !== key) setPosition({ key, cursors: [''] });
  const cursors = position.key === key ? position.cursors : [''];
  const url = path === null ? null : apiPath(path, { limit, cursor: cursors.at(-1) });
  const resource = useResource<Page<T>>(url, mode, { local, keepPrevious });
  const { data } = resource;

  // The agent returns an empty page with a cursor when it reaches its work limit.
  const scanning = data?.Items.length === 0 && data.Next !== '';
  const skipTo = scanning && !resource.loading ? data.Next : '';
  useLayoutEffect(() => {
    if (skipTo) setPosition((old) => ({ ...old, cursors: [...old.cursors.slice(0, -1), skipTo] }));
  }, [skipTo]);

  const loading = resource.loading || scanning;
  const go = (to: string[]) => () => setPosition({ key, cursors: to });
  const advance = () => loading || go([...cursors, data!.Next])();
  return {
    ...resource,
    data: scanning ? undefined : data?.Items,
    loading,
    page: cursors.length,
    previous: cursors.length > 1 ? go(cursors.slice(0, -1)) : undefined,
    next: data?.Next ? advance : undefined,
  };
}

/** Returns `value` once it has been unchanged for `ms`. */
export function useDebounced<T>(value: T, ms = 200): T {
  const [settled, setSettled] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(() => value), ms);
    return () => clearTimeout(timer);
  }, [value, ms]);
  return settled;
}

/** Tracks a write. `run` resolves to whether it succeeded, and ignores calls while it is busy. */
export function useAction<Args extends unknown[]>(action: (...args: Args) => unknown) {
  const [state, setState] = useState<{ busy: boolean; error?: string }>({ busy: false });
  const running = useRef(false);
  async function run(...args: Args): Promise<boolean> {
    if (running.current) return false;
    running.current = true;
    setState({ busy: true });
    try {
      await action(...args);
      setState({ busy: false });
      return true;
    } catch (error) {
      setState({ busy: false, error: errorText(error) });
      return false;
    } finally {
      running.current = false;
    }
  }
  return { ...state, run, reset: () => setState({ busy: running.current }) };
}
