import { describe, expect, it } from 'vitest';
import { mockApi, page, renderAt, reply, requestsTo, screen, waitFor, within } from '../../test';
import Nodes from '.';
import type { Node } from '../services/model';
import { agentCheck, check, instance, node } from '../services/test/fixtures';
import { roundTrip } from './RoundTrip';

const coordinate = (Vec: number[], Adjustment = 0) => ({ Vec, Height: 0.001, Adjustment });

function show(shown: Node | undefined, agent = { Node: 'self' }) {
  mockApi({
    '/v1/browse/nodes': page(shown ? [shown] : []),
    '/v1/browse/instances': page([instance()]),
    '/v1/browse/sessions': page([
      { ID: 's1', Name: 'cron', TTL: '', Behavior: 'release', Locks: 2 },
    ]),
    '/v1/coordinate/node/self': [{ Coord: coordinate([0, 0]) }],
    '/v1/coordinate/node/w1': [{ Coord: coordinate([0.003, 0.004]) }],
    'PUT /v1/*': true,
  });
  return renderAt('/ui/dc1/nodes/w1', <Nodes />, { agent });
}

describe('nodes', () => {
  it('lists nodes by metadata and marks the leader', async () => {
    mockApi({
      '/v1/browse/nodes': page([node('w1', { Agent: true }), node('w2', { Maintenance: true })]),
      '/v1/browse/instances': page([instance({}, { Port: 8300 })]),
      '/v1/status/leader': () => reply(200, '"10.0.0.1:8300"'),
    });
    renderAt('/ui/dc1/nodes?node-meta=rack:r1', <Nodes />);
    expect((await screen.findByText('leader')).closest('td')!.textContent).toBe('w1leader');
    screen.getByRole('row', { name: /w2 no agent Maintenance/ });
    expect(requestsTo('/v1/browse/nodes')[0]!.query.get('node-meta')).toBe('rack:r1');
  });

  it('shows instances, sessions, metadata and the round-trip time', async () => {
    show(node('w1', { Agent: true, Meta: { rack: 'r1' }, Checks: [agentCheck()] }));
    await screen.findByText('About 7 ms from self');
    const target = async (name: string) =>
      (await screen.findByRole('link', { name })).getAttribute('href');
    expect(await target('web-1')).toBe('/ui/dc1/services/web/instances/w1/web-1');
    expect(await target('Manage sessions')).toBe('/ui/dc1/sessions?node=w1');
    expect(await target('r1')).toBe('/ui/dc1/nodes?node-meta=rack%3Ar1');
  });

  it('ignores adjustments that make the round-trip time negative', () => {
    expect(roundTrip(coordinate([0], 0.001), coordinate([0]))).toBeCloseTo(0.003, 6);
    expect(roundTrip(coordinate([0], -1), coordinate([0]))).toBeCloseTo(0.002, 6);
  });

  it('suggests logging in when ACLs may hide every node', async () => {
    mockApi({ '/v1/browse/*': page([]) });
    renderAt('/ui/dc1/nodes', <Nodes />, { agent: { ACLsEnabled: true } });
    await screen.findByText(/hidden until you log in/);
    screen.getByRole('button', { name: 'Log in' });
  });

  it('reports a missing node', async () => {
    show(undefined);
    await screen.findByText('Node not found');
  });

  it('states what deregistration removes and requires the name', async () => {
    const { user } = show(node('w1', { Agent: true, Services: 3, Checks: [agentCheck()] }));
    await user.click(await screen.findByRole('button', { name: 'Deregister' }));
    const dialog = within(screen.getByRole('dialog'));
    await dialog.findByText(/^1 session; locked keys/);
    dialog.getByText(/^3 service instances/);
    dialog.getByText('1 node check');
    dialog.getByText(/is running and will register the node again/);
    await user.click(dialog.getByRole('button', { name: 'Deregister node' }));
    expect(requestsTo('/v1/catalog/deregister', 'PUT')).toEqual([]);
    await user.type(dialog.getByRole('textbox'), 'w1{Enter}');
    await waitFor(() => expect(location.pathname).toBe('/ui/dc1/nodes'));
    expect(requestsTo('/v1/catalog/deregister', 'PUT')[0]!.body).toBe('{"Node":"w1"}');
  });

  it('shows the reason for maintenance and ends it', async () => {
    const Checks = [check({ CheckID: '_node_maintenance', ServiceID: '', Notes: 'new disk' })];
    const { user } = show(node('w1', { Maintenance: true, Checks }), { Node: 'w1' });
    const notice = await screen.findByText('The node is in maintenance.');
    expect(notice.parentElement!.textContent).toContain('new disk');
    await user.click(await screen.findByRole('button', { name: 'End maintenance' }));
    await user.click(
      within(screen.getByRole('dialog')).getByRole('button', { name: 'End maintenance' }),
    );
    expect(String(requestsTo('/v1/agent/maintenance', 'PUT')[0]!.query)).toBe('enable=false');
  });
});
