import { expect, test, vi } from 'vitest';
import Kv from '.';
import { setToken } from '../../lib';
import { act, findEditor, mockApi, renderAt, reply, requestsTo, screen, waitFor } from '../../test';
import { captureDownloads } from '../../test/downloads';
import { editHref } from './keys';
import { fakeStore } from './test/fakeStore';

async function open(key: string) {
  const { user } = renderAt(editHref(key), <Kv />);
  const click = async (name: string) => user.click(await screen.findByRole('button', { name }));
  return { user, click, editor: await findEditor('Value') };
}

async function saved() {
  await screen.findByText(/^Saved /);
  await waitFor(() => expect(screen.queryByText('Unsaved changes')).toBeNull());
}

test.each(['a%2F#? +', '/a//b/', '..', 'a/../b', '<b>ü</b>', 'a\nb'])(
  'saves %j with its flags',
  async (key) => {
    const store = fakeStore();
    store.set(key, 'old', { Flags: '18446744073709551615' });
    const { editor, click } = await open(key);
    expect(editor.text()).toBe('old');
    await editor.replace('new');
    await click('Save');
    await saved();
    expect([...store.entries.values()]).toMatchObject([
      { Key: key, Value: btoa('new'), Flags: '18446744073709551615' },
    ]);
  },
);

test.each([
  [['app/'], 'Reveal secret value'],
  [reply(500, 'No cluster leader'), 'Reveal value'],
])('shows a value that may be secret only on request', async (marks, name) => {
  fakeStore({ 'app/key': 'hunter2' });
  mockApi({ '/v1/secret-prefixes': marks });
  const { user } = renderAt(editHref('app/key'), <Kv />);
  const button = await screen.findByRole('button', { name });
  expect(new XMLSerializer().serializeToString(document)).not.toContain('hunter2');
  await user.click(button);
  expect((await findEditor('Value')).text()).toBe('hunter2');
});

test('follows the key until it is edited, and then keeps the draft', async () => {
  const store = fakeStore({ a: '1' });
  const { editor, click } = await open('a');
  store.set('a', '2');
  await store.publish('a');
  await waitFor(() => expect(editor.text()).toBe('2'));
  await editor.replace('mine');
  store.set('a', '3');
  await store.publish('a');
  await screen.findByText('This key was changed while you were editing.');
  await click('Save');
  await click('Continue editing');
  expect([editor.text(), store.value('a')]).toEqual(['mine', '3']);
  await click('Compare');
  await click('Take theirs');
  await waitFor(() => expect(editor.text()).toBe('3'));
});

test('keep mine replaces only the version in the diff, and keeps their flags', async () => {
  const store = fakeStore({ a: '1' });
  const { editor, click } = await open('a');
  await editor.replace('mine');
  store.set('a', '2');
  await click('Save');
  expect((await findEditor('Conflict')).text()).toBe('mine');
  store.set('a', '3', { Flags: 9 });
  await click('Keep mine');
  await screen.findByText(/changed again/);
  expect(store.value('a')).toBe('3');
  await click('Keep mine');
  await saved();
  expect(store.entries.get('a')).toMatchObject({ Value: btoa('mine'), Flags: '9' });
});

test('a key that is deleted during an edit is created again only on request', async () => {
  const store = fakeStore({ a: '1' });
  const { editor, click } = await open('a');
  await editor.replace('mine');
  store.entries.delete('a');
  await store.publish('a');
  await screen.findByText('This key was deleted while you were editing.');
  await click('Save');
  await screen.findByRole('dialog', { name: 'Edit conflict' });
  expect(store.value('a')).toBeUndefined();
  await click('Keep mine');
  await saved();
  expect(store.value('a')).toBe('mine');
});

test('a new lock is shown and is no conflict', async () => {
  const store = fakeStore({ a: '1' });
  mockApi({ '/v1/session/info/s1': [{ ID: 's1', Name: 'leader', Node: 'n1', LockDelay: 0 }] });
  const { editor, click } = await open('a');
  await editor.replace('mine');
  store.set('a', '1', { Session: 's1' });
  await click('Save');
  await saved();
  expect(store.value('a')).toBe('mine');
  expect((await screen.findByRole('link', { name: 'leader' })).getAttribute('href')).toBe(
    '/ui/dc1/sessions/s1',
  );
});

test.each([
  [reply(409, { Errors: [{ What: 'Permission denied: no key:write' }] }), 'no key:write'],
  [reply(403, 'ACL not found'), 'ACL not found'],
  [reply(413, 'too large'), 'too large'],
  [reply(500, 'No cluster leader'), 'No cluster leader'],
])('a failed save and a new login keep the draft (%#)', async (failure, text) => {
  const store = fakeStore({ a: '1' });
  const { editor, click } = await open('a');
  await editor.replace('mine');
  mockApi({ 'PUT /v1/txn': failure });
  await click('Save');
  expect((await screen.findByRole('alert')).textContent).toContain(text);
  mockApi({ 'PUT /v1/txn': store.txn });
  await act(() => setToken('new'));
  await click('Save');
  await saved();
  expect(store.value('a')).toBe('mine');
});

test('a retry after a lost response is no conflict', async () => {
  const store = fakeStore({ a: '1' });
  const { editor, click } = await open('a');
  await editor.replace('mine');
  mockApi({ 'PUT /v1/txn': (request) => (store.txn(request), reply(500, 'leadership lost')) });
  await click('Save');
  await screen.findByRole('alert');
  mockApi({ 'PUT /v1/txn': store.txn });
  await click('Save');
  await screen.findByText('Saved a.');
});

