import { beforeEach, expect, it } from 'vitest';
import Page from '.';
import {
  mockApi,
  page,
  pushLive,
  renderAt,
  reply,
  requestsTo,
  screen,
  waitFor,
  within,
} from '../../test';
import { INTENTIONS, type Intention } from './model';

const EXACT = `${INTENTIONS}/exact`;
const L4: Intention = {
  SourceName: '*',
  DestinationName: '<b>db</b>',
  Action: 'deny',
  Precedence: 8,
  Hash: 'h1',
};
const L7: Intention = {
  SourceName: 'web',
  DestinationName: 'api',
  Description: 'Orders',
  Precedence: 9,
  Hash: 'h2',
  Permissions: [
    { Action: 'deny', HTTP: { PathExact: '/admin' } },
    {
      Action: 'allow',
      HTTP: { Methods: ['GET'], Header: [{ Name: 'x-a', Present: true, Invert: true }] },
    },
  ],
};

const open = (rest = '') => renderAt(`/ui/dc1/intentions${rest}`, <Page />);
const button = (name: string) => screen.findByRole('button', { name });
const writes = (method = 'PUT') =>
  requestsTo(EXACT, method).map(({ query, body }) => ({
    ...Object.fromEntries(query),
    ...JSON.parse(body || '{}'),
  }));

beforeEach(() =>
  mockApi({
    [INTENTIONS]: reply(200, [L7, L4], { 'X-Konsul-Default-Intention-Policy': 'deny' }),
    [`PUT ${EXACT}`]: true,
    '/v1/browse/services': page([]),
  }),
);

it('lists, filters and follows intentions, of the selected namespace', async () => {
  const { user } = open('?ns=team');
  await screen.findByText('default/<b>db</b>');
  await screen.findByText('The default policy is deny.');
  screen.getByText('2 HTTP permissions');
  expect(requestsTo(INTENTIONS).every(({ query }) => query.get('ns') === 'team')).toBe(true);
  await user.type(screen.getByRole('searchbox'), 'ORDER{Enter}');
  await waitFor(() => expect(screen.queryByText('default/<b>db</b>')).toBeNull());
  await user.click(await button('Deny'));
  await screen.findByText('No matching intentions');
  await waitFor(() => pushLive(INTENTIONS, []));
  await screen.findByText('No intentions');
});

it('asks before a new intention replaces another, and again for other names', async () => {
  mockApi({ [`PUT ${EXACT}`]: ({ query }) => query.get('cas') === 'h2', [EXACT]: L7 });
  const { user } = open();
  await user.click(await button('Create intention'));
  await user.type(screen.getByLabelText('Source'), ' a/b ');
  await user.type(screen.getByLabelText('Destination'), 'api');
  await user.click(await button('Save intention'));
  await screen.findByText(/already exists \(2 HTTP permissions\)/);
  await user.type(screen.getByLabelText('Destination'), '2');
  await button('Save intention');
  await user.keyboard('{Backspace}');
  await user.click(await button('Overwrite'));
  await screen.findByText('Saved the intention from a/b to api.');
  const sent = {
    source: 'default/default/a/b',
    destination: 'api',
    Action: 'allow',
    Description: '',
  };
  expect(writes()).toEqual([
    { ...sent, cas: '0' },
    { ...sent, cas: 'h2' },
  ]);
});

it('edits permissions against the version that it opened', async () => {
  const { user } = open();
  await user.click(await button('Edit web to api'));
  await waitFor(() => pushLive(INTENTIONS, [{ ...L7, Hash: 'newer' }]));
  await user.click(await button('Move permission 2 up'));
  await user.click(await button('Add permission'));
  await user.click(await button('Remove permission 3'));
  const second = within(screen.getByRole('group', { name: 'permission 2' }));
  await user.selectOptions(second.getByLabelText('Path match'), 'PathRegex');
  await user.click(second.getByLabelText('POST'));
  await user.click(second.getByText('Add header'));
  await user.type(second.getByLabelText('Header'), 'x-b');
  await user.type(second.getByLabelText('Value'), 'v');
  await user.click(second.getByLabelText('Ignore case'));
  await user.selectOptions(second.getByLabelText('Header match'), 'Suffix');
  await user.click(await button('Save intention'));
  await screen.findByText(/^Saved/);
  const HTTP = {
    PathRegex: '/admin',
    Methods: ['POST'],
    Header: [{ Name: 'x-b', Suffix: 'v', IgnoreCase: true }],
  };
  expect(writes()).toEqual([
    {
      source: 'web',
      destination: 'api',
      cas: 'h2',
      Description: 'Orders',
      Permissions: [L7.Permissions![1], { Action: 'deny', HTTP }],
    },
  ]);
});

