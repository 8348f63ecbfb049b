// Config entries, mesh namespaces and peers, on two clusters of their own.
import type { Page } from '@playwright/test';
import { until, type Agent } from './support/agent';
import { audit } from './support/audit';
import { ACL } from './support/cluster';
import { expect, test } from './support/fixtures';
import {
  button,
  dialog,
  edit,
  group,
  link,
  openSection,
  logIn,
  notifications,
  row,
  save,
  table,
  textbox,
} from './support/ui';

let west: Agent, east: Agent;
const at = (path: string, agent = west) => `${agent.url}/ui/dc1/${path}`;
const editor = (page: Page) => textbox(page, 'Config entry');
const write = (Kind: string, Name: string, members: object, agent = west) =>
  agent.put('/v1/config', { Kind, Name, ...members });

async function register(agent: Agent, name: string, ns = 'default') {
  const Proxy = { DestinationServiceName: name, Mode: 'transparent' };
  for (const Service of [
    { Service: name },
    { Kind: 'connect-proxy', Service: `${name}-proxy`, Port: 21000, Proxy },
  ]) {
    await agent.put(`/v1/catalog/register?ns=${ns}`, {
      Node: 'host',
      Address: '192.0.2.1',
      Service,
    });
  }
}

test.beforeAll(async ({ sandbox }) => {
  west = await sandbox.add('west', ['-dev'], { acl: ACL }).start();
  east = await sandbox.add('east', ['-dev'], { acl: ACL }).start();
  for (const agent of [west, east])
    await until('a namespace', () => agent.put('/v1/namespace', { Name: 'team' }));
});
test.afterAll(() => Promise.all([west.kill(), east.kill()]));
test.beforeEach(({ guard }) => guard.allowStatus(404, '/v1/config/'));

test('the server accepts every starter', async ({ page }) => {
  await page.goto(at('config'));
  await expect(page.getByText('No config entries')).toBeVisible();
  await button(page, 'Create entry').click();
  await audit(page);
  const kinds = await dialog(page).getByRole('option').allTextContents();
  // A certificate has to be filled in.
  for (const kind of kinds.filter((kind) => kind !== 'inline-certificate')) {
    await dialog(page).getByLabel('Kind').selectOption(kind);
    if (await textbox(page, 'Name').isEnabled())
      await textbox(page, 'Name').fill(kind.split('-')[0]!);
    await button(page, 'Continue').click();
    await button(page, 'Save').click();
    await expect(notifications(page)).toContainText(`Saved ${kind}`);
    await link(page.getByRole('main'), 'Config entries').click();
    await button(page, 'Create entry').click();
  }
  await button(page, 'Cancel').click();
  await expect(table(page, 'Config entries').getByRole('link')).toHaveCount(17);
  await audit(page);
});

test('edits an entry through an error and a conflict, and deletes it', async ({ page, guard }) => {
  guard.allowStatus(400, '/v1/config');
  await write('service-defaults', '<i>a', { MaxInboundConnections: 1 });
  await page.goto(at('config'));
  await link(page, '<i>a').click();
  await edit(editor(page), '{"Protocl": "http"}');
  await button(page, 'Save').click();
  await expect(page.getByRole('alert')).toContainText('invalid config key "Protocl"');
  await audit(page);
  await button(page, 'Discard changes').click();
  await edit(editor(page), '{"MaxInboundConnections": 2}');
  await write('service-defaults', '<i>a', { MaxInboundConnections: 3 });
  await button(page, 'Save').click();
  await expect(page.locator('.cm-deletedLine').last()).toHaveText('"MaxInboundConnections": 3');
  await audit(page);
  await button(page, 'Keep mine').click();
  await expect(editor(page)).toContainText('  "MaxInboundConnections": 2');
  await expect(dialog(page)).toBeHidden();
  const path = '/v1/config/service-defaults/<i>a';
  expect(await west.get(path)).toMatchObject({ MaxInboundConnections: 2 });
  await page.reload();
  await button(page, 'Delete').click();
  await button(page, 'Delete entry').click();
  await expect(notifications(page)).toContainText('Deleted');
  await expect(west.get(path)).rejects.toThrow('404');
});

