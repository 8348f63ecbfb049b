import { renderHook } from '@testing-library/preact';
import { beforeEach, expect, it, vi } from 'vitest';
import {
  act,
  FakeSocket,
  mockApi,
  page,
  pushLive,
  reply,
  requests,
  socket,
  subscriptions,
} from '../test';
import { FALLBACK_POLL_MS, leaderless } from './follow';
import { useFetch, useLive, usePaged, usePolled } from './hooks';
import { navigate } from './router';
import { setToken } from './session';
import { SILENCE_TIMEOUT_MS } from './socket';

const advance = (ms = 0) => act(async () => void (await vi.advanceTimersByTimeAsync(ms)));

async function mount<T>(hook: (path: string) => T) {
  const view = renderHook(hook, { initialProps: '/v1/x' });
  await advance();
  return view;
}

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  mockApi({ '/v1/x': reply(200, [1], { 'X-Consul-Index': '5' }) });
});

it('loads over HTTP, then follows over the WebSocket until it is unmounted', async () => {
  setToken('secret');
  const { result, unmount } = await mount(useLive);
  expect(result.current).toMatchObject({ data: [1], loading: false });
  expect(subscriptions()).toMatchObject([{ Path: '/v1/x', Index: 5, Token: 'secret' }]);
  expect(socket().url).not.toContain('secret');
  pushLive('/v1/x', null, 404);
  expect(result.current).toMatchObject({ data: undefined, error: { status: 404 } });
  pushLive('/v1/x', [2]);
  await advance(10_000);
  expect(result.current).toMatchObject({ data: [2], error: undefined });
  expect(requests).toHaveLength(1);
  unmount();
  expect(subscriptions()).toEqual([]);
});

it('polls and backs off while there is no WebSocket', async () => {
  FakeSocket.accept = false;
  const { result } = await mount(useLive);
  mockApi({ '/v1/x': [2] });
  await advance(FALLBACK_POLL_MS);
  expect(result.current.data).toEqual([2]);
  await advance(30_000);
  expect(FakeSocket.all.length).toBeLessThan(10);
  FakeSocket.accept = true;
  await advance(15_000);
  expect(subscriptions()).toHaveLength(1);
});

it('keeps stale data during an outage and resumes at the restarted agent’s index', async () => {
  const { result } = await mount(useLive);
  mockApi({ '/v1/x': () => Promise.reject(new TypeError()) });
  socket().close();
  await advance();
  expect(result.current).toMatchObject({ data: [1], stale: true, error: { status: 0 } });
  mockApi({ '/v1/x': [3] });
  await advance(500);
  expect(result.current).toMatchObject({ data: [3], stale: false });
  expect(subscriptions()).toMatchObject([{ Index: 1 }]);
});

it('reconnects when heartbeats stop', async () => {
  await mount(useLive);
  await advance(SILENCE_TIMEOUT_MS - 1);
  socket().emit({ Event: 'heartbeat' });
  await advance(SILENCE_TIMEOUT_MS - 1);
  expect(FakeSocket.all).toHaveLength(1);
  await advance(501);
  expect(FakeSocket.all).toHaveLength(2);
  expect(subscriptions()).toHaveLength(1);
});

it('reads stale data without a leader, and recovers', async () => {
  mockApi({ '/v1/x': ({ query }) => (query.has('stale') ? [1] : reply(500, 'No cluster leader')) });
  const { result } = await mount(useLive);
  expect(result.current).toMatchObject({ data: [1], stale: true });
  mockApi({ '/v1/x': [2] });
  await advance(FALLBACK_POLL_MS);
  expect(result.current).toMatchObject({ data: [2], stale: false });
});

it('stops waiting for a leader once it is known that there is none', async () => {
  mockApi({ '/v1/x': ({ query }) => (query.has('stale') ? [1] : new Promise(() => {})) });
  const { result } = await mount(useLive);
  leaderless.set(true);
  await advance(0);
  expect(result.current).toMatchObject({ data: [1], stale: true });
});

it('drops the data when access is revoked', async () => {
  const { result } = await mount(useLive);
  mockApi({ '/v1/x': reply(403, 'ACL not found') });
  socket().emit({ ID: subscriptions()[0]!.ID, Event: 'error', Status: 403 });
  await advance(1000);
  expect(result.current).toMatchObject({ data: undefined, error: { status: 403 } });
});

it('ignores a response that a newer request has overtaken', async () => {
  mockApi({
    '/v1/x': () => new Promise((done) => setTimeout(done, 100, ['old'])),
    '/v1/y': ['new'],
  });
  const { result, rerender } = await mount(useLive);
  rerender('/v1/y');
  await advance(200);
  expect(result.current.data).toEqual(['new']);
  expect(subscriptions()).toMatchObject([{ Path: '/v1/y' }]);
});

it.each([
  ['token', () => setToken('other')],
  ['datacenter', () => navigate('/ui/dc2/overview')],
])('never shows the data of the previous %s', async (_, change) => {
  const { result } = await mount((path) => useLive(path, { keepPrevious: true }));
  mockApi({ '/v1/x': () => new Promise(() => {}) });
  await act(change);
  expect(result.current).toMatchObject({ data: undefined, loading: true });
});

it('pauses while the tab is hidden', async () => {
  await mount((path) => [useLive(path), usePolled(path, 1000)]);
  const hide = (hidden: boolean) => {
    vi.spyOn(document, 'hidden', 'get').mockReturnValue(hidden);
    document.dispatchEvent(new Event('visibilitychange'));
  };
  hide(true);
  await advance(5000);
  expect([requests.length, subscriptions().length]).toEqual([2, 0]);
  hide(false);
  await advance(1000);
  expect([requests.length, subscriptions().length]).toEqual([5, 1]);
});

it('pages in both directions, skips empty pages and restarts for a new path', async () => {
  const pages: Record<string, object> = { '': page([1], 'a'), a: page([], 'b'), b: page([2]) };
  mockApi({ '/v1/x': ({ query }) => pages[query.get('cursor') ?? ''] });
  const { result, rerender } = await mount(usePaged);
  const go = async (action: () => void) => {
    await act(action);
    await advance();
    await advance();
  };
  await go(result.current.next!);
  expect(result.current).toMatchObject({ data: [2], page: 2, next: undefined });
  await go(result.current.previous!);
  expect(result.current).toMatchObject({ data: [1], page: 1, previous: undefined });
  await go(result.current.next!);
  await go(() => rerender('/v1/x?q=a'));
  await go(() => rerender('/v1/x'));
  expect(result.current).toMatchObject({ data: [1], page: 1 });
});

it.each([
  ['useLive', useLive, 2],
  ['usePolled', (path: string) => usePolled(path, 2000), 2],
  ['useFetch', useFetch, 1],
])('%s clears the data and backs off after a 501 response', async (_, hook, total) => {
  const { result } = await mount((path) => hook(path));
  mockApi({ '/v1/x': reply(501, 'Disabled on n1') });
  requests.length = 0;
  result.current.refresh();
  await advance(14_000);
  expect(result.current).toMatchObject({ data: undefined, stale: false });
  expect(result.current.error?.message).toBe('Disabled on n1');
  expect(requests).toHaveLength(1);
  await advance(2000);
  expect(requests).toHaveLength(total);
});