it('keeps the draft if the intention was deleted or the write is refused', async () => {
  mockApi({ [`PUT ${EXACT}`]: false, [EXACT]: reply(404, 'Intention not found') });
  const { user } = open();
  await user.click(await button('Edit web to api'));
  await user.type(screen.getByLabelText('Description'), '!');
  await user.click(await button('Save intention'));
  await screen.findByText(/was deleted/);
  mockApi({ [`PUT ${EXACT}`]: reply(403, 'Permission denied') });
  await user.click(await button('Save intention'));
  await screen.findByText('Permission denied');
  expect(writes().map(({ cas, Description }) => [cas, Description])).toEqual([
    ['h2', 'Orders!'],
    ['0', 'Orders!'],
  ]);
});

it('deletes only the version that the user has seen', async () => {
  mockApi({
    [`DELETE ${EXACT}`]: ({ query }) => query.get('cas') === 'h3',
    [EXACT]: { ...L7, Hash: 'h3' },
  });
  const { user } = open();
  await user.click(await button('Delete web to api'));
  await user.click(await button('Delete intention'));
  await screen.findByText(/Not deleted/);
  await user.click(await button('Delete intention'));
  await screen.findByText(/^Deleted/);
  expect(writes('DELETE').map(({ cas }) => cas)).toEqual(['h2', 'h3']);
});

it("keeps a source's peer, namespace and JWT requirement", async () => {
  const JWT = { Providers: [{ Name: 'okta', VerifyClaims: [{ Path: ['role'], Value: 'a' }] }] };
  const Permissions = [{ Action: 'allow', HTTP: { PathExact: '/a' }, JWT }];
  mockApi({ [INTENTIONS]: [L7, { ...L7, SourcePeer: 'east', SourceNS: 'team', Permissions }] });
  const { user } = open();
  await user.click(await button('Edit peer:east/team/web to api'));
  screen.getByText('Requires a JWT from okta.');
  await user.selectOptions(screen.getByLabelText('Path match'), 'PathPrefix');
  await user.click(await button('Save intention'));
  await screen.findByText(/^Saved/);
  expect(writes()).toMatchObject([
    { source: 'peer:east/team/web', Permissions: [{ HTTP: { PathPrefix: '/a' }, JWT }] },
  ]);
});

it('reports a protocol that could not be set', async () => {
  mockApi({
    '/v1/mesh/service-config/db': {},
    '/v1/config/service-defaults/db': reply(404),
    'PUT /v1/config': false,
  });
  const { user } = open('/create');
  await user.type(screen.getByLabelText('Destination'), 'db');
  await user.click(await button('HTTP permissions'));
  await user.click(await button('Set protocol to grpc'));
  await screen.findByText(/changed at the same time/);
  expect(requestsTo('/v1/config', 'PUT')[0]!.query.get('cas')).toBe('0');
  expect(await button('Save intention')).toHaveProperty('disabled', true);
});

it('explains the request in the URL', async () => {
  const Causes = [
    { Kind: 'no-upstream', Blocking: true, Message: 'No upstream', Fix: 'konsulctl x' },
  ];
  mockApi({
    [`${INTENTIONS}/explain`]: {
      Source: 'web',
      Destination: 'api',
      Allowed: true,
      Reachable: false,
      Reason: 'R',
      Causes,
    },
  });
  const { user } = open('/explain?source=web');
  await user.type(screen.getByLabelText('Destination'), 'api');
  await user.type(screen.getByLabelText('Headers'), 'a:1{Enter}b:2{Enter}');
  await user.click(await button('Explain'));
  await screen.findByText('web cannot reach api');
  screen.getByText('konsulctl x');
  expect(requestsTo(`${INTENTIONS}/explain`).map(({ query }) => query.getAll('header'))).toEqual([
    ['a:1', 'b:2'],
  ]);
});
