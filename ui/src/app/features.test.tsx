import { beforeEach, expect, it, vi } from 'vitest';
import { enabledOperations, OPERATIONS } from '../pages/api/spec';
import { UNLIMITED } from '../pages/namespaces/model';
import { mockApi, page, renderAt, reply, requests, screen, within } from '../test';
import { App } from './App';

vi.mock('../pages/metrics/ChartCard', () => ({ ChartCard: () => null }));

const ALL = 'alerts anomalies edge eureka graphql metering portal remediation timeline'.split(' ');
const ALERT = { ID: 'a', Service: 'web', Subject: 'web', Severity: 'critical' };

const open = (path: string, DisabledFeatures?: string[]) =>
  renderAt(`/ui/dc1/${path}`, <App />, { agent: { DisabledFeatures }, toasts: false });
const sentTo = (prefix: string) => requests.filter(({ path }) => path.startsWith(prefix));
const main = () => within(screen.getByRole('main'));

beforeEach(() =>
  mockApi({
    '/v1/status/leader': '10.0.0.1:8300',
    '/v1/browse/services': page([]),
    '/v1/portal/services': page([]),
    '/v1/alerts': [ALERT],
    '/v1/namespace/a': { Name: 'a', Meta: {}, Quota: UNLIMITED },
    '/v1/remediation/run/7': { ID: 7, Service: 'web', Status: 'done' },
  }),
);

it('hides sections from the navigation, shortcuts and palette', async () => {
  mockApi({ '/v1/browse/nodes': page([{ Node: 'edge-1', Status: 'passing' }]) });
  const hidden = /Alerts|Anomalies|Remediation|Capacity|Portal|Usage|Edge/;
  const { user } = open('unknown', ALL);
  await screen.findByText('Metrics');
  expect(screen.getByLabelText('Main').textContent).toContain('IncidentsMetricsTraffic');
  expect(screen.getByLabelText('Main').textContent).not.toMatch(hidden);
  await user.keyboard('gr?');
  expect(location.pathname).toBe('/ui/dc1/unknown');
  expect(screen.getByRole('dialog').textContent).not.toMatch(hidden);
  await user.click(screen.getByLabelText('Close'));
  await user.keyboard('{Control>}k{/Control}edge');
  await screen.findByText('edge-1');
  expect(screen.getByRole('dialog').textContent).not.toMatch(hidden);
  expect(sentTo('/v1/portal')).toEqual([]);
});

it.each([
  ['alerts', 'alerts', '/v1/alert'],
  ['anomalies/web', 'anomalies', '/v1/anomal'],
  ['capacity/web', 'anomalies', '/v1/capacity'],
  ['remediation/7', 'remediation', '/v1/remediation'],
  ['edge', 'edge', '/v1/edge'],
  ['usage/idle', 'metering', '/v1/usage'],
  ['portal', 'portal', '/v1/portal'],
  ['services/web/about', 'portal', '/v1/portal'],
  ['services/web/timeline', 'timeline', '/v1/timeline'],
])('explains at %s that %s is disabled', async (path, feature, prefix) => {
  open(path, [feature]);
  await screen.findByText(`The feature "${feature}" is disabled`);
  screen.getByText('disable_features');
  expect(sentTo(prefix)).toEqual([]);
});

const ELSEWHERE = [
  ['overview', 'alerts', 'Overview', 'Firing alerts'],
  ['portal/teams/ops', 'alerts', 'Failed rules', 'Firing alerts'],
  ['services/web', 'timeline', 'Routing', 'Timeline'],
  ['anomalies/web', 'timeline', 'web healthy', 'Timeline'],
  ['namespaces/a', 'metering', 'Key/Value', 'Usage'],
];

it.each(ELSEWHERE)('%s omits the parts for %s', async (path, feature, ready, text) => {
  open(path, [feature]);
  await main().findByText(ready);
  expect(main().queryByText(text)).toBeNull();
  expect(sentTo('/v1/alert')).toEqual([]);
});

it.each(ELSEWHERE)('%s has the parts for %s with an older agent', async (path, _, __, text) => {
  open(path);
  await main().findAllByText(text);
});

it.each(['overview', 'remediation/7'])('%s links to a service without a timeline', async (path) => {
  open(path, ['timeline']);
  expect((await main().findByText('web')).getAttribute('href')).toBe('/ui/dc1/services/web');
});

it.each(ALL.filter((name) => name !== 'graphql'))('the API explorer omits %s', async (feature) => {
  open('api', [feature]);
  const count = enabledOperations().length;
  expect(count).toBeLessThan(OPERATIONS.length);
  const list = await screen.findByLabelText('Operations');
  expect(list.querySelectorAll('a')).toHaveLength(count);
  await screen.findByText(new RegExp(`Documents ${count} HTTP`));
});

it.each(['overview', 'alerts'])('%s shows the message of a 501 response', async (path) => {
  mockApi({
    '/v1/alert*': reply(501, 'Disabled on n1'),
    '/v1/alerts': reply(501, 'Disabled on n1'),
  });
  open(path);
  await screen.findAllByText(/Disabled on n1/);
  expect(screen.queryByText(/Disconnected|unreachable/)).toBeNull();
});
