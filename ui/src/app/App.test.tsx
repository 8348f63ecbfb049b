import { beforeEach, expect, it } from 'vitest';
import { PageHeader } from '../components';
import { agentInfo } from '../lib/session';
import {
  mockApi,
  page,
  renderAt,
  reply,
  screen,
  socket,
  subscriptions,
  waitFor,
  within,
} from '../test';
import { App } from './App';
import { SECTIONS } from './sections';

const open = (url = '/ui/dc1/overview') => renderAt(url, <App />, { toasts: false });
const heading = (name: string) => screen.findByRole('heading', { name, level: 1 });

beforeEach(() => {
  // Pages have their own tests.
  for (const section of SECTIONS) section.Page = () => <PageHeader title={section.label} />;
  mockApi({ '/v1/status/leader': '10.0.0.1:8300', '/v1/catalog/datacenters': ['dc1', 'dc2'] });
});

it('starts at the overview of the agent’s datacenter', async () => {
  mockApi({ '/v1/agent/ui': { ...agentInfo.get(), Datacenter: 'east' } });
  agentInfo.set(undefined);
  open('/ui/');
  await heading('Overview');
  expect(location.pathname).toBe('/ui/east/overview');
  expect(document.title).toBe('Overview · east · Konsul');
});

it('moves the focus on navigation and keeps the section in another datacenter', async () => {
  const { user } = open('/ui/dc1/unknown');
  await heading('Page not found');
  await user.click(screen.getByText('Nodes'));
  expect(document.activeElement?.id).toBe('main');
  await screen.findByText('dc2');
  await user.selectOptions(screen.getByLabelText('Datacenter'), 'dc2');
  expect(location.pathname).toBe('/ui/dc2/nodes');
});

it('stores only a verified token, for this tab, until logout', async () => {
  mockApi({
    '/v1/acl/token/self': ({ token }) =>
      token === 'good' ? { AccessorID: 'a', Description: 'Operator' } : reply(403, 'ACL not found'),
  });
  const { user } = open();
  await user.click(screen.getByText('Log in'));
  await user.keyboard('goo{Enter}');
  await screen.findByText(/This token is not valid/);
  expect(sessionStorage.getItem('konsul.token')).toBeNull();
  await user.keyboard('d {Enter}');
  await screen.findByText('Operator');
  expect(sessionStorage.getItem('konsul.token')).toBe('good');
  expect(localStorage.getItem('konsul.token')).toBeNull();
  await user.click(screen.getByLabelText('Log out'));
  expect(sessionStorage.getItem('konsul.token')).toBeNull();
});

it('reports a revoked token without waiting for a poll', async () => {
  mockApi({ '/v1/acl/token/self': { AccessorID: 'a', Description: 'Operator' } });
  renderAt('/ui/dc1/overview', <App />, { token: 'good', toasts: false });
  await screen.findByText('Operator');
  await waitFor(() => expect(subscriptions('/v1/acl/token/self')).toHaveLength(1));
  mockApi({ '/v1/acl/token/self': reply(403, 'ACL not found') });
  socket().emit({ ID: subscriptions('/v1/acl/token/self')[0]!.ID, Event: 'error', Status: 403 });
  await screen.findByText('Token not valid');
});

it('finds a service from the palette', async () => {
  mockApi({
    '/v1/browse/services': page([{ Name: 'pay/v2', Status: 'critical' }]),
    '/v1/browse/nodes': page([{ Node: 'pay-1', Status: 'passing' }]),
  });
  const { user } = open();
  await user.keyboard('{Control>}k{/Control}pay');
  await screen.findByText('pay/v2');
  await screen.findByText('pay-1');
  await user.keyboard('{ArrowUp}{ArrowDown}{Enter}');
  expect(location.pathname).toBe('/ui/dc1/services/pay%2Fv2');
  expect(screen.queryByRole('dialog')).toBeNull();
});

it('has single-key shortcuts that can be turned off', async () => {
  const { user } = open();
  await user.keyboard('gn?');
  const dialog = within(screen.getByRole('dialog'));
  await user.click(dialog.getByRole('checkbox'));
  await user.click(dialog.getByLabelText('Close'));
  await user.keyboard('gs');
  expect(location.pathname).toBe('/ui/dc1/nodes');
});

it('stores the theme', async () => {
  const { user } = open();
  await user.click(screen.getByText('Dark theme'));
  expect(document.documentElement.dataset.theme).toBe('dark');
  expect(localStorage.getItem('konsul.theme')).toBe('dark');
  await user.click(screen.getByText('System theme'));
  expect(document.documentElement.dataset.theme).toBe('light');
});

it.each([
  [/No leader \(dc1\)/, ''],
  [/Datacenter unreachable \(dc1\)/, reply(500, 'No path to datacenter')],
  [/The agent is not responding/, () => Promise.reject(new TypeError())],
])('reports %s', async (text, leader) => {
  open();
  await screen.findByText('Live');
  mockApi({ '/v1/status/leader': leader });
  socket().close();
  await screen.findByText(text);
});