test("a route's conditions follow its gateway", async ({ page }) => {
  await write('tcp-route', 'sql', {
    Parents: [{ Kind: 'api-gateway', Name: 'edge' }],
    Services: [{ Name: 'sql' }],
  });
  await page.goto(at('config/tcp-route/sql'));
  await expect(table(page, 'Status conditions')).toContainText('Bound: False');
  await audit(page);
  await write('api-gateway', 'edge', { Listeners: [{ Name: 'sql', Port: 5432, Protocol: 'tcp' }] });
  await expect(table(page, 'Status conditions')).toContainText('Bound: True');
  await west.put('/v1/catalog/register', {
    Node: 'host',
    Address: '192.0.2.1',
    Service: { Kind: 'api-gateway', Service: 'edge', Port: 1 },
  });
  await page.goto(at('services/edge/upstreams'));
  await expect(row(page, 'Linked services', 'sql')).toBeVisible();
});

test('a private key is hidden, and survives an edit', async ({ page }) => {
  const leaf = await west.get<Record<string, string>>('/v1/agent/connect/ca/leaf/shop');
  const pair = { Certificate: leaf.CertPEM, PrivateKey: leaf.PrivateKeyPEM };
  await write('inline-certificate', 'shop', pair);
  await page.goto(at('config/inline-certificate/shop'));
  await expect(editor(page)).toContainText('"PrivateKey": "<hidden>"');
  await audit(page);
  await edit(editor(page), JSON.stringify({ ...pair, PrivateKey: '<hidden>', Meta: { a: 'b' } }));
  await save(page);
  expect(await west.get('/v1/config/inline-certificate/shop')).toMatchObject({
    ...pair,
    Meta: { a: 'b' },
  });
  await button(page, 'Reveal private key').click();
  await expect(editor(page)).toContainText('PRIVATE KEY');
});

test('intentions, entries and inferred upstreams cross namespaces', async ({ page }) => {
  await register(west, 'front');
  await register(west, 'orders', 'team');
  for (const peer of ['', 'north']) {
    await page.goto(at('intentions/create?ns=team'));
    await page.getByLabel('Source', { exact: true }).fill('front');
    await page.getByLabel('Source namespace').fill('default');
    await page.getByLabel('Source peer').fill(peer);
    await page.getByLabel('Destination').fill('orders');
    await button(page, 'Save intention').click();
    await expect(dialog(page)).toBeHidden();
  }
  await button(page, 'Delete peer:north/default/front to orders').click();
  await button(page, 'Delete intention').click();
  await expect(table(page, 'Intentions')).not.toContainText('north');
  await link(page, 'default/front').click();
  await link(page.getByRole('main'), 'Intentions').click();
  await expect(row(page, 'Intentions from front', 'team/orders')).toContainText('allow');
  await link(page, 'Upstreams').click();
  await expect(row(page, 'Inferred upstreams', 'team/orders')).toContainText('fd6b:');
  await audit(page);
  await openSection(page, 'Config entries');
  await page.getByLabel('Namespace').selectOption('team');
  await expect(table(page, 'Config entries').getByRole('link')).toHaveText(['orders']);
});

test('the wildcard entries of one namespace and of all are distinct', async ({ page }) => {
  const deny = (Name: string) => ({ Sources: [{ Name, Namespace: 'team', Action: 'deny' }] });
  await write('service-intentions', '*', deny('one'));
  await write('service-intentions', '*', { Namespace: '*', ...deny('all') });
  await page.goto(at('config'));
  await link(page, '*/*').click();
  await expect(editor(page)).toContainText('"all"');
  await edit(editor(page), JSON.stringify(deny('every')));
  await save(page);
  expect(await west.get('/v1/config/service-intentions/*?ns=*')).toMatchObject(deny('every'));
  expect(await west.get('/v1/config/service-intentions/*')).toMatchObject(deny('one'));
});

