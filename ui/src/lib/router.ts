// The UI has its own router because common routers decode the path before they split it, which
// corrupts names that contain `%` or `/`.
import { useLayoutEffect } from 'preact/hooks';
import { agentInfo, DEFAULT_NS, homeNs } from './session';
import { Store, useStore } from './store';

type Scalar = string | number | boolean | null | undefined;
export type Query = Record<string, Scalar | readonly Scalar[]>;

export interface Route {
  /** '' if the URL names no datacenter. */
  dc: string;
  /** The segment after the datacenter, such as `services`. */
  section: string;
  /** The decoded segments after the section. */
  params: string[];
  trailingSlash: boolean;
  query: URLSearchParams;
}

/** Omits undefined, null, false and ''. True becomes a bare flag; arrays repeat the parameter. */
export function queryString(query: Query = {}): string {
  const parts = Object.entries(query).flatMap(([name, values]) =>
    [values]
      .flat()
      .filter((value) => value != null && value !== false && value !== '')
      .map((value) => name + (value === true ? '' : `=${encodeURIComponent(String(value))}`)),
  );
  return parts.length ? `?${parts.join('&')}` : '';
}

// Browsers remove `.` and `..` segments even when percent-encoded, and proxies merge empty ones.
// These names get a leading `~`, as do names that would look like the result.
// The agent rejects unprintable characters in a path, so those names get `~:` and are encoded twice.
function encodeSegment(name: string): string {
  if (/^~*\.{0,2}$/.test(name)) return `~${name}`;
  const encoded = encodeURIComponent(name);
  return /^~:|(?! )[\p{C}\p{Z}]/u.test(name) ? `~:${encodeURIComponent(encoded)}` : encoded;
}

function decodeSegment(segment: string): string {
  try {
    const name = decodeURIComponent(segment);
    if (name.startsWith('~:')) return decodeURIComponent(name.slice(2));
    return /^~+\.{0,2}$/.test(name) ? name.slice(1) : name;
  } catch {
    return segment; // A typed URL with a stray `%`.
  }
}

/** The content path, with a trailing slash. */
export const basePath = () => document.querySelector('base')?.getAttribute('href') ?? '/ui/';

function parse(): Route {
  const path = location.pathname.slice(basePath().length);
  const segments = path.split('/').filter(Boolean).map(decodeSegment);
  if (segments.length === 1 && segments[0] === 'api') segments.unshift('');
  const [dc = '', section = '', ...params] = segments;
  const query = new URLSearchParams(location.search);
  return { dc, section, params, trailingSlash: path.endsWith('/'), query };
}

export const route = new Store(parse());
export const useRoute = () => useStore(route);

/** The datacenter in the URL, or else the agent's. */
export const currentDc = () => route.get().dc || (agentInfo.get()?.Datacenter ?? '');

export function useDc(): string {
  useRoute();
  return currentDc();
}

const nsOf = (query: URLSearchParams) => query.get('ns')?.toLowerCase() || homeNs.get();

/** The namespace in the URL, or else the token's. */
export const currentNs = () => nsOf(route.get().query);

export function useNs(): string {
  useRoute();
  useStore(homeNs);
  return currentNs();
}

/** The `ns` parameter of a link or request; omitted if it and the token's are both the default. */
export const nsParam = (ns = currentNs()) =>
  ns === DEFAULT_NS && homeNs.get() === DEFAULT_NS ? undefined : ns;

/** The URL of a page: `href(['services', name], { tab: 'checks' })`. Pass names unencoded. */
export function href(
  segments: readonly string[],
  query?: Query,
  { dc = currentDc(), ns = currentNs(), trailingSlash = false } = {},
): string {
  const path = (segments[0] === 'api' ? segments : [dc, ...segments]).map(encodeSegment).join('/');
  return (
    basePath() + path + (trailingSlash ? '/' : '') + queryString({ ...query, ns: nsParam(ns) })
  );
}

/** The URL of a key, or of a folder if `key` is empty or ends in a slash. */
export function kvHref(key: string, query?: Query, ns = currentNs()): string {
  const parts = key.split('/');
  return parts.at(-1) === ''
    ? href(['kv', ...parts.slice(0, -1)], query, { ns, trailingSlash: true })
    : href(['kv', ...parts, 'edit'], query, { ns });
}

const guards = new Set<string>();
let shownUrl = location.href;

function mayLeave(url: string): boolean {
  const [message] = guards;
  const [from, to] = [new URL(shownUrl), new URL(url, location.href)];
  const samePage =
    from.pathname === to.pathname && nsOf(from.searchParams) === nsOf(to.searchParams);
  return message === undefined || samePage || confirm(message);
}

/** Updates the route from the address bar. */
export function syncRoute(): void {
  shownUrl = location.href;
  route.set(parse());
}

/** `force` bypasses useLeaveGuard, for example after a successful save. */
export function navigate(url: string, { replace = false, force = false } = {}): void {
  if (!force && !mayLeave(url)) return;
  const same = new URL(url, location.href).href === location.href;
  history[replace || same ? 'replaceState' : 'pushState'](null, '', url);
  syncRoute();
}

addEventListener('popstate', () => {
  if (mayLeave(location.href)) syncRoute();
  else history.pushState(null, '', shownUrl);
});

// Plain anchors, in HTML or SVG, navigate without a page load.
addEventListener('click', (event) => {
  if (event.defaultPrevented || event.button !== 0) return;
  if (event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
  const link = event.target instanceof Element ? event.target.closest('a') : null;
  const url = link?.getAttribute('href');
  if (!link || !url || link.hasAttribute('target') || link.hasAttribute('download')) return;
  const { origin, pathname } = new URL(url, location.href);
  if (origin !== location.origin || !pathname.startsWith(basePath())) return;
  event.preventDefault();
  navigate(url);
});

/** Asks for confirmation before the user leaves the page while `dirty` is set. */
export function useLeaveGuard(dirty: boolean, message = 'Discard your unsaved changes?'): void {
  useLayoutEffect(() => {
    if (!dirty) return;
    const warn = (event: Event) => event.preventDefault();
    guards.add(message);
    addEventListener('beforeunload', warn);
    return () => {
      guards.delete(message);
      removeEventListener('beforeunload', warn);
    };
  }, [dirty, message]);
}

/** The current URL with some query parameters replaced. Empty values remove a parameter. */
export function withQuery(changes: Query): string {
  const query = new URLSearchParams(location.search);
  for (const name of Object.keys(changes)) query.delete(name);
  new URLSearchParams(queryString(changes)).forEach((value, name) => query.append(name, value));
  const text = query.toString();
  return location.pathname + (text && `?${text}`);
}

export const setQuery = (changes: Query) => navigate(withQuery(changes), { replace: true });

/** State that lives in the query string. The default value is left out of the URL. */
export function useQueryParam(name: string, fallback = ''): [string, (value: string) => void] {
  const value = useRoute().query.get(name) ?? fallback;
  return [value, (next) => setQuery({ [name]: next === fallback ? undefined : next })];
}

/** Like useQueryParam, for a repeated parameter. */
export function useQueryList(name: string): [string[], (values: string[]) => void] {
  return [useRoute().query.getAll(name), (values) => setQuery({ [name]: values })];
}

export function useTitle(title: string): void {
  const { dc } = useRoute();
  const ns = nsParam(useNs());
  useLayoutEffect(() => {
    document.title = [title, ns, dc, 'Konsul'].filter(Boolean).join(' · ');
  }, [title, ns, dc]);
}
