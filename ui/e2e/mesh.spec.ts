// A separate agent serves these pages: intentions apply to the whole cluster.
import { until, type Agent } from './support/agent';
import { audit } from './support/audit';
import { expect, test } from './support/fixtures';
import { button, dialog, group, link, notifications, row, table, textbox } from './support/ui';

const exact = (source: string, destination: string) =>
  `/v1/connect/intentions/exact?source=${source}&destination=${destination}`;

let agent: Agent;
const at = (path: string) => `${agent.url}/ui/dc1/${path}`;

test.use({ token: '' });
test.beforeAll(async ({ sandbox }) => {
  agent = await sandbox.add('mesh', ['-dev']).start();
  await until('a leader', async () => (await agent.get<[]>('/v1/catalog/service/consul')).length);
  const services = { web: ['api', 'cache', 'db'], api: ['db'], cache: [], db: [] };
  for (const [name, upstreams] of Object.entries(services)) {
    const Proxy = {
      DestinationServiceName: name,
      Upstreams: upstreams.map((DestinationName, i) => ({
        DestinationName,
        LocalBindPort: 9000 + i,
      })),
    };
    for (const Service of [
      { Service: name, Port: 80 },
      { Kind: 'connect-proxy', Service: `${name}-sidecar-proxy`, Port: 21000, Proxy },
    ]) {
      await agent.put('/v1/catalog/register', { Node: 'host', Address: '192.0.2.1', Service });
    }
  }
  await agent.put('/v1/config', { Kind: 'service-defaults', Name: 'api', Protocol: 'http' });
  await agent.put(exact('*', 'db'), { Action: 'deny', Description: 'Closed by default' });
  await agent.put(exact('api', 'db'), { Action: 'allow' });
});
test.afterAll(() => agent.kill());

test('creates an L7 intention, resolves a conflict and deletes it', async ({ page }) => {
  await page.goto(at('intentions'));
  await button(page, 'Create intention').click();
  await dialog(page).getByLabel('Source', { exact: true }).fill('shop');
  await dialog(page).getByLabel('Destination').fill('api');
  await button(dialog(page), 'HTTP permissions').click();
  await textbox(page, 'Path').fill('/orders');
  await group(page, 'Methods').getByLabel('POST').check();
  await button(page, 'Add header').click();
  await textbox(page, 'Header').fill('x-team');
  await textbox(page, 'Value').fill('a');
  await audit(page);
  await button(page, 'Save intention').click();
  await expect(table(page, 'Intentions')).toContainText('1 HTTP permission');
  const HTTP = {
    PathPrefix: '/orders',
    Methods: ['POST'],
    Header: [{ Name: 'x-team', Exact: 'a' }],
  };
  expect(await agent.get(exact('shop', 'api'))).toMatchObject({
    Permissions: [{ Action: 'allow', HTTP }],
  });
  await audit(page);

  await button(page, 'Edit shop to api').click();
  await button(dialog(page), 'Allow').click();
  await agent.put(exact('shop', 'api'), { Action: 'deny' });
  await button(page, 'Save intention').click();
  await expect(dialog(page)).toContainText('was changed (deny)');
  expect(await agent.get(exact('shop', 'api'))).toMatchObject({ Action: 'deny' });
  await audit(page);
  await button(page, 'Overwrite').click();
  await expect(dialog(page)).toBeHidden();
  expect(await agent.get(exact('shop', 'api'))).toMatchObject({ Action: 'allow' });

  await expect(table(page, 'Intentions').getByRole('row', { name: /^shop/ })).toContainText(
    'allow',
  );
  await button(page, 'Delete shop to api').click();
  await button(dialog(page), 'Delete intention').click();
  await expect(notifications(page)).toContainText('Deleted');
  await expect(table(page, 'Intentions')).not.toContainText('shop');
});

test('the graph follows intentions and links to their explanation', async ({ page }) => {
  await page.goto(at('dependencies'));
  await expect(link(page, 'web to api: allowed')).toBeVisible();
  const Permissions = [{ Action: 'deny', HTTP: { PathPrefix: '/admin' } }];
  await agent.put(exact('web', 'api'), { Permissions });
  await expect(link(page, 'web to api: L7 HTTP permissions')).toBeVisible();
  await audit(page);
  await link(page, 'web to db: denied').click();
  await expect(page.getByText('web cannot reach db')).toBeVisible();
  await expect(group(page, 'command 1')).toHaveText(
    'konsulctl intention create -replace -allow web db',
  );
  await audit(page);
});

test('the overview shows the CA root', async ({ page }) => {
  await page.goto(at('mesh'));
  await expect(table(page, 'CA roots')).toContainText('Active');
  await expect(page.getByText('No rejected updates')).toBeVisible();
  await audit(page);
});

