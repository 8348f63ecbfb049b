import { beforeEach, expect, it } from 'vitest';
import Events from '.';
import {
  captureDownloads,
  mockApi,
  page,
  pushLive,
  renderAt,
  reply,
  requests,
  requestsTo,
  screen,
  waitFor,
  within,
} from '../../test';
import type { UserEvent } from './event';

const PATH = '/v1/browse/events';
const event = (LTime: number, Name: string, Payload: string | null, rest?: Partial<UserEvent>) => ({
  ID: `id-${LTime}`,
  Name,
  Payload,
  LTime,
  NodeFilter: '',
  ServiceFilter: '',
  TagFilter: '',
  Time: '2026-01-02T03:04:05Z',
  ...rest,
});
const EVENTS = [
  event(3, '<img src=x>', btoa('=SUM(A1)'), { ServiceFilter: 'web' }),
  event(2, 'binary', '/wAB'),
  event(1, 'old', null, { Time: '' }),
];
const open = (query = '', dc = 'dc1') => renderAt(`/ui/${dc}/events${query}`, <Events />);
const fired = () => requests.filter(({ method }) => method === 'PUT');

beforeEach(() => mockApi({ [PATH]: page(EVENTS), 'PUT /v1/event/fire/*': {} }));

it('lists events as text and follows new ones', async () => {
  const { container } = open();
  await screen.findByText('<img src=x>');
  expect(container.querySelector('img')).toBeNull();
  screen.getByText('service: web');
  screen.getByText('Binary, 3 B');
  await waitFor(() => pushLive(PATH, page([event(4, 'deploy', 'w6k='), ...EVENTS])));
  expect(screen.getAllByRole('row')[1]!.textContent).toMatch(/^deployéAll nodes/);
});

it('filters by the name in the URL', async () => {
  mockApi({ [PATH]: ({ query }) => page(query.has('name') ? [] : EVENTS) });
  const { user } = open('?name=a%26b');
  await user.click(await screen.findByText('Clear filter'));
  expect(requestsTo(PATH)[0]!.query.get('name')).toBe('a&b');
  await user.click(await screen.findByText('binary'));
  expect(location.search).toBe('?name=binary');
});

it('shows a payload as text or base64, and a binary one only as base64', async () => {
  const { user } = open();
  const payload = () => screen.getByRole('group', { name: 'payload' }).textContent;
  await user.click(await screen.findByLabelText(/event 3/));
  expect(payload()).toBe('=SUM(A1)');
  await user.click(screen.getByText('Base64'));
  expect(payload()).toBe('PVNVTShBMSk=');
  await user.click(screen.getByLabelText('Close'));
  await user.click(screen.getByLabelText(/event 2/));
  expect(payload()).toBe('/wAB');
  expect(screen.queryByText('Text')).toBeNull();
});

it('exports the page without formulas', async () => {
  const files = captureDownloads();
  const { user } = open();
  await screen.findByText('binary');
  await user.click(screen.getByText('Export CSV'));
  expect((await files[0]!.blob.text()).split('\r\n').slice(1)).toEqual([
    "2026-01-02T03:04:05Z,<img src=x>,id-3,3,,web,,'=SUM(A1),text",
    '2026-01-02T03:04:05Z,binary,id-2,2,,,,/wAB,base64',
    ',old,id-1,1,,,,,text',
    '',
  ]);
});

it('fires in the selected datacenter, and keeps the draft after a failure', async () => {
  mockApi({ 'PUT /v1/event/fire/*': reply(403, 'Permission denied') });
  const { user } = open('?name=other', 'dc2');
  await user.click(await screen.findByText('Fire an event'));
  await user.type(screen.getByLabelText('Name'), 'a/b#?');
  await user.type(screen.getByLabelText('Payload (optional)'), 'é');
  await user.type(screen.getByLabelText('Node filter'), 'web.+{Enter}');
  await within(screen.getByRole('dialog')).findByText('Permission denied');
  await user.click(screen.getByText('Cancel'));
  mockApi({ 'PUT /v1/event/fire/*': {} });
  await user.click(await screen.findByText('Fire an event'));
  await user.click(screen.getByText('Fire event'));
  await screen.findByText('Fired a/b#?.');
  const { path, query, body } = fired()[1]!;
  expect([path, query.get('node'), query.get('dc'), body]).toEqual([
    '/v1/event/fire/a%2Fb%23%3F',
    'web.+',
    'dc2',
    'é',
  ]);
  expect(screen.queryByRole('dialog')).toBeNull();
  expect(location.search).toBe('');
});

it('sends nothing until the form is valid, and then the decoded bytes', async () => {
  const { user } = open();
  await user.click(await screen.findByText('Fire an event'));
  await user.click(screen.getByText('Base64'));
  await user.type(screen.getByLabelText('Payload (optional)'), '/wAB!');
  await user.type(screen.getByLabelText('Tag filter'), 'v2{Enter}');
  screen.getByText('Enter a name.');
  screen.getByText('The payload is not valid base64.');
  screen.getByText('A tag filter needs a service filter.');
  await user.type(screen.getByLabelText('Name'), '..');
  screen.getByText(/A browser cannot send this name/);
  expect(fired()).toHaveLength(0);
  await user.type(screen.getByLabelText('Name'), 'x');
  await user.type(screen.getByLabelText('Payload (optional)'), '{Backspace}');
  await user.type(screen.getByLabelText('Service filter'), 'web{Enter}');
  await screen.findByText('Fired ..x.');
  expect([...(fired()[0]!.init.body as Uint8Array)]).toEqual([255, 0, 1]);
});

it('has nothing to export without events', async () => {
  mockApi({ [PATH]: page([]) });
  open();
  await screen.findByText('No events');
  screen.getByText('event:read');
  expect(screen.getByText<HTMLButtonElement>('Export CSV').disabled).toBe(true);
});
