import { describe, expect, it } from 'vitest';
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
import Services from '.';
import { agentCheck, check, instance, service } from './test/fixtures';

const lastQuery = (path: string) => requestsTo(path).at(-1)!.query;

describe('service list', () => {
  it('shows names as text and follows changes', async () => {
    mockApi({ '/v1/browse/services': page([service('<b>a/b</b>')]) });
    renderAt('/ui/dc1/services', <Services />);
    const link = await screen.findByRole('link', { name: '<b>a/b</b>' });
    expect(link.getAttribute('href')).toBe('/ui/dc1/services/%3Cb%3Ea%2Fb%3C%2Fb%3E');
    const failed = service('<b>a/b</b>', { Status: 'critical', Passing: 1, Critical: 1 });
    await waitFor(() => pushLive('/v1/browse/services', page([failed])));
    await screen.findByRole('img', { name: '1 critical, 1 passing' });
  });

  it('keeps filters in the URL and sends them to the agent', async () => {
    mockApi({
      '/v1/browse/services': ({ query }) =>
        page(query.has('status') ? [] : [service('web', { Tags: ['v1', 'v2'] })]),
    });
    const { user } = renderAt('/ui/dc1/services?tag=v1&sort=name', <Services />);
    await user.click(await screen.findByRole('link', { name: 'v2' }));
    expect(lastQuery('/v1/browse/services').getAll('tag')).toEqual(['v1', 'v2']);
    await user.click(screen.getByRole('button', { name: 'Remove filter v1' }));
    await user.click(screen.getByRole('button', { name: 'Critical' }));
    await screen.findByText('No services match the filters');
    expect(String(lastQuery('/v1/browse/services'))).toBe(
      'fold-sidecars=&status=critical&tag=v2&sort=name&limit=50',
    );
    await user.click(screen.getByRole('button', { name: 'Clear filters' }));
    expect(location.search).toBe('?sort=name');
  });
});

describe('service page', () => {
  it('shows roles, lag and sources, and warns of two primaries', async () => {
    const member = (ID: string, role: string, Output: string) =>
      instance(
        { Checks: [check({ Type: 'redis', Output })] },
        { ID, Tags: [role], Meta: { 'external-source': 'aws-rds' } },
      );
    mockApi({
      '/v1/browse/services': page([service('db', { Primaries: 2 })]),
      '/v1/browse/instances': page([
        member('a', 'primary', 'Redis a: primary'),
        member('b', 'replica', 'Redis b: replica, lag 1.5s (checked by n1)'),
        instance({}, { ID: 'unchecked', Tags: ['replica'] }),
      ]),
    });
    renderAt('/ui/dc1/services/db', <Services />);
    await screen.findByText('2 instances are primary.');
    const rows = within(await screen.findByRole('table', { name: 'Instances' })).getAllByRole(
      'row',
    );
    expect(rows[1]!.textContent).toContain('from aws-rdsPassingprimary');
    expect(rows[2]!.textContent).toContain('Passingreplica, lag 1.5s');
    expect(rows[3]!.textContent).not.toContain('Passingreplica');
  });

  it('shows that the results of an instance are stale', async () => {
    const Node = { Node: 'n', Address: '', Meta: { 'konsul-stale-since': '2020-01-01T00:00:00Z' } };
    mockApi({
      '/v1/browse/services': page([service('db')]),
      '/v1/browse/instances': page([instance({ Node }, { ID: 'a' }), instance({}, { ID: 'b' })]),
    });
    renderAt('/ui/dc1/services/db', <Services />);
    const table = await screen.findByRole('table', { name: 'Instances' });
    const rows = within(table).getAllByRole('row');
    expect(rows[1]!.textContent).toContain('Stale last current');
    expect(rows[2]!.textContent).not.toContain('Stale');
  });

  it('links to the dashboard and shows a failing node check on the instance', async () => {
    const Checks = [check(), { ...agentCheck('critical'), Output: 'Agent not live' }];
    mockApi({
      '/v1/browse/services': page([service('a&b')]),
      '/v1/browse/instances': page([instance({ Status: 'critical', Checks })]),
    });
    const agent = {
      DashboardURLTemplates: { service: 'https://g/{{Service.Name}}/{{Datacenter}}' },
    };
    renderAt('/ui/dc1/services/a%26b', <Services />, { agent });
    const table = await screen.findByRole('table', { name: 'Instances' });
    expect(table.textContent).toContain('Serf Health StatusAgent not live');
    expect(lastQuery('/v1/browse/instances').get('service')).toBe('a&b');
    const link = screen.getByRole('link', { name: 'Open dashboard' });
    expect(link.getAttribute('href')).toBe('https://g/a%26b/dc1');
  });

  it('shows an invalid expression at its field and keeps the text', async () => {
    const message = 'Failed to create boolean expression evaluator: bad';
    mockApi({
      '/v1/browse/services': page([service('web')]),
      '/v1/browse/instances': ({ query }) =>
        query.has('filter') ? reply(500, message) : page([instance()]),
    });
    const { user } = renderAt('/ui/dc1/services/web', <Services />);
    const field = screen.getByLabelText<HTMLInputElement>('Filter expression');
    await user.type(field, 'oops{Enter}');
    await screen.findByText(message);
    expect([field.value, field.getAttribute('aria-invalid')]).toEqual(['oops', 'true']);
    expect(screen.queryByRole('table')).toBeNull();
  });

  it('reports a missing service', async () => {
    mockApi({ '/v1/browse/*': page([]) });
    renderAt('/ui/dc1/services/gone', <Services />);
    await screen.findByText('Service not found');
  });
});

