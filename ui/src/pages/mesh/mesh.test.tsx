import { beforeEach, expect, it } from 'vitest';
import Mesh from '.';
import { mockApi, renderAt, requestsTo, screen } from '../../test';
import { REJECTIONS, ServiceRejections } from './Rejections';

const ROOTS = '/v1/connect/ca/roots';
const root = (Active: boolean, days: number) => ({
  ID: `${Active}${days}`,
  Name: 'CA',
  Active,
  NotAfter: new Date(Date.now() + days * 86_400_000).toISOString(),
});
const report = (n: number) => ({
  Node: `n${n}`,
  ProxyID: 'web-proxy',
  Service: 'web',
  Rejections: [{ Type: 'LDS', Message: `<i>error ${n}</i>` }],
});

beforeEach(() =>
  mockApi({
    '/v1/mesh/services': ['web'],
    '/v1/connect/intentions': [],
    [REJECTIONS]: [1, 2, 3, 4].map(report),
  }),
);

it.each([
  [true, 31, 'Active'],
  [true, 29, 'Active, expires soon'],
  [true, -1, 'Active, expired'],
  [false, 1, 'Previous, still trusted'],
])('shows a root (active: %s) with %d days left as "%s"', async (active, days, text) => {
  mockApi({ [ROOTS]: { TrustDomain: 'a.consul', Roots: [root(active, days)] } });
  renderAt('/ui/dc1/mesh', <Mesh />);
  await screen.findByText(text);
  await screen.findByText('<i>error 4</i>');
});

it('does not create the CA of an unused mesh', async () => {
  mockApi({ '/v1/mesh/services': [], [ROOTS]: { TrustDomain: 'a.consul', Roots: [] } });
  const { user } = renderAt('/ui/dc1/mesh', <Mesh />);
  const show = await screen.findByText('Show the roots');
  expect(requestsTo(ROOTS)).toEqual([]);
  await user.click(show);
  await screen.findByText('Trust domain a.consul');
});

it("shows a service's first rejections", async () => {
  renderAt('/ui/dc1/services/web', <ServiceRejections service="web" />);
  await screen.findByText('4 proxies rejected a configuration update.');
  expect(screen.getAllByText(/<i>error/)).toHaveLength(3);
  expect(requestsTo(REJECTIONS)[0]!.query.get('service')).toBe('web');
});

it('queries the rejections of the selected namespace', async () => {
  renderAt('/ui/dc1/services/web?ns=team', <ServiceRejections service="web" />);
  await screen.findByText(/^4 proxies/);
  expect(requestsTo(REJECTIONS)[0]!.query.get('ns')).toBe('team');
});