test('editing an intention keeps its JWT requirements', async ({ page }) => {
  await write('jwt-provider', 'idp', { JSONWebKeySet: { Local: { Filename: 'jwks.json' } } });
  await write('service-defaults', 'admin', { Protocol: 'http' });
  const JWT = { Providers: [{ Name: 'idp', VerifyClaims: [{ Path: ['role'], Value: 'a' }] }] };
  const entry = (PathPrefix: string) => ({
    JWT,
    Sources: [{ Name: 'web', Permissions: [{ Action: 'allow', HTTP: { PathPrefix }, JWT }] }],
  });
  await write('service-intentions', 'admin', entry('/a'));
  await page.goto(at('intentions'));
  await button(page, 'Edit web to admin').click();
  await textbox(page, 'Path').fill('/b');
  await button(page, 'Save intention').click();
  await expect(dialog(page)).toBeHidden();
  expect(await west.get('/v1/config/service-intentions/admin')).toMatchObject(entry('/b'));
});

test('peers two clusters, lists their services and deletes the peering', async ({
  page,
  guard,
}) => {
  guard.allow(/status of (400|404|500) .*\/v1\/peering\//);
  await page.goto(at('peers'));
  await expect(page.getByText('No peers')).toBeVisible();
  await button(page, 'Generate token').click();
  await textbox(page, 'Peer name').fill('east');
  await button(dialog(page), 'Generate token').click();
  const token = await group(page, 'peering token').innerText();
  await audit(page);
  await button(page, 'Done').click();
  await expect(row(page, 'Peers', 'east')).toContainText('Pending');

  const other = await page.context().newPage();
  await other.goto(at('peers', east));
  await button(other, 'Establish peering').click();
  await textbox(other, 'Peer name').fill('west');
  await textbox(other, 'Peering token').fill('truncated');
  await button(dialog(other), 'Establish peering').click();
  await expect(dialog(other).getByRole('alert')).toContainText('token');
  await audit(other);
  await textbox(other, 'Peering token').fill(token);
  await button(dialog(other), 'Establish peering').click();
  await register(east, 'billing', 'team');
  await write(
    'exported-services',
    'default',
    { Services: [{ Name: 'billing', Namespace: 'team', Consumers: [{ Peer: 'west' }] }] },
    east,
  );
  await expect(row(other, 'Exported services', 'team/billing')).toBeVisible();

  await expect(row(page, 'Peers', 'east')).toContainText('Active');
  await audit(page);
  await link(page, 'east').click();
  await expect(table(page, 'Imported services')).toContainText('team/billing');
  await audit(page);
  await button(page, 'Delete').click();
  await textbox(page, 'Type east to confirm').fill('east');
  await button(page, 'Delete peering').click();
  await expect(page.getByText('No peers')).toBeVisible();
});

test.describe('with few permissions', () => {
  test.use({ token: '' });

  test("a team's token opens the mesh tabs of its service", async ({ page, guard }) => {
    guard.allowStatus(403);
    await register(west, 'cart', 'team');
    const Rules = 'service_prefix "" { policy = "read" } node_prefix "" { policy = "read" }';
    await west.put('/v1/acl/policy?ns=team', { Name: 'read', Rules });
    const token = await west.put<{ SecretID: string }>('/v1/acl/token?ns=team', {
      Policies: [{ Name: 'read' }],
    });
    await page.goto(at('services/cart/upstreams?ns=team'));
    await logIn(page, token.SecretID);
    await expect(page.getByText('Intentions allow no upstream')).toBeVisible();
    await link(page, 'Routing').click();
    await expect(row(page, 'Routes', 'cart')).toBeVisible();
    await link(page.getByRole('main'), 'Intentions').click();
    await expect(page.getByText('No intentions from cart')).toBeVisible();
  });

  test('denied reads and writes are explained', async ({ page, guard }) => {
    guard.allowStatus(403);
    for (const path of ['peers', 'services/mine/intentions', 'config/service-defaults/mine']) {
      await page.goto(at(path));
      await expect(page.getByText('Permission denied').first()).toBeVisible();
    }
    const reader = await west.createToken('reader', 'service "mine" { policy = "read" }');
    await logIn(page, reader.SecretID);
    await expect(page.getByText('Your token lacks service:write on "mine".')).toBeVisible();
    await expect(button(page, 'Save')).toBeDisabled();
  });
});
