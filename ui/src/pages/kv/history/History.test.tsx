import { beforeEach, expect, test, vi } from 'vitest';
import Kv from '..';
import { findEditor, mockApi, page, renderAt, reply, requestsTo, screen } from '../../../test';
import { CAS_REFUSED, fakeStore, rawEntry } from '../test/fakeStore';

const rule = {
  Prefix: 'app/',
  MaxVersions: 100,
  MaxAge: '720h0m0s',
  MaxBytes: 1024,
  Changes: 12,
  Bytes: 300,
  OldestIndex: 2,
  OldestTime: '',
};
const Author = { AccessorID: 'abc', Description: '<b>deploy</b>', Address: '10.0.0.7' };
const change = (Index: number, Op: string) => ({
  Key: 'app/a',
  Index,
  Op,
  Size: 1,
  Time: '',
  Author,
});

beforeEach(() => {
  fakeStore();
  mockApi({
    '/v1/history/rules': [rule],
    '/v1/history/changes': page([change(9, 'delete'), change(5, 'update')]),
    '/v1/history/diff': page([
      {
        Key: 'app/a',
        Before: rawEntry('app/a', 'old'),
        After: rawEntry('app/a', 'new', { Flags: 3 }),
      },
    ]),
    '/v1/history/kv': page([rawEntry('app/a', 'then')]),
    'PUT /v1/history/rollback': { Index: 9, Created: 1, Updated: 0, Deleted: 0 },
    'PUT /v1/history/rules': true,
    'DELETE /v1/history/rules': true,
  });
});

function open(path: string) {
  const { user } = renderAt(`/ui/dc1/kv/${path}`, <Kv />);
  const click = async (name: string, role = 'button') =>
    user.click(await screen.findByRole(role, { name }));
  return { user, click };
}

const queries = (route: string, method?: string) =>
  requestsTo(`/v1/history/${route}`, method).map(({ query }) => Object.fromEntries(query));

test('shows the author and the diff of a change', async () => {
  const { click } = open('app/?tab=history');
  await click('Diff of app/a at index 5', 'link');
  expect(screen.getAllByText('<b>deploy</b>')).toHaveLength(2);
  expect((await findEditor('Change')).text()).toBe('new');
  screen.getByText(/Flags change/);
  expect(queries('diff')).toMatchObject([{ key: 'app/a', from: '4', to: '5' }]);
  await click('Roll back key to before this change');
  await screen.findByRole('dialog', { name: 'Roll back to index 4' });
});

test('restores only the deleted key, after a dry run and with CAS', async () => {
  const { click } = open('app/?tab=history');
  await click('Restore app/a at index 9');
  expect((await findEditor('Rollback')).text()).toBe('old');
  await click('Roll back 1 key');
  await screen.findByText('Rolled back 1 key to index 8.');
  expect(queries('rollback', 'PUT')).toEqual([
    { key: 'app/a', at: '8', 'dry-run': '' },
    { key: 'app/a', at: '8', cas: '9' },
  ]);
});

test('a restore can be widened to the folder', async () => {
  const { click } = open('app/?tab=history');
  await click('Restore app/a at index 9');
  await click('Whole folder');
  await screen.findByRole('table', { name: 'Affected keys' });
  await click('Roll back 1 key');
  await screen.findByText('Rolled back 1 key to index 8.');
  expect(queries('rollback', 'PUT').at(-1)).toEqual({ prefix: 'app/', at: '8', cas: '9' });
});

test('a refused rollback is previewed again', async () => {
  let Index = 9;
  mockApi({
    'PUT /v1/history/rollback': ({ query }) =>
      query.has('cas') && query.get('cas') !== String(Index)
        ? reply(409, 'changed')
        : { Index, Created: 0, Updated: 2, Deleted: Index - 9 },
  });
  const { click } = open('app/?tab=history');
  await click('Roll back folder to here, index 5');
  await screen.findByText(/0 restored, 2 reverted, 0 deleted/);
  Index = 10;
  await click('Roll back 2 keys');
  await screen.findByText(/Nothing was rolled back/);
  await click('Roll back 3 keys');
  await screen.findByText('Rolled back 3 keys to index 5.');
});

test('a shared prefix is rolled back without CAS only after a confirmation', async () => {
  mockApi({
    'PUT /v1/history/rollback': ({ query }) =>
      query.has('cas') ? reply(409, CAS_REFUSED) : { Index: 9, Created: 0, Updated: 2, Deleted: 0 },
  });
  vi.stubGlobal('confirm', vi.fn().mockReturnValueOnce(false).mockReturnValue(true));
  const { click } = open('app/?tab=history');
  await click('Roll back folder to here, index 5');
  await click('Roll back 2 keys');
  await screen.findByText(/Nothing was changed/);
  await click('Roll back 2 keys');
  await screen.findByText('Rolled back 2 keys to index 5.');
  expect(queries('rollback', 'PUT').map(({ cas }) => cas)).toEqual([
    undefined,
    '9',
    '9',
    undefined,
  ]);
});

test('shows a folder and a key at an earlier time', async () => {
  const { user, click } = open('app/?tab=history');
  const field = await screen.findByLabelText('Index or time');
  await user.type(field, 'noon{Enter}');
  screen.getByText(/Enter an index/);
  await user.clear(field);
  await user.type(field, '2030-01-02 03:04Z{Enter}');
  await screen.findByRole('table', { name: 'Earlier keys' });
  await click('app/a', 'link');
  expect((await findEditor('Earlier value')).text()).toBe('then');
  expect(queries('kv').at(-1)).toMatchObject({ key: 'app/a', time: '2030-01-02T03:04:00.000Z' });
});

test('explains a point that is no longer retained', async () => {
  mockApi({ '/v1/history/kv': reply(410, 'The oldest index is 2') });
  open('app/a/edit?tab=history&at=1');
  await screen.findByText('The oldest index is 2');
  expect(
    screen.getByRole<HTMLButtonElement>('button', { name: 'Roll back to this point' }).disabled,
  ).toBe(true);
});

test('offers to enable history, also for the empty prefix', async () => {
  fakeStore();
  const { click } = open('?tab=history');
  await click('Enable history');
  await click('Enable');
  await screen.findByText('History is enabled for all keys.');
  expect(queries('rules', 'PUT')).toEqual([{ prefix: '' }]);
});

test('a folder above a rule lists it; editing keeps the other limits', async () => {
  mockApi({ '/v1/history/changes': page([]) });
  const { click, user } = open('?tab=history');
  await screen.findByText('100 versions, 30d');
  await click('Edit rule for app/');
  await user.type(screen.getByLabelText('Versions per key'), 'x{Enter}');
  await screen.findByText(/whole number/);
  await user.type(screen.getByLabelText('Versions per key'), '{Backspace}0{Enter}');
  await screen.findByText('History is updated for app/.');
  expect(JSON.parse(requestsTo('/v1/history/rules', 'PUT')[0]!.body)).toEqual({
    MaxVersions: 1000,
    MaxAge: '720h',
    MaxBytes: 1024,
  });
});

test('deleting a rule states what is lost', async () => {
  const { click } = open('?tab=rules');
  await click('Delete rule for app/');
  screen.getByText('12 changes, 300 B');
  await click('Delete rule and history');
  await screen.findByText('History is disabled for app/.');
  expect(queries('rules', 'DELETE')).toEqual([{ prefix: 'app/' }]);
});
