import { beforeEach, describe, expect, it } from 'vitest';
import { setToken } from '../lib';
import { resetPermissions } from '../lib/permissions';
import {
  grant,
  mockApi,
  page,
  renderAt,
  reply,
  requestsTo,
  screen,
  waitFor,
  within,
} from '../test';
import { App } from './App';

const GATED = ['Metrics', 'Segments', 'Federation', 'Peers', 'Backups', 'Chaos results'];
const asked = () => requestsTo('/v1/internal/acl/authorize', 'POST');
const open = (path: string, ACLsEnabled = true) =>
  renderAt(`/ui/dc1/${path}`, <App />, { token: 't', agent: { ACLsEnabled }, toasts: false });
const links = (selector = 'a') =>
  [...screen.getByLabelText('Main').querySelectorAll(selector)].map((a) => a.textContent);
const gated = () => links().filter((label) => GATED.includes(label!));

beforeEach(() => mockApi({ '/v1/status/leader': '10.0.0.1:8300' }));

describe('navigation', () => {
  it('shows the pages that the token can use, after one request', async () => {
    grant('agent:read server-1', 'key:read app/*');
    const { user } = open('unknown');
    expect(gated()).toEqual([]);
    await waitFor(() => expect(gated()).toEqual(['Metrics']));
    expect(links().slice(0, 6)).toEqual([
      'Overview',
      'Services',
      'Nodes',
      'Key/Value',
      'GitOps',
      'Access control',
    ]);
    expect(links('details a')).not.toContain('Access control');
    await user.keyboard('{Control>}k{/Control}');
    const palette = screen.getByRole('dialog').textContent;
    expect(GATED.filter((label) => palette!.includes(label))).toEqual(['Metrics']);
    expect(asked()).toHaveLength(1);
  });

  it('shows every page if the request fails', async () => {
    open('unknown');
    await waitFor(() => expect(gated()).toEqual(GATED));
  });

  it('shows every page at once without ACLs', () => {
    open('unknown', false);
    expect(gated()).toEqual(GATED);
  });

  it('opens Access control at the own permissions without acl:read', async () => {
    grant();
    open('acls');
    const tabs = await screen.findByLabelText('ACL objects');
    expect([location.pathname, tabs.textContent]).toEqual([
      '/ui/dc1/acls/effective',
      'Your permissions',
    ]);
  });

  it('redirects the GitOps tab of Key/Value', async () => {
    open('kv/?tab=gitops&ns=a');
    await screen.findByRole('heading', { name: 'GitOps' });
    expect(location.pathname + location.search).toBe('/ui/dc1/gitops?ns=a');
  });
});

it.each([
  ['a', false],
  ['b', true],
])('a denial in %s mentions other namespaces: %s', async (ns, mentioned) => {
  mockApi({
    '/v1/acl/token/self': { AccessorID: 'id', Description: 'Team a', Namespace: 'a' },
    '/v1/peerings': reply(403, 'Permission denied'),
  });
  open(`peers?ns=${ns}`);
  await screen.findByText('Team a');
  const state = (await screen.findByText('Permission denied')).parentElement!;
  await waitFor(() => expect(state.textContent!.includes('other namespaces')).toBe(mentioned));
});