test('rejected updates show on the service page and the overview', async ({ page }) => {
  await agent.put('/v1/internal/connect/rejections', {
    Node: 'host',
    ProxyID: 'web-sidecar-proxy',
    Service: 'web',
    Rejections: [{ Type: 'LDS', Message: `cannot bind ${'0123456789'.repeat(12)}` }],
  });
  for (const path of ['services/web', 'mesh']) {
    await page.goto(at(path));
    await expect(page.getByText('cannot bind')).toBeVisible();
    await audit(page);
  }
});

test("a sidecar's failure is that of its service", async ({ page }) => {
  const report = (Status: string) =>
    agent.put('/v1/catalog/register', {
      Node: 'host',
      Address: '192.0.2.1',
      Check: { Name: 'Listening', ServiceID: 'cache-sidecar-proxy', Status, Output: 'refused' },
    });
  await page.goto(at('services'));
  await expect(row(page, 'Services', 'cache')).toContainText('Passing');
  await report('critical');
  await expect(row(page, 'Services', 'cache')).toContainText('Critical');
  await expect(table(page, 'Services')).not.toContainText('sidecar-proxy');
  await audit(page);
  await link(page, 'Overview').click();
  await expect(page.getByText('1 service needs attention')).toBeVisible();
  await expect(row(page, 'Failing services', 'cache')).toContainText('Sidecar: Listening');
  await link(page, 'cache').click();
  await expect(row(page, 'Instances', 'cache')).toContainText('Critical');
  await link(table(page, 'Instances'), 'cache').click();
  await expect(link(page, 'cache-sidecar-proxy')).toBeVisible();
  await audit(page);
  await report('passing');
  await expect(page.locator('.page-header')).toContainText('Passing');
});

test('the intention dialog sets the protocol of a TCP service', async ({ page }) => {
  const defaults = { Kind: 'service-defaults', Name: 'cache', MaxInboundConnections: 7 };
  await agent.put('/v1/config', defaults);
  await page.goto(at('services/cache/intentions'));
  await expect(page.getByText('No intentions to cache')).toBeVisible();
  await expect(table(page, 'Intentions from cache')).toContainText('Closed by default');
  await button(page, 'Create intention').click();
  await page.getByLabel('Source', { exact: true }).fill('<b>job');
  await button(page, 'HTTP permissions').click();
  await expect(dialog(page)).toContainText('cache is a TCP service');
  await audit(page);
  await button(page, 'Set protocol to http').click();
  await button(page, 'Save intention').click();
  await expect(row(page, 'Intentions to cache', '<b>job')).toContainText('1 HTTP permission');
  expect(await agent.get('/v1/config/service-defaults/cache')).toMatchObject({
    ...defaults,
    Protocol: 'http',
  });
  await audit(page);
});

test('upstreams and routing follow config entries', async ({ page }) => {
  await page.goto(at('services/web/upstreams'));
  await expect(row(page, 'Declared upstreams', 'db')).toContainText('127.0.0.1:9002');
  await page.goto(at('services/api/routing'));
  await expect(table(page, 'Routes')).toContainText('All traffic');
  const HTTP = { PathPrefix: '/beta', Header: [{ Name: 'x-beta', Exact: '1' }] };
  for (const entry of [
    {
      Kind: 'service-resolver',
      Subsets: { v2: { Filter: 'Service.Meta.version == 2' } },
      Failover: { v2: { Datacenters: ['dc2'] } },
    },
    { Kind: 'service-splitter', Splits: [{ Weight: 90 }, { Weight: 10, ServiceSubset: 'v2' }] },
    { Kind: 'service-router', Routes: [{ Match: { HTTP }, Destination: { ServiceSubset: 'v2' } }] },
  ])
    await agent.put('/v1/config', { Name: 'api', ...entry });
  await expect(table(page, 'Routes').locator('tbody tr')).toHaveText([
    /^1. path prefix \/beta, header x-beta exact 1.*subset v2.*api in dc2/,
    /^2.*90%/,
    /^2.*10%.*subset v2/,
  ]);
  await audit(page);
});

test('the sidebar opens the current group, and fits a height of 620 px', async ({ page }) => {
  await page.setViewportSize({ width: 1366, height: 620 });
  await page.goto(at('config'));
  const bar = page.getByLabel('Sidebar');
  await expect(link(bar, 'Config entries')).toBeVisible();
  for (const group of await bar.locator('details').all()) {
    await group.locator('summary').press('Enter');
    await expect(link(group).last()).toBeInViewport();
    expect(await bar.evaluate((element) => element.scrollHeight)).toBe(620);
  }
  await expect(link(bar, 'Intentions')).toBeHidden();
  await page.keyboard.type('gi');
  await expect(link(bar, 'Intentions')).toBeVisible();
});
