import { describe, expect, it } from 'vitest';
import {
  mockApi,
  page,
  pushLive,
  renderAt,
  reply,
  requests,
  screen,
  waitFor,
  within,
} from '../../test';
import Services from '.';
import type { Check } from './model';
import { agentCheck, check, instance } from './test/fixtures';

const ID = 'a/b c';
const maintenance = check({
  CheckID: `_service_maintenance:${ID}`,
  ServiceID: ID,
  Status: 'critical',
});
const listed = (Checks: Check[]) => page([instance({ Checks }, { ID })]);

const writes = () =>
  requests
    .filter(({ method }) => method === 'PUT')
    .map(({ path, query, body }) => [path, String(query), body && JSON.parse(body)]);

/** Opens a dialog on the page of an instance on w1, as served by the agent `Node` of dc1. */
async function open(button: string, Checks: Check[], { Node = 'other', dc = 'dc1' } = {}) {
  mockApi({
    '/v1/browse/instances': listed(Checks),
    '/v1/health/explain/*': { Instances: [] },
    'PUT /v1/*': true,
  });
  const url = `/ui/${dc}/services/web/instances/w1/a%2Fb%20c`;
  const { user } = renderAt(url, <Services />, { agent: { Node } });
  await user.click(await screen.findByRole('button', { name: button }));
  const dialog = within(screen.getByRole('dialog'));
  const press = (name: string) => user.click(dialog.getByRole('button', { name }));
  return { user, dialog, press };
}

describe('instance maintenance', () => {
  it('goes through the agent that serves the UI, and needs a reason', async () => {
    const { user, dialog, press } = await open('Start maintenance', [agentCheck()], { Node: 'W1' });
    await press('Start maintenance');
    expect(writes()).toEqual([]);
    await user.type(dialog.getByLabelText('Reason'), 'a&b{Enter}');
    await screen.findByText(/Maintenance started/);
    expect(writes()).toEqual([
      ['/v1/agent/service/maintenance/a%2Fb%20c', 'enable=true&reason=a%26b', ''],
    ]);
  });

  it('ends through the agent', async () => {
    const { press } = await open('End maintenance', [maintenance], { Node: 'w1' });
    await press('End maintenance');
    expect(writes()).toEqual([['/v1/agent/service/maintenance/a%2Fb%20c', 'enable=false', '']]);
  });

  it('shows a command for another agent, even a namesake in another datacenter', async () => {
    const { user, dialog } = await open('Start maintenance', [agentCheck()], {
      Node: 'w1',
      dc: 'dc2',
    });
    await user.type(dialog.getByLabelText('Reason'), 'new disk{Enter}');
    expect(dialog.getByRole('group', { name: 'command' }).textContent).toBe(
      "konsulctl maint -enable -service='a/b c' -reason='new disk'",
    );
    const link = dialog.getByRole<HTMLAnchorElement>('link', { name: "Open the agent's UI" });
    expect([link.hostname, link.pathname]).toEqual(['10.0.0.1', location.pathname]);
    expect(writes()).toEqual([]);
  });

  it('uses the catalog without an agent, and keeps the reason after a failure', async () => {
    const { user, dialog, press } = await open('Start maintenance', [], { dc: 'dc2' });
    mockApi({ 'PUT /v1/catalog/register': reply(403, 'Permission denied') });
    await user.type(dialog.getByLabelText('Reason'), 'disk');
    // A colleague's change must not turn the open dialog into its opposite.
    await waitFor(() => pushLive('/v1/browse/instances', listed([maintenance])));
    await press('Start maintenance');
    await dialog.findByText('Permission denied');
    expect(dialog.getByLabelText<HTMLInputElement>('Reason').value).toBe('disk');
    const Check = {
      CheckID: maintenance.CheckID,
      ServiceID: ID,
      Status: 'critical',
      Notes: 'disk',
    };
    expect(writes()).toMatchObject([
      ['/v1/catalog/register', 'dc=dc2', { Node: 'w1', SkipNodeUpdate: true, Check }],
    ]);
  });

  it('removes only the check when it ends in the catalog', async () => {
    const { press } = await open('End maintenance', [maintenance]);
    await press('End maintenance');
    expect(writes()).toEqual([
      ['/v1/catalog/deregister', '', { Node: 'w1', CheckID: maintenance.CheckID }],
    ]);
  });
});

describe('instance deregistration', () => {
  const fromCatalog = ['/v1/catalog/deregister', '', { Node: 'w1', ServiceID: ID }];

  it('counts the checks and warns that an agent registers the instance again', async () => {
    const { dialog, press } = await open('Deregister', [agentCheck(), check()]);
    dialog.getByText(/with 1 service check\./);
    dialog.getByText(/registers its instances again/);
    await press('Deregister instance');
    await waitFor(() => expect(location.pathname).toBe('/ui/dc1/services/web'));
    expect(writes()).toEqual([fromCatalog]);
  });

  it.each([
    [200, 1],
    [403, 1],
    [404, 2],
  ])('tries the local agent first (status %i)', async (status, count) => {
    const { press } = await open('Deregister', [agentCheck()], { Node: 'w1' });
    mockApi({ 'PUT /v1/agent/*': reply(status, status === 200 ? '' : 'Refused') });
    await press('Deregister instance');
    await screen.findByText(status === 403 ? 'Refused' : /^Deregistered/);
    const fromAgent = ['/v1/agent/service/deregister/a%2Fb%20c', '', ''];
    expect(writes()).toEqual([fromAgent, fromCatalog].slice(0, count));
  });
});
