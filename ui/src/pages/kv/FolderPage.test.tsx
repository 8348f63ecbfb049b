import { expect, test } from 'vitest';
import Kv from '.';
import {
  findEditor,
  mockApi,
  page,
  renderAt,
  reply,
  requests,
  requestsTo,
  screen,
  waitFor,
} from '../../test';
import { fakeStore } from './test/fakeStore';

function open(path: string) {
  const { user } = renderAt(`/ui/dc1/${path}`, <Kv />);
  const click = async (name: string) => user.click(await screen.findByRole('button', { name }));
  return { user, click };
}

test('the keyboard expands folders, which load only then', async () => {
  fakeStore({ 'app/': '', 'app/a': '1', z: '' });
  const { user } = open('kv');
  (await screen.findByRole('link', { name: 'app/' })).focus();
  expect(requestsTo('/v1/browse/kv')).toHaveLength(1);
  await user.keyboard('{ArrowRight}');
  await screen.findByRole('link', { name: 'a' });
  const visited = [];
  for (const key of [
    'ArrowRight',
    'End',
    'ArrowUp',
    'ArrowLeft',
    'ArrowLeft',
    'ArrowDown',
    'Home',
  ]) {
    await user.keyboard(`{${key}}`);
    visited.push(document.activeElement!.textContent);
  }
  expect(visited).toEqual(['a', 'z', 'a', 'app/', 'app/', 'z', 'app/']);
});

test('deleting a folder states its size, notices new keys and spares similar names', async () => {
  const store = fakeStore({ 'app/a': '12', 'app/b/c': '3', apple: 'x', app: 'y' });
  const { click } = open('kv/app/');
  await click('Delete folder');
  await screen.findByText('2 keys, 3 B');
  await screen.findByText(/cannot be undone/);
  store.set('app/new', '');
  await click('Delete 2 keys');
  await screen.findByText(/nothing was deleted/);
  await click('Delete 3 keys');
  await screen.findByRole('link', { name: 'apple' });
  expect([...store.entries.keys()]).toEqual(['apple', 'app']);
});

test('deleting 100 keys requires typing the number', async () => {
  const store = fakeStore(
    Object.fromEntries(Array.from({ length: 100 }, (_, i) => [`a/${i}`, ''])),
  );
  const { click, user } = open('kv');
  await click('Delete a/');
  await click('Delete 100 keys');
  expect(requestsTo('/v1/txn', 'PUT')).toEqual([]);
  await user.type(screen.getByLabelText('Type 100 to confirm'), '100{Enter}');
  await waitFor(() => expect(store.entries.size).toBe(0));
});

test('a name with invalid UTF-8 is listed without actions', async () => {
  fakeStore({ 'a\ufffd': '1' });
  open('kv');
  expect(
    (await screen.findByText('Not UTF-8')).closest('li')!.querySelector('a, button'),
  ).toBeNull();
});

test('a link to such a name sends no request', () => {
  open('kv/a%EF%BF%BD/edit');
  screen.getByText('This name cannot be opened');
  expect(requests).toEqual([]);
});

test('creating a key never replaces one', async () => {
  const store = fakeStore({ 'app/a': 'theirs' });
  const { user, click } = open('kv/app/create');
  await (await findEditor('Value')).replace('mine');
  await user.type(screen.getByLabelText('Key name'), 'a');
  await click('Create');
  await screen.findByText(/app\/a already exists/);
  await user.type(screen.getByLabelText('Key name'), '/b');
  await click('Create');
  await waitFor(() => expect(location.pathname).toBe('/ui/dc1/kv/app/a/b/edit'));
  expect([store.value('app/a'), store.value('app/a/b')]).toEqual(['theirs', 'mine']);
});

test('creates a folder, even one named like a route', async () => {
  const store = fakeStore();
  const { user, click } = open('kv/app/');
  await click('Create folder');
  await user.type(screen.getByLabelText('Folder name'), 'edit{Enter}');
  await screen.findByRole('heading', { name: 'edit/' });
  expect([...store.entries.keys()]).toEqual(['app/edit/']);
});

const match = {
  Key: 'app/A.b',
  Size: 9,
  InKey: true,
  InValue: true,
  Before: '<i>',
  Match: 'a.B',
  After: '',
};

test('search follows empty pages and highlights matches as text', async () => {
  mockApi({
    '/v1/search/kv': ({ query }) => (query.has('cursor') ? page([match]) : page([], 'c')),
  });
  open('kv/app/?q=a.b');
  await screen.findByText('1 match');
  const results = screen.getByRole('list', { name: 'Search results' });
  expect([...results.querySelectorAll('mark')].map((mark) => mark.textContent)).toEqual([
    'A.b',
    'a.B',
  ]);
  expect(results.textContent).toContain('<i>a.B');
  expect(requestsTo('/v1/search/kv').map(({ query }) => query.get('prefix'))).toEqual([
    'app/',
    'app/',
  ]);
});

test('a search can be cancelled, and continues at its cursor after a failure', async () => {
  mockApi({
    '/v1/search/kv': ({ query }) =>
      query.has('cursor') ? new Promise(() => {}) : page([match], 'c'),
  });
  const { click } = open('search?q=a&in=values&case=1');
  await screen.findByText(/Searching… 1 match/);
  await click('Cancel');
  expect(requests.at(-1)!.init.signal!.aborted).toBe(true);
  mockApi({ '/v1/search/kv': reply(500, 'No cluster leader') });
  await click('Continue search');
  await screen.findByText('No cluster leader');
  mockApi({ '/v1/search/kv': page([{ ...match, Key: 'b' }]) });
  await click('Retry');
  await screen.findByText('2 matches');
  expect(Object.fromEntries(requests.at(-1)!.query)).toMatchObject({
    cursor: 'c',
    in: 'values',
    case: '',
  });
});