test('text typed during a save is kept and saved next', async () => {
  const store = fakeStore({ a: '1' });
  const { editor, click } = await open('a');
  await editor.replace('2');
  mockApi({ 'PUT /v1/txn': async (request) => (await editor.replace('23'), store.txn(request)) });
  await click('Save');
  await screen.findByText('Saved a.');
  expect([editor.text(), store.value('a')]).toEqual(['23', '2']);
  await click('Save');
  await waitFor(() => expect(screen.getAllByText('Saved a.')).toHaveLength(2));
  expect(store.value('a')).toBe('23');
});

test('invalid JSON is saved only after a warning', async () => {
  const store = fakeStore({ a: '{}' });
  const { editor, click } = await open('a');
  await screen.findByText('Valid JSON');
  await editor.replace('{\n"a" 1}');
  await screen.findByText(/Line 2, column 5/);
  await click('Save');
  await screen.findByRole('dialog', { name: 'Save invalid JSON?' });
  expect(store.value('a')).toBe('{}');
  await click('Save anyway');
  await saved();
  expect(store.value('a')).toBe('{\n"a" 1}');
});

test('binary values are edited in hex or Base64 and downloaded unchanged', async () => {
  const store = fakeStore({ 'x/a': '\xff\x00' });
  const files = captureDownloads();
  const { editor, click } = await open('x/a');
  expect(editor.text()).toBe('ff 00');
  await click('Text');
  await screen.findByText(/not valid UTF-8/);
  await click('Download');
  expect([files[0]!.name, ...new Uint8Array(await files[0]!.blob.arrayBuffer())]).toEqual([
    'a',
    255,
    0,
  ]);
  await click('Base64');
  const base64 = await findEditor('Value');
  expect(base64.text()).toBe('/wA=');
  await base64.replace('/gE=');
  await click('Save');
  await saved();
  expect(store.value('x/a')).toBe('\xfe\x01');
});

test('an upload too large for a transaction is sent raw, with CAS', async () => {
  fakeStore({ 'x/a': '1' });
  mockApi({ 'PUT /v1/kv/*': true });
  const { user, click } = await open('x/a');
  await user.upload(screen.getByLabelText('Value file'), new File(['abc\n'.repeat(131_072)], 'f'));
  await screen.findByText('512 KiB');
  await click('Save');
  await screen.findByText('Saved x/a.');
  const [sent] = requestsTo('/v1/kv/x%2Fa', 'PUT');
  expect([sent!.query.get('cas'), sent!.body.length]).toEqual(['1', 524_288]);
});

test('leaving with a draft asks first', async () => {
  fakeStore({ a: '1' });
  const confirm = vi.fn(() => false);
  vi.stubGlobal('confirm', confirm);
  const { editor, user } = await open('a');
  await editor.replace('mine');
  await user.click(screen.getByRole('link', { name: 'Key/Value' }));
  expect(confirm).toHaveBeenCalledOnce();
  await user.click(screen.getByRole('link', { name: 'History' }));
  await user.click(screen.getByRole('link', { name: 'Value' }));
  expect((await findEditor('Value')).text()).toBe('mine');
});

test('a key that changed after the delete dialog opened is not deleted', async () => {
  const store = fakeStore({ a: '1' });
  const { click } = await open('a');
  await click('Delete key');
  store.set('a', '2');
  await store.publish('a');
  await click('Delete 1 key');
  await screen.findByText(/was not deleted/);
  await click('Cancel');
  await click('Delete key');
  await click('Delete 1 key');
  await screen.findByText('No keys yet');
});

test('a missing key can be created with an empty value', async () => {
  const store = fakeStore();
  const { user } = renderAt(editHref('a'), <Kv />);
  await user.click(await screen.findByRole('button', { name: 'Create this key' }));
  await user.click(screen.getByRole('button', { name: 'Save' }));
  await saved();
  expect(store.value('a')).toBe('');
});

test('a shared key is saved without CAS only after a confirmation', async () => {
  const store = fakeStore({ 'shared/a': '1' });
  const confirm = vi.fn().mockReturnValue(false);
  vi.stubGlobal('confirm', confirm);
  const { editor, click } = await open('shared/a');
  await editor.replace('mine');
  await click('Save');
  await screen.findByText(/shared between datacenters.*Nothing was changed/);
  expect([editor.text(), store.value('shared/a')]).toEqual(['mine', '1']);

  confirm.mockImplementationOnce(() => (store.set('shared/a', '2'), true)).mockReturnValue(true);
  await click('Save');
  await findEditor('Conflict');
  expect(store.value('shared/a')).toBe('2');
  await click('Keep mine');
  await saved();
  expect(store.value('shared/a')).toBe('mine');
  expect(confirm).toHaveBeenLastCalledWith(expect.stringMatching(/Save without a conflict check/));
});

test('a shared key is deleted without CAS after a confirmation', async () => {
  const store = fakeStore({ 'shared/a': '1' });
  const confirm = vi.fn().mockReturnValue(true);
  vi.stubGlobal('confirm', confirm);
  const { click } = await open('shared/a');
  await click('Delete key');
  await click('Delete 1 key');
  await screen.findByText(/^Deleted /);
  expect([confirm.mock.calls.length, store.entries.size]).toEqual([1, 0]);
});

test('shows the owner of a key and the verdict of its schema', async () => {
  fakeStore({ 'app/a': '{}' });
  mockApi({
    '/v1/search/kv': ({ query }) => ({ Items: query.get('q') === '"Name":"app/a"' ? [{}] : [] }),
    '/v1/schemas': [{ Prefix: 'app/' }],
    'PUT /v1/schema/check/*': { Valid: false, Violations: [{ Field: '/port', Reason: 'missing' }] },
  });
  await open('app/a');
  await screen.findByText('This key is managed by konsulctl apply.');
  await screen.findByText('/port: missing');
});
