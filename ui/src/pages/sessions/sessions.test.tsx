import { beforeEach, expect, test } from 'vitest';
import Sessions from '.';
import {
  mockApi,
  page,
  pushLive,
  renderAt,
  reply,
  requestsTo,
  screen,
  subscriptions,
  waitFor,
} from '../../test';

const session = {
  ID: 's1',
  Name: '<b>leader</b>',
  Node: 'n1',
  TTL: '15s',
  Behavior: 'release',
  LockDelay: 15e9,
  NodeChecks: ['serfHealth'],
  ServiceChecks: [{ ID: 'web' }],
  Locks: 2,
};

beforeEach(() =>
  mockApi({
    '/v1/browse/sessions': page([session]),
    '/v1/browse/locks': page([{ Key: 'a/#b', Session: 's1', LockIndex: 4 }]),
    '/v1/session/info/s1': [session],
    'PUT /v1/session/destroy/s1': true,
  }),
);

test("lists a node's sessions live", async () => {
  renderAt('/ui/dc1/sessions?node=n1', <Sessions />);
  const row = (await screen.findByRole('link', { name: session.Name })).closest('tr')!;
  expect(row.textContent).toContain('n115sRelease locksserfHealthweb2');
  await waitFor(() => expect(subscriptions('/v1/browse/sessions?node=n1')).toHaveLength(1));
  pushLive('/v1/browse/sessions', page([]));
  await screen.findByText('No matching sessions');
});

test.each([
  ['release', false, 'releases 2 locks.'],
  ['delete', true, 'deletes 2 keys, plus any that your token cannot read.'],
])('invalidation with behavior %s states its effect', async (Behavior, filtered, effect) => {
  const headers = { 'X-Consul-Results-Filtered-By-ACLs': String(filtered) };
  mockApi({ '/v1/browse/sessions': reply(200, page([{ ...session, Behavior }]), headers) });
  const { user } = renderAt('/ui/dc1/sessions', <Sessions />);
  await user.click(await screen.findByRole('button', { name: `Invalidate ${session.Name}` }));
  await waitFor(() => expect(screen.getByRole('dialog').textContent).toContain(effect));
  await user.click(screen.getByRole('button', { name: 'Invalidate' }));
  await waitFor(() => expect(requestsTo('/v1/session/destroy/s1', 'PUT')).toHaveLength(1));
});

test('a lock links to its key and session, whose page notices its end', async () => {
  const { user } = renderAt('/ui/dc1/sessions?tab=locks', <Sessions />);
  await user.click(await screen.findByRole('link', { name: session.Name }));
  await screen.findByText('Held keys');
  expect((await screen.findByRole('link', { name: 'a/#b' })).getAttribute('href')).toBe(
    '/ui/dc1/kv/a/%23b/edit',
  );
  expect(requestsTo('/v1/browse/locks').at(-1)!.query.get('session')).toBe('s1');
  await waitFor(() => expect(subscriptions('/v1/session/info')).toHaveLength(1));
  pushLive('/v1/session/info', []);
  await screen.findByText('Session not found');
});
