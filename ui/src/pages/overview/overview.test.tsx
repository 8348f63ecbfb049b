import { describe, expect, it } from 'vitest';
import { mockApi, page, pushLive, renderAt, reply, requests, screen, waitFor } from '../../test';
import Overview from '.';
import { agentCheck, check, instance, node, service } from '../services/test/fixtures';
import { formatContact } from './Cluster';

const totals = (Total: number, Critical = 0) => ({
  Total,
  Critical,
  Warning: 0,
  Passing: Total - Critical,
});
const summary = (Services = totals(20), Nodes = totals(3)) => ({
  Services,
  Instances: totals(40),
  Nodes,
});
const peer = (n: number, fields: object) => ({
  ID: `${n}`,
  Node: `s${n}`,
  Address: `10.0.0.${n}:8300`,
  Voter: true,
  ...fields,
});

const HEALTHY = {
  '/v1/alerts': [],
  '/v1/browse/summary': summary(),
  '/v1/browse/services': page([]),
  '/v1/browse/nodes': page([]),
  '/v1/browse/instances': page([
    instance({ Node: { Node: 's1', Address: '10.0.0.1' } }, { Port: 8300 }),
  ]),
  '/v1/status/leader': reply(200, '"10.0.0.1:8300"'),
  '/v1/operator/dr': {},
  '/v1/cluster/peers': {
    Peers: [peer(2, { Lag: 1200, LastContact: '1m30s' }), peer(1, { Leader: true })],
  },
  '/v1/operator/autopilot/state': {
    Healthy: false,
    FailureTolerance: 0,
    Servers: { a: { Name: 's1', Healthy: true }, b: { Name: 's2', Healthy: false } },
  },
};

function show(routes: Parameters<typeof mockApi>[0] = {}) {
  mockApi({ ...HEALTHY, ...routes });
  renderAt('/ui/dc1/overview', <Overview />);
}

describe('overview', () => {
  it('starts every request at once, and limits each list', async () => {
    const never = () => new Promise(() => {});
    show(Object.fromEntries(Object.keys(HEALTHY).map((path) => [path, never])));
    await waitFor(() =>
      expect(requests.map((r) => r.path).sort()).toEqual(Object.keys(HEALTHY).sort()),
    );
    const lists = requests.filter(({ path }) => /browse\/(?!summary)/.test(path));
    expect(lists.map(({ query }) => query.has('limit'))).toEqual([true, true, true]);
  });

  it('shows a failure as it happens, and prefers it to maintenance as the cause', async () => {
    show();
    await screen.findByText('All services are healthy');
    const planned = instance({
      Maintenance: true,
      Checks: [check({ Status: 'critical', Output: 'planned' })],
    });
    const broken = instance({ Checks: [check({ Status: 'critical', Output: '<b>refused</b>' })] });
    mockApi({ '/v1/browse/instances': page([planned, broken]) });
    await waitFor(() =>
      pushLive('/v1/browse/services', page([service('web', { Status: 'critical' })])),
    );
    pushLive(
      '/v1/browse/nodes',
      page([node('w9', { Services: 4, Checks: [agentCheck('critical')] })]),
    );
    pushLive('/v1/browse/summary', summary(totals(20, 9), totals(3, 1)));
    await screen.findByText('<b>refused</b>');
    screen.getByText('9 services and 1 node need attention in dc1.');
    screen.getByText('Showing 1 of 9');
    screen.getByRole('row', { name: /w9.*4 instances Serf Health Status/ });
  });

  it('shows lag, server health and failure tolerance', async () => {
    show();
    await screen.findByRole('row', { name: /s2 Unhealthy Voter .* 1,200 entries 1.5 min ago/ });
    screen.getByRole('row', { name: /s1 Healthy Leader/ });
    screen.getByText('Losing a voter loses quorum');
  });

  it('names the leader without operator:read', async () => {
    const denied = reply(403, 'Permission denied');
    show({ '/v1/cluster/peers': denied, '/v1/operator/autopilot/state': denied });
    await screen.findByText('Requires operator:read');
    await screen.findByRole('link', { name: /^Leader.* s1/ });
    screen.getByText('All services are healthy');
  });

  it('does not call an empty or hidden catalog healthy', async () => {
    show({ '/v1/browse/summary': summary(totals(0)) });
    await screen.findByText('No services to show');
    expect(screen.queryByText(/services are healthy/)).toBeNull();
  });

  it('shows no outdated roles or lag without a leader', async () => {
    show({ '/v1/status/leader': reply(200, '""') });
    await screen.findByText('No leader');
    await screen.findByRole('row', { name: /s1 Unknown Voter/ });
    screen.getByText('Unknown without a leader');
    expect(screen.queryByText(/entries/)).toBeNull();
  });

  it('rounds Go durations', () => {
    expect(['14.912554ms', '8.2µs', '0s', 'never'].map(formatContact)).toEqual([
      '14.9 ms ago',
      '8.2 µs ago',
      '0 ms ago',
      'never',
    ]);
  });
});
