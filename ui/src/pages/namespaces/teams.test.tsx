// The pages for teams share a file, because each test file takes seconds to start.
import { expect, it, vi } from 'vitest';
import { fireEvent, mockApi, renderAt, reply, requests, screen, waitFor } from '../../test';
import Acls from '../acls';
import { joinConfig, splitConfig } from '../acls/providers';
import Segments from '../segments';
import Usage from '../usage';
import { rangeOf, trendOf, type Amounts } from '../usage/model';
import Namespaces from '.';
import { UNLIMITED } from './model';

vi.mock('../metrics/ChartCard', () => ({ ChartCard: () => null }));

const fill = (label: string, value: string) =>
  fireEvent.input(screen.getByLabelText(label), { target: { value } });
const click = async (text: string) => fireEvent.click((await screen.findAllByText(text)).at(-1)!);
const submit = () => fireEvent.submit(document.querySelector('dialog form') ?? document.forms[0]!);
const writes = () =>
  requests
    .filter(({ method }) => method === 'PUT')
    .map(({ path, query, body }) => [`${path}?${query}`, JSON.parse(body)]);
const amounts = (Cost: number): Amounts => ({
  Cost,
  Reads: 0,
  Writes: 0,
  GiBHours: 0,
  InstanceHours: 0,
});
const space = {
  Name: 'a',
  Description: 'Team',
  Meta: { owner: 'x' },
  Quota: { ...UNLIMITED, Keys: 5 },
};

it('onboarding keeps what exists, and acts in the new namespace', async () => {
  mockApi({
    '/v1/namespace/a': { ...space, Suspended: true },
    '/v1/acl/role/name/admin': reply(404),
    '/v1/acl/tokens': [],
    'PUT /v1/*': { ID: 'r', SecretID: 's' },
  });
  renderAt('/ui/dc1/namespaces/_onboard?ns=b', <Namespaces />);
  fill('Name', 'a');
  fill('Storage in MiB', '0.5');
  await click('Create an administrator token');
  submit();
  await screen.findByText('Open a');
  expect(writes()).toEqual([
    ['/v1/namespace/a?', { ...space, Quota: { ...space.Quota, Bytes: 524_288 } }],
    [
      '/v1/acl/role?ns=a',
      expect.objectContaining({ Policies: [{ Name: 'namespace-management' }] }),
    ],
    ['/v1/acl/token?ns=a', expect.objectContaining({ Roles: [{ ID: 'r' }] })],
  ]);
});

it('suspending a namespace keeps its description and metadata', async () => {
  mockApi({
    '/v1/namespaces': [space],
    '/v1/namespace/a': space,
    '/v1/namespace/a/usage': { Keys: 4 },
    'PUT /v1/namespace/a': space,
  });
  renderAt('/ui/dc1/namespaces', <Namespaces />);
  await screen.findByLabelText('Warning');
  await click('a');
  await click('Suspend');
  submit();
  await waitFor(() =>
    expect(writes()).toEqual([
      ['/v1/namespace/a?', { ...space, Quota: undefined, Suspended: true }],
    ]),
  );
});

it('lists the assignments that expire soon, and extends one', async () => {
  const ExpirationTime = new Date(Date.now() + 3_600_000).toISOString();
  const Role = { ID: 'r', Name: 'lead' };
  mockApi({
    '/v1/acl/assignments': [
      { ID: '1', Role, Group: 'permanent' },
      { ID: '2', Role, User: 'alice', ExpirationTime },
    ],
    'PUT /v1/*': {},
  });
  renderAt('/ui/dc1/acls/assignments?view=soon&ns=a', <Acls />);
  await click('Extend');
  expect(screen.queryByText('permanent')).toBeNull();
  submit();
  await waitFor(() =>
    expect(writes()).toEqual([['/v1/acl/assignment/2/extend?ns=a', { ExpirationTTL: '24h' }]]),
  );
});

it('saving an auth method keeps the settings that have no field', async () => {
  const Config = { URLs: ['ldaps://a', 'ldaps://b'], BindPassword: ' p ', PageSize: 5 };
  const method = { Name: 'create', Type: 'ldap', Config, NamespaceRules: [{ BindNamespace: 'a' }] };
  mockApi({ '/v1/acl/auth-method/create': method, '/v1/acl/binding-rules': [], 'PUT /v1/*': {} });
  renderAt('/ui/dc1/acls/auth-methods/create/edit', <Acls />);
  await screen.findByText('No binding rules');
  fill('Bind DN', 'cn=x ');
  submit();
  await waitFor(() =>
    expect(writes()).toEqual([
      ['/v1/acl/auth-method/create?', { ...method, Config: { ...Config, BindDN: 'cn=x' } }],
    ]),
  );
  expect(() => joinConfig('ldap', { ...splitConfig('ldap'), other: '[]' })).toThrow('JSON object');
});

it('shows who may discover whom, and does not overwrite a segment on creation', async () => {
  mockApi({
    '/v1/segments': [
      { Name: 'ops', Discover: ['*'] },
      { Name: 'web', Discover: ['db'] },
    ],
    '/v1/segments/members': [],
  });
  renderAt('/ui/dc1/segments', <Segments />);
  const { rows } = (await screen.findByLabelText('Discovery')) as HTMLTableElement;
  const marks = [...rows]
    .slice(1)
    .map((row) =>
      [...row.querySelectorAll('td')]
        .map((cell) => (cell.querySelector('[aria-label=Allowed]') ? 'x' : '-'))
        .join(''),
    );
  expect(marks).toEqual(['x---', '-x--', 'xxxx', 'x--x']); // db, default, ops, web
  await click('Create segment');
  fill('Name', 'web');
  submit();
  await screen.findByText('The segment web already exists.');
});

it('fills the gaps of a trend, and sums the smallest namespaces', async () => {
  const Rows = [1, 2, 3, 4, 5, 6].map((n) => ({
    Namespace: `n${n}`,
    Total: amounts(n),
    Points: [{ ...amounts(n), Time: '2026-01-02T00:00:00Z' }],
  }));
  const report = {
    From: '2026-01-01T00:00:00Z',
    To: '2026-01-03T10:00:00Z',
    Currency: 'EUR',
    Total: amounts(21),
    Rows,
  };
  const { lines } = trendOf(report, 'Cost', 'day');
  expect([lines[0], lines[4]]).toMatchObject([
    { label: 'n6', values: [0, 6, 0] },
    { label: '2 others', values: [0, 3, 0] },
  ]);
  expect(rangeOf('previous', Date.UTC(2026, 0, 31))).toMatchObject({
    from: '2025-12-01T00:00:00Z',
    to: '2026-01-01T00:00:00Z',
  });
  mockApi({ '/v1/usage': ({ query }) => (query.get('ns') === 'n1' ? report : reply(403)) });
  renderAt('/ui/dc1/usage?ns=n1', <Usage />);
  await screen.findByText('21.00 EUR');
});
