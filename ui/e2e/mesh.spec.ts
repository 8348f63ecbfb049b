// A separate agent serves these pages: intentions apply to the whole cluster.
import { until, type Agent } from './support/agent';
import { audit } from './support/audit';
import { expect, test } from './support/fixtures';
import { button, dialog, group, link, notifications, table, textbox } from './support/ui';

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
  await dialog(page).getByLabel('Source').fill('shop');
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
  await expect(link(page, 'web to api: HTTP permissions')).toBeVisible();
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
