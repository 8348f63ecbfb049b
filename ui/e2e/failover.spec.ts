import type { Page } from '@playwright/test';
import { until } from './support/agent';
import { expect, test } from './support/fixtures';
import { button, connection, edit, link, row, save, settle, textbox } from './support/ui';

const leaderTile = (page: Page) => link(page, /^Leader/);

test.beforeEach(({ guard }) => guard.allowStatus(500));
test.afterEach(({ cluster }) => cluster.start());

test("a follower's page shows the new leader and stays live", async ({ page, cluster }) => {
  const leader = await cluster.leader();
  const follower = cluster.servers.find((server) => server !== leader)!;
  await page.goto(`${follower.url}/ui/dc1/overview`);
  await expect(leaderTile(page)).toContainText(leader.name);
  await settle(page);

  await leader.kill();
  await expect(leaderTile(page)).toContainText((await cluster.leader()).name);
  await expect(row(page, 'Servers', leader.name)).toContainText('Unhealthy');
  await expect(page.getByText('Losing a voter loses quorum')).toBeVisible();

  const Check = { CheckID: 'disk', Name: 'Disk', Status: 'critical' };
  await follower.put('/v1/catalog/register', { Node: 'late-node', Address: '192.0.2.9', Check });
  await expect(row(page, 'Failing nodes', 'late-node')).toBeVisible();
  await follower.put('/v1/catalog/deregister', { Node: 'late-node' });

  await leader.start();
  await expect(row(page, 'Servers', leader.name)).toContainText('Healthy');
  await expect(page.getByText('1 server can fail safely')).toBeVisible();
  await expect(connection(page)).toHaveText('Live');
});

test("the leader's page disconnects, keeps a draft and recovers", async ({
  page,
  context,
  cluster,
  guard,
}) => {
  guard.allow(/net::ERR_(CONNECTION_(REFUSED|RESET|CLOSED)|EMPTY_RESPONSE)|WebSocket connection/);
  const leader = await cluster.leader();
  await leader.write({ 'outage/draft': 'old' });
  await page.goto(`${leader.url}/ui/dc1/kv/outage/`);
  await expect(link(page, 'draft')).toBeVisible();
  await settle(page);
  const editor = await context.newPage();
  await editor.goto(`${leader.url}/ui/dc1/kv/outage/draft/edit`);
  await edit(textbox(editor, 'Value'), 'my draft');

  await leader.kill();
  await expect(page.getByRole('alert')).toContainText('Disconnected');
  await expect(link(page, 'draft')).toBeVisible();
  await button(editor, 'Save').click();
  await expect(editor.getByText('Could not save. Your draft is kept.')).toBeVisible();
  const successor = await cluster.leader();
  await until('a write', () => successor.write({ 'outage/missed': '' }));

  await leader.start();
  await expect(link(page, 'missed')).toBeVisible();
  await expect(connection(page)).toHaveText('Live');
  await expect(page.getByRole('alert')).toBeHidden();
  await successor.write({ 'outage/later': '' });
  await expect(link(page, 'later')).toBeVisible();
  await save(editor);
  expect(await successor.tree('outage/draft')).toEqual({ 'outage/draft': 'my draft' });
});

test('without a quorum, pages show stale data and say so', async ({ page, cluster }) => {
  const leader = await cluster.leader();
  const [survivor, other] = cluster.servers.filter((server) => server !== leader);
  await page.goto(`${survivor!.url}/ui/dc1/overview`);
  await settle(page);
  await Promise.all([leader.kill(), other!.kill()]);
  await expect(connection(page)).toHaveText('No leader');
  await link(page.getByRole('navigation', { name: 'Main' }), 'Services').click();
  await expect(row(page, 'Services', 'shop-web')).toBeVisible();
  await expect(page.getByText('May be out of date. ')).toBeVisible();

  await cluster.start();
  await expect(connection(page)).toHaveText('Live');
  await expect(page.getByText('May be out of date. ')).toBeHidden();
});