describe('write buttons', () => {
  const Session = { ID: 's1', Name: 'lock', Node: 'n1', TTL: '', LockDelay: 0, Locks: 0 };
  const Node = { Node: 'n1', Address: '192.0.2.1', Checks: [], Services: 0, Status: 'passing' };
  const Instance = {
    Node,
    Service: { ID: 'web-1', Service: 'web' },
    Checks: [],
    Status: 'passing',
  };
  const Status = { State: 'running', Wave: 1, Devices: 0, Released: 0, Succeeded: 0, Failed: 0 };
  beforeEach(() =>
    mockApi({
      '/v1/peerings': [],
      '/v1/browse/sessions': page([Session]),
      '/v1/browse/nodes': page([Node]),
      '/v1/browse/instances': page([Instance]),
      '/v1/browse/kv': page([{ Key: 'app/a', Size: 1, Folder: false }]),
      '/v1/browse/tokens': page([{ AccessorID: 'id', Description: 'robot' }]),
      '/v1/connect/intentions': [{ SourceName: 'api', DestinationName: 'web', Action: 'allow' }],
      '/v1/config/service-defaults/web': { Kind: 'service-defaults', Name: 'web', ModifyIndex: 1 },
      '/v1/alerts': [{ ID: 'a', Rule: 'down', Service: 'web', Subject: 'web', Status: 'firing' }],
      '/v1/remediation/run/7': { ID: 7, Service: 'web', Status: 'waiting' },
      '/v1/edge/rollouts': [{ Name: 'sensor', Waves: [], Status }],
    }),
  );

  it.each([
    ['peers', 'Generate token', 'peering:write'],
    ['sessions', 'Invalidate lock', 'session:write n1'],
    ['nodes/n1', 'Deregister', 'node:write n1'],
    ['services/web/instances/n1/web-1', 'Start maintenance', 'service:write web'],
    ['services/web/instances/n1/web-1', 'Deregister', 'node:write n1'],
    ['kv/app/', 'Delete app/a', 'key:write app/a'],
    ['kv/app/', 'Delete folder', 'key:write app/*'],
    ['acls/tokens', 'Create token', 'acl:write'],
    ['intentions', /^Delete api/, 'intention:write web'],
    ['config/service-defaults/web', 'Delete', 'service:write web'],
    ['alerts', 'Silence down for web', 'service:write web'],
    ['remediation', 'Stop all', 'operator:write'],
    ['remediation/7', 'Approve', 'service:write web'],
    ['edge/rollouts', 'Pause sensor', 'service:write device-sensor'],
  ])('%s shows %s only with %s', async (path, name, permission) => {
    const control = () => {
      const main = within(screen.getByRole('main'));
      return main.queryByRole('button', { name }) ?? main.queryByRole('link', { name });
    };
    grant(permission);
    open(path);
    await waitFor(() => expect(control()).not.toBeNull());

    // The other token gets the same data, and is asked the same question.
    grant('agent:read server-1');
    setToken('reader');
    await waitFor(() => expect(control()).toBeNull());
    const resource = `"Resource":"${permission.split(':')[0]}"`;
    await waitFor(() =>
      expect(
        asked().some(
          ({ token, body }) =>
            token === 'reader' && body.includes(resource) && body.includes('write'),
        ),
      ).toBe(true),
    );
    await waitFor(() => expect(gated()).toEqual(['Metrics']));
    await new Promise((resolve) => setTimeout(resolve, 50));
    expect(control()).toBeNull();
  });

  it('lets a token with one prefix create keys only there', async () => {
    grant('key:write app/*');
    const { user } = open('kv/create');
    await user.type(await screen.findByLabelText('Key name'), 'ap/a');
    await screen.findByText('Your token lacks key:write on "ap/a".');
    const create = screen.getByRole<HTMLButtonElement>('button', { name: 'Create' });
    expect(create.disabled).toBe(true);
    await user.clear(screen.getByLabelText('Key name'));
    await user.type(screen.getByLabelText('Key name'), 'app/a');
    await waitFor(() => expect(asked().at(-1)!.body).toContain('"app/a"'));
    expect(create.disabled).toBe(false);
  });
});

describe('buttons that create an object of any name', () => {
  it.each([
    ['kv/', 'Create folder', 'key:write app/*'],
    ['intentions', 'Create intention', 'intention:write web'],
    ['config', 'Create entry', 'mesh:write'],
    ['events', 'Fire an event', 'event:write deploy'],
    ['remediation', 'Preview a run', 'service:write web'],
  ])('%s hides "%s" from a token that only reads', async (path, name, permission) => {
    grant(permission);
    const { unmount } = open(path);
    await screen.findByText(name);
    unmount();
    grant('agent:read server-1', permission.replace('write', 'read'));
    resetPermissions();
    open(path);
    await waitFor(() => expect(gated()).toEqual(['Metrics']));
    await screen.findByRole('heading', { level: 1 });
    await new Promise((resolve) => setTimeout(resolve, 50));
    expect(screen.queryByText(name)).toBeNull();
  });
});
