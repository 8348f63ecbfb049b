import { beforeEach, expect, it } from 'vitest';
import Page from '.';
import {
  findEditor,
  mockApi,
  pushLive,
  renderAt,
  reply,
  requestsTo,
  screen,
  waitFor,
} from '../../test';

const PATH = '/v1/config/inline-certificate/shop';
const ID = { Kind: 'inline-certificate', Name: 'shop' };
const STORED = { ...ID, Certificate: 'old', PrivateKey: 'secret $&', ModifyIndex: 5 };

const open = (rest = '/inline-certificate/shop') => renderAt(`/ui/dc1/config${rest}`, <Page />);
const button = (name: string) => screen.findByRole('button', { name });
const writes = () =>
  requestsTo('/v1/config', 'PUT').map(({ query, body }) => [query.get('cas'), JSON.parse(body)]);

beforeEach(() => mockApi({ [PATH]: STORED, 'PUT /v1/config': true }));

it('lists the first unmet condition of each entry', async () => {
  const entry = (Name: string, Status: string) => ({
    Kind: 'api-gateway',
    Name,
    Status: { Conditions: [{ Type: 'Conflicted', Status, Reason: 'RouteConflict' }] },
  });
  mockApi({ '/v1/config/': [entry('<b>a</b>', 'True'), entry('b', 'False')] });
  open('');
  await screen.findByRole('row', { name: '<b>a</b> api-gateway RouteConflict' });
  screen.getByRole('row', { name: 'b api-gateway Accepted' });
});

it('overwrites with the hidden key of the version that was edited', async () => {
  const { user } = open();
  const editor = await findEditor('Config entry');
  expect(editor.text()).not.toContain('secret');
  await editor.replace(editor.text().replace('old', 'new'));
  const theirs = { ...STORED, PrivateKey: 'secret 2', ModifyIndex: 6 };
  mockApi({ [PATH]: theirs, 'PUT /v1/config': ({ query }) => query.get('cas') === '6' });
  await waitFor(() => pushLive(PATH, theirs));
  await screen.findByText(/The stored entry has changed/);
  await user.click(await button('Save'));
  expect((await findEditor('Conflict')).view.dom.textContent).not.toContain('secret');
  await user.click(await button('Keep mine'));
  await screen.findByText(/^Saved/);
  const sent = { ...ID, Certificate: 'new', PrivateKey: STORED.PrivateKey };
  expect(writes()).toEqual([
    ['5', sent],
    ['6', sent],
  ]);
});

it('shows the warnings about an entry', async () => {
  mockApi({ [PATH]: reply(200, STORED, { 'Konsul-Warning': 'A, or b, is unused., C is too.' }) });
  open();
  await screen.findByText('A, or b, is unused.');
  screen.getByText('C is too.');
});

it('creates a certificate with the path of its key', async () => {
  mockApi({ '/v1/config/file-system-certificate/site': reply(404, 'not found') });
  const { user } = open('/file-system-certificate/site');
  expect((await findEditor('Config entry')).text()).toContain('/etc/tls/site.key');
  await user.click(await button('Save'));
  await screen.findByText(/^Saved/);
  expect(writes()[0]?.[1]).toMatchObject({ PrivateKey: '/etc/tls/site.key' });
});

it('reveals the key in a draft', async () => {
  const { user } = open();
  const editor = await findEditor('Config entry');
  await editor.replace(editor.text().replace('old', 'new'));
  await user.click(await button('Reveal private key'));
  expect(JSON.parse(editor.text())).toEqual({ Certificate: 'new', PrivateKey: STORED.PrivateKey });
});

it.each([
  ['{\n"a" 1}', /Line 2, column/],
  ['', /must be a JSON object/],
  ['[]', /must be a JSON object/],
  ['{"name": "other"}', /name must be "shop"/],
  ['{"Name": "SHOP", "Namespace": "team"}', /Namespace must be "default"/],
])('does not send %j', async (text, message) => {
  const { user } = open();
  await (await findEditor('Config entry')).replace(text);
  await user.click(await button('Save'));
  await screen.findByText(message);
  expect(writes()).toEqual([]);
});

it('deletes only the version that the user has seen', async () => {
  mockApi({ [`DELETE ${PATH}`]: false });
  const { user } = open();
  await user.click(await button('Delete'));
  await waitFor(() => pushLive(PATH, { ...STORED, ModifyIndex: 6 }));
  await user.click(await button('Delete entry'));
  await screen.findByText(/^Not deleted/);
  expect(requestsTo(PATH, 'DELETE')[0]!.query.get('cas')).toBe('5');
});

it.each([
  [403, 'Permission denied'],
  [500, 'Request failed (500)'],
])('offers no starter after status %d', async (status, text) => {
  mockApi({ [PATH]: reply(status, 'no') });
  open();
  await screen.findByText(text);
  expect(screen.queryByText('Save')).toBeNull();
});
