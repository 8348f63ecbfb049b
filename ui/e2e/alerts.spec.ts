// A separate agent serves this test, because other tests read the cluster's keys below shop/.
import { until, type Agent } from './support/agent';
import { audit } from './support/audit';
import { expect, test } from './support/fixtures';
import { button, dialog, link, list, row, table, textbox } from './support/ui';

let agent: Agent;

test.use({ token: '' });
test.beforeAll(async ({ sandbox }) => {
  agent = await sandbox.add('alerts', ['-dev']).start();
  await until('a leader', async () => (await agent.get<[]>('/v1/catalog/service/consul')).length);
});
test.afterAll(() => agent.kill());

const register = (Status: string) =>
  agent.put('/v1/catalog/register', {
    Node: 'host',
    Address: '192.0.2.1',
    Service: { Service: 'shop' },
    Check: { CheckID: 'shop', Name: 'HTTP health', ServiceID: 'shop', Status },
  });

test('an alert leads to its likely cause, and can be silenced', async ({ page }) => {
  await register('passing');
  await agent.put('/v1/history/rules?prefix=shop/', {});
  await agent.write({ 'shop/mode': 'broken' });
  await register('critical');
  await agent.put('/v1/alert/rule/shop-down', {
    Type: 'healthy-instances',
    Service: 'shop',
    For: '0s',
  });

  await page.goto(`${agent.url}/ui/dc1/overview`);
  // A built-in rule also fires after 30 s.
  const alert = row(page, 'Firing alerts', 'shop').filter({ hasText: 'shop-down' });
  await link(alert, 'shop').click();
  const cause = list(page, 'Likely causes').getByRole('listitem').first();
  await expect(cause).toContainText('shop/mode');
  await expect(cause).toContainText('konsulctl kv rollback');
  await audit(page);

  await page.goBack();
  await link(page, 'All alerts').click();
  await button(alert, /^Silence/).click();
  await button(dialog(page), 'Silence').click();
  await expect(alert).toContainText('Silenced');
  await audit(page);
  await button(table(page, 'Silences'), /^Remove/).click();
  await button(dialog(page), 'Remove').click();
  await expect(alert).not.toContainText('Silenced');
});

test('a rule is created, edited and deleted in a form', async ({ page }) => {
  await page.goto(`${agent.url}/ui/dc1/alerts`);
  await button(page, 'Create rule').click();
  await textbox(page, 'Name').fill('slow');
  await textbox(page, 'Service').fill('misspelt');
  await textbox(page, 'For').fill('1d');
  await expect(dialog(page)).toContainText('No service named misspelt');
  await button(page, 'Create').click();
  await button(page, 'Edit rule slow').click();
  await textbox(page, 'Threshold').fill('3');
  await button(page, 'Save').click();
  await expect(table(page, 'Rules')).toContainText('misspelt31d');
  await button(page, 'Delete rule slow').click();
  await button(dialog(page), 'Delete').click();
  await expect(table(page, 'Rules')).not.toContainText('slow');
});

test('a destination is created, edited and deleted in a form', async ({ page }) => {
  // It serves only queries, so the server sends it nothing.
  const URL = `http://${agent.host}:9090`;
  await page.goto(`${agent.url}/ui/dc1/alerts`);
  await button(page, 'Create destination').click();
  await textbox(page, 'Name').fill('prom');
  await dialog(page).getByLabel('Type').selectOption('prometheus');
  await textbox(page, 'URL').fill(URL);
  await textbox(page, 'Services').fill('shop*');
  await button(page, 'Create').click();
  await button(page, 'Edit destination prom').click();
  await textbox(page, 'URL').fill(`${URL}/v2`);
  await button(page, 'Save').click();
  await expect(dialog(page).getByRole('alert')).toContainText('Save without a secret');
  await audit(page);
  for (const name of [/without a secret/, /without a CA/])
    await page.getByRole('checkbox', { name }).check();
  await button(page, 'Save').click();
  await expect(dialog(page)).toBeHidden();
  expect(await agent.get('/v1/alert/destinations')).toMatchObject([{ Services: ['shop*'] }]);
  await page.reload();
  await button(page, 'Delete destination prom').click();
  await button(dialog(page), 'Delete').click();
  await expect(page.getByText('No destinations')).toBeVisible();
});
