// A separate agent serves these pages: watches and the stop apply to every service.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { until, type Agent } from './support/agent';
import { audit } from './support/audit';
import { expect, test } from './support/fixtures';
import { button, dialog, link, openSection, table, textbox } from './support/ui';

let agent: Agent;

// Two weeks of a daily cycle, with a gap.
const point = (t: number) => [t, String(500 + 300 * Math.sin((t / 43_200) * Math.PI) + (t % 37))];
const prometheus = createServer(({ url }, response) => {
  const hour = Math.floor(Date.now() / 3_600_000) * 3600;
  const values = Array.from({ length: 336 }, (_, i) => point(hour - (335 - i) * 3600));
  values.splice(220, 8);
  const result = [url!.endsWith('_range') ? { values } : { value: point(hour) }];
  response.end(JSON.stringify({ status: 'success', data: { result } }));
});

test.use({ token: '' });
test.beforeAll(async ({ sandbox }) => {
  agent = await sandbox.add('anomalies', ['-dev']).start();
  await once(prometheus.listen(0, agent.host), 'listening');
  const URL = `http://${agent.host}:${(prometheus.address() as AddressInfo).port}`;
  await until('a leader', () =>
    agent.put('/v1/alert/destination/prom', { Type: 'prometheus', URL }),
  );
  for (const [ID, Status] of Object.entries({ 'shop-1': 'passing', 'shop-2': 'warning' })) {
    await agent.put('/v1/catalog/register', {
      Node: 'host',
      Address: '192.0.2.1',
      Service: { ID, Service: 'shop' },
      Check: { CheckID: ID, Name: 'HTTP health', ServiceID: ID, Status },
    });
  }
});
test.afterAll(async () => {
  await agent.kill();
  prometheus.close();
});

test('a watch leads to a forecast and charts', async ({ page }) => {
  await page.goto(`${agent.url}/ui/dc1/anomalies`);
  await button(page, 'Watch all services').click();
  await expect(table(page, 'Watches')).toContainText('Built-in metrics');
  await agent.put('/v1/anomaly/watch/orders', {
    Service: 'shop',
    Interval: '1s',
    Source: 'prom',
    Query: 'sum(rate(orders_total[1m]))',
    PerInstance: 200,
  });

  await openSection(page, 'Capacity');
  await expect(table(page, 'Watches')).toBeHidden();
  await link(page, 'shop orders').click();
  await expect(page.getByRole('img', { name: /Forecast: last \d/ })).toBeVisible();
  await expect(page.locator('.stat-value').first()).toHaveText('5');
  await audit(page);

  // An anomaly would take 96 samples of learning first.
  await openSection(page, 'Anomalies');
  await expect(table(page, 'Series')).toContainText('Learning');
  await audit(page);
  await link(page, 'shop orders').click();
  await expect(page.getByRole('img', { name: /^Recent.*Value: last \d/ })).toBeVisible();
  await audit(page);
});

test('a run is previewed, approved and cancelled; remediation stops', async ({ page }) => {
  const Steps = [{ Action: 'approval' }, { Action: 'maintenance', For: '1h' }];
  await agent.put('/v1/remediation/policy/drain', { Service: 'shop', Steps });
  await page.goto(`${agent.url}/ui/dc1/remediation`);
  await button(page, 'Preview a run').click();
  await textbox(page, 'Service').fill('shop');
  await dialog(page).getByLabel('Policy').selectOption('drain');
  await textbox(page, 'Service').press('Enter');
  await expect(dialog(page)).toContainText('shop-2 on host');
  await audit(page);
  await button(page, 'Start').click();
  await button(page, 'Approve').click();
  await expect(table(page, 'Events')).toContainText('2. maintenance');
  await audit(page);
  await button(page, 'Cancel run').click();
  await expect(table(page, 'Events')).toContainText('cancelled');

  await page.goBack();
  await button(page, 'Stop all').click();
  await textbox(page, 'Reason (optional)').fill('<b>drill</b>');
  await button(page, 'Stop').click();
  await expect(page.getByRole('alert')).toContainText('<b>drill</b>');
  await audit(page);
  await button(page, 'Resume').click();
  await button(dialog(page), 'Resume').click();
  await expect(page.getByRole('alert')).toBeHidden();
});

test('a policy is created, edited and deleted in a form', async ({ page }) => {
  const path = '/v1/remediation/policy/undo';
  await page.goto(`${agent.url}/ui/dc1/remediation`);
  await button(page, 'Create policy').click();
  await textbox(page, 'Name').fill('undo');
  await textbox(page, 'Service').fill('shop');
  await button(page, 'Create').click();
  await expect(table(page, 'Policies')).toContainText('rollback, verify');
  await agent.put(path, { ...(await agent.get<object>(path)), MaxFailures: 9 });
  await page.reload();
  await button(page, 'Edit policy undo').click();
  await textbox(page, 'Cooldown').fill('1d');
  await button(page, 'Save').click();
  await expect(dialog(page)).toBeHidden();
  expect(await agent.get(path)).toMatchObject({ Cooldown: '24h', MaxFailures: 9, DryRun: true });
  await page.reload();
  await button(page, 'Delete policy undo').click();
  await button(dialog(page), 'Delete').click();
  await expect(button(page, 'Edit policy undo')).toBeHidden();
});
