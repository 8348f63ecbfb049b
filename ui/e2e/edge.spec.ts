// A separate agent serves these pages: edge nodes and devices also appear in the catalog.
import { until, type Agent } from './support/agent';
import { audit } from './support/audit';
import { expect, test } from './support/fixtures';
import { button, dialog, link, table, textbox } from './support/ui';

const DEVICE = '/v1/edge/device/shop.s1';
const FIELDS = { Type: 'sensor', Meta: { room: '<b>cellar</b>' } };
let agent: Agent;

test.use({ token: '' });
test.beforeAll(async ({ sandbox }) => {
  agent = await sandbox.add('edge', ['-dev']).start();
  await until('a leader', () => agent.put('/v1/edge/node/shop', {}));
  await agent.put('/v1/edge/type/sensor', {});
  await agent.put(DEVICE, FIELDS);
  const file = { Version: '1.1', URL: `${agent.url}/firmware`, SHA256: 'a'.repeat(64) };
  await agent.put('/v1/edge/rollout/sensor', file);
});
test.afterAll(() => agent.kill());

test('a rollout is paused, and a device edited', async ({ page }) => {
  test.slow();
  await page.goto(`${agent.url}/ui/dc1/edge/rollouts`);
  await button(page, 'Pause sensor').click();
  await button(dialog(page), 'Pause').click();
  await expect(table(page, 'Rollouts')).toContainText('paused');
  await audit(page);
  await link(page.getByRole('main'), 'Nodes').click();
  await expect(table(page, 'Edge nodes')).toContainText('Offline');
  await audit(page);
  await link(page, 'shop').click();
  await expect(table(page, 'Devices')).toContainText('Disconnected');
  await audit(page);
  await link(page, 'shop.s1').click();

  // The draft keeps its index after the page has polled a concurrent change.
  await button(page, 'Edit').click();
  await agent.put(DEVICE, { ...FIELDS, Desired: { interval: 5 } });
  await page.getByText('"interval": 5').waitFor();
  await button(page, 'Save').click();
  await expect(dialog(page)).toContainText('The device has changed');
  await audit(page);
  await button(page, 'Cancel').click();

  await button(page, 'Edit').click();
  await textbox(page, 'Desired state (JSON)').fill('{"interval": 60}');
  await page.getByRole('checkbox').check();
  await button(page, 'Save').click();
  await expect(page.getByText('Disabled', { exact: true })).toBeVisible();
  await expect(page.getByText('room=<b>cellar</b>')).toBeVisible();
  expect(await agent.get(DEVICE)).toMatchObject({ ...FIELDS, Desired: { interval: 60 } });
  await audit(page);
});

test('an edge node is created, edited and deleted in a form', async ({ page }) => {
  await page.goto(`${agent.url}/ui/dc1/edge`);
  await button(page, 'Create edge node').click();
  await textbox(page, 'Name').fill('depot');
  await textbox(page, 'KV prefixes').fill('config/');
  await button(page, 'Create').click();
  await textbox(page, 'Server URLs').fill(agent.url);
  await button(page, 'Create token').click();
  await expect(dialog(page)).toContainText('konsul-edge.');
  await audit(page);
  await button(page, 'Done').click();
  await button(page, 'Edit edge node depot').click();
  await textbox(page, 'Heartbeat').fill('1m');
  await button(page, 'Save').click();
  await expect(dialog(page)).toBeHidden();
  expect(await agent.get('/v1/edge/node/depot')).toMatchObject({
    Prefixes: ['config/'],
    Heartbeat: '1m',
  });
  await page.reload();
  await button(page, 'Delete edge node depot').click();
  await button(dialog(page), 'Delete').click();
  await expect(link(page, 'depot')).toBeHidden();
});
