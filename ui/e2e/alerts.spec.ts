// A separate agent serves this test, because other tests read the cluster's keys below shop/.
import { until, type Agent } from './support/agent';
import { audit } from './support/audit';
import { expect, test } from './support/fixtures';
import { button, dialog, link, list, row, table } from './support/ui';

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