describe('instance page', () => {
  const URL = '/ui/dc1/services/web/instances/w1/web-1';
  const change = (CheckID: string, Status: string) => ({
    Time: '',
    Index: 1,
    CheckID,
    Status,
    Output: '',
  });
  const explanation = {
    Node: 'w1',
    ServiceID: 'web-1',
    Returned: false,
    Why: ['check "ping" is critical'],
    Checks: [{ CheckID: 'ping', Name: 'Ping' }],
    History: [change('', 'registered'), change('ping', 'critical')],
  };

  it('shows output, addresses, reasons and history, and explains other queries', async () => {
    const Checks = [check({ Status: 'critical', Output: '<img src=x>' })];
    const TaggedAddresses = { wan: { Address: '192.0.2.1', Port: 443 } };
    const elsewhere = { ...explanation, Node: 'w0', Why: ['another node'] };
    mockApi({
      '/v1/browse/instances': page([
        instance({ Checks }, { TaggedAddresses, Meta: { rev: 'abc' } }),
      ]),
      '/v1/health/explain/web%2Fweb-1': ({ query }) => ({
        Instances: [elsewhere, { ...explanation, Returned: !query.has('passing') }],
      }),
    });
    const { user } = renderAt(URL, <Services />);
    expect((await screen.findByRole('list', { name: 'Reasons' })).textContent).toBe(
      'check "ping" is critical',
    );
    expect(screen.getByRole('group', { name: 'output of Ping' }).textContent).toBe('<img src=x>');
    screen.getByText('192.0.2.1:443');
    screen.getByText('abc');
    const rows = within(screen.getByRole('table', { name: 'Health history' })).getAllByRole('row');
    expect(rows.slice(1).map((row) => row.textContent)).toEqual([
      '–CriticalPing',
      '–RegisteredInstance',
    ]);

    await user.click(screen.getByLabelText('Only passing instances'));
    await screen.findByText(/includes the instance. Its node has no agent/);
    await user.type(screen.getByLabelText('Required tags'), 'a, b,');
    await user.type(screen.getByLabelText('Filter expression'), 'x{Enter}');
    expect(String(lastQuery('/v1/health/explain/web%2Fweb-1'))).toBe(
      'node=w1&tag=a&tag=b&filter=x',
    );
  });

  it('still explains a deregistered instance', async () => {
    mockApi({
      '/v1/browse/instances': page([]),
      '/v1/health/explain/*': { Instances: [{ ...explanation, Why: ['it was deregistered'] }] },
    });
    renderAt(URL, <Services />);
    await screen.findByText('it was deregistered');
    screen.getByText('Instance not found');
    expect(screen.queryByRole('button', { name: 'Deregister' })).toBeNull();
  });
});
