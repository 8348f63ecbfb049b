import { beforeEach, describe, expect, it, vi } from 'vitest';
import MigrationPage from '.';
import { App } from '../../app/App';
import { navigate, setToken } from '../../lib';
import {
  act,
  grant,
  mockApi,
  pushLive,
  renderAt,
  reply,
  requestsTo,
  screen,
  subscriptions,
  waitFor,
} from '../../test';
import Kv from '../kv';
import { DeleteFolderDialog } from '../kv/DeleteDialogs';
import { Sessions as NodeSessions } from '../nodes/Sessions';
import Sessions from '../sessions';
import { PATH } from './model';

const migration = (fields = {}, report = {}) => ({
  Phase: 'forwarding',
  Consul: { Servers: ['10.0.0.1:8501'], HTTPS: true },
  BridgeActive: true,
  Report: {
    OnConsul: { Count: 2, Names: ['web-2', 'web-3'] },
    OnKonsul: { Count: 1, Names: ['web-1'] },
    Problems: { Count: 1, Names: ['node db-1: service x differs'] },
    Lag: 0,
    NextStep: 'Move the next machine.',
    ...report,
  },
  ...fields,
});
const NONE = { Phase: 'none' };

describe('page', () => {
  const stats = () => [...document.querySelectorAll('.stat-value')].map((s) => s.textContent);
  const UNKNOWN = Array<string>(4).fill('Unknown');
  function show(response: object, text: string | RegExp = 'Next step:') {
    mockApi({ [PATH]: response });
    renderAt('/ui/dc1/migration', <MigrationPage />);
    return screen.findByText(text);
  }

  it.each([
    ['forwarding', 'Consul', /forwards requests/],
    ['preparing', 'Consul', /is copying/],
    ['holding', 'Consul', /is holding writes/],
    ['cut-over', 'Konsul', /is complete/],
  ])('shows the report in the phase %s', async (Phase, owner, detail) => {
    await show(migration({ Phase }), detail);
    expect(stats()).toEqual([owner, '2', '1', 'Under 1 s', '1']);
    expect(screen.getByText('On Consul').closest('section')!.textContent).toMatch(/web-2web-3$/);
    expect(screen.getByText('On Konsul').closest('section')!.textContent).toMatch(/web-1$/);
    screen.getByText('node db-1: service x differs');
    screen.getByText('Move the next machine.');
  });

  it('follows changes, with empty and truncated lists', async () => {
    await show(migration());
    const report = {
      OnConsul: { Count: 0, Names: null },
      OnKonsul: { Count: 1250, Names: Array.from({ length: 50 }, (_, i) => `web-${i}`) },
      Problems: { Count: 0, Names: [] },
      Lag: 12e9,
      NextStep: 'Run `konsulctl migrate cut-over`.',
    };
    await waitFor(() => pushLive(PATH, migration({}, report)));
    expect(stats()).toEqual(['Consul', '0', '1,250', '12 s', '0']);
    screen.getByText('None');
    screen.getByText('1,200 more not shown');
    screen.getByText('konsulctl migrate cut-over', { selector: 'code' });
    expect(screen.queryByRole('heading', { name: 'Problems' })).toBeNull();
  });

  it.each([
    ['forwarding', 'konsulctl migrate bridge'],
    ['cut-over', 'konsulctl migrate finish'],
  ])('shows no outdated report without a bridge in the phase %s', async (Phase, command) => {
    await show(migration({ Phase, BridgeActive: false }), command);
    screen.getByText('No bridge is active.');
    expect(stats().slice(1)).toEqual(UNKNOWN);
    expect(screen.queryByText(/web-|db-1|Move the next/)).toBeNull();
  });

  it('waits for the first report', async () => {
    await show(migration({}, { NextStep: '' }), /first report/);
    expect(stats()).toEqual(['Consul', ...UNKNOWN]);
  });

  it.each([
    ['dc1 is not migrating', NONE],
    ['dc1 is not migrating', reply(404)],
    ['operator:read', reply(403, 'Permission denied')],
  ])('shows "%s" for %j', async (text, response) => {
    await show(response, text);
    expect(stats()).toEqual([]);
  });
});

describe('navigation', () => {
  const link = () => screen.queryByRole('link', { name: 'Migration' });
  const open = () => renderAt('/ui/dc1/unknown', <App />, { token: 't', toasts: false });
  beforeEach(() => {
    mockApi({ '/v1/status/leader': '10.0.0.1:8300' });
    grant('operator:read');
  });

  it.each([NONE, reply(404), reply(403)])('shows nothing after one request: %j', async (sent) => {
    vi.useFakeTimers({ shouldAdvanceTime: true });
    mockApi({ [PATH]: sent });
    const { user } = open();
    await waitFor(() => expect(requestsTo(PATH)).toHaveLength(1));
    await vi.advanceTimersByTimeAsync(20_000);
    await act(() => navigate('/ui/dc1/unknown?ns=team'));
    document.dispatchEvent(new Event('visibilitychange'));
    await user.keyboard('{Control>}k{/Control}');
    await vi.advanceTimersByTimeAsync(1000);
    screen.getByRole('dialog');
    expect(screen.queryByText(/Migration|Permission denied|Not found/)).toBeNull();
    expect(requestsTo(PATH)).toHaveLength(1);
    expect(subscriptions(PATH)).toEqual([]);
  });

  it('sends no request until the token has operator:read', async () => {
    grant('peering:read');
    mockApi({ [PATH]: migration() });
    open();
    await screen.findByText('Peers');
    expect(requestsTo(PATH)).toEqual([]);
    grant('operator:read');
    await act(() => setToken('operator'));
    await waitFor(() => expect(link()).not.toBeNull());
  });

  it('links to the page only in the migrating datacenter, until the migration ends', async () => {
    mockApi({ [PATH]: ({ query }) => (query.has('dc') ? NONE : migration()) });
    const { user } = open();
    await waitFor(() => expect(link()).not.toBeNull());
    await act(() => navigate('/ui/dc2/unknown'));
    expect(link()).toBeNull();
    await act(() => navigate('/ui/dc1/unknown'));
    await user.click(await screen.findByRole('link', { name: 'Migration' }));
    await waitFor(() => pushLive(PATH, NONE));
    screen.getByText('dc1 is not migrating');
    expect(link()).toBeNull();
  });
});

describe('while Consul owns the keys', () => {
  const REASON = 'Consul owns the keys, sessions and locks until the cut-over.';
  it.each([
    ['kv', <Kv />],
    ['kv/app/', <Kv />],
    ['kv/a%0Ab/edit', <Kv />],
    ['kv?q=a', <Kv />],
    ['search?q=a', <Kv />],
    ['kv/deleted/', <DeleteFolderDialog prefix="deleted/" onClose={() => {}} />],
    ['sessions', <Sessions />],
    ['sessions?tab=locks', <Sessions />],
    ['nodes/web-1', <NodeSessions node="web-1" />],
  ])('%s shows the reason instead of an empty result', async (path, content) => {
    mockApi({ '/v1/browse/*': reply(409, REASON), '/v1/search/kv': reply(409, REASON) });
    renderAt(`/ui/dc1/${path}`, content);
    await screen.findByText(REASON);
    const empty = /No (keys|sessions|locks|match)|is empty|does not exist|0 (keys|matches)/;
    expect(document.body.textContent).not.toMatch(empty);
  });
});
