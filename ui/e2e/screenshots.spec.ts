// A separate agent serves these pages, so that other tests cannot change their data.
import { until, type Agent } from './support/agent';
import { expect, test } from './support/fixtures';
import { seedData } from './support/seed';
import { settle } from './support/ui';

const SHOTS = [
  ['overview', 'overview', 'connection refused', 'light', 1280],
  ['service', 'services/shop-payments', 'shop-payments-2', 'dark', 1280],
  ['key', 'kv/shop/settings.json/edit', 'Valid JSON', 'light', 1280],
  ['services-narrow', 'services?q=shop', 'shop-payments', 'dark', 375],
] as const;

let agent: Agent;

test.use({ token: '' });
test.beforeAll(async ({ sandbox }) => {
  agent = await sandbox.add('demo', ['-dev']).start();
  await until('a leader', async () => (await agent.get<[]>('/v1/catalog/service/consul')).length);
  await seedData(agent);
});
test.afterAll(() => agent.kill());

for (const [name, path, text, colorScheme, width] of SHOTS) {
  test(`${name} looks as before`, async ({ page }) => {
    await page.setViewportSize({ width, height: 680 });
    await page.emulateMedia({ colorScheme });
    await page.goto(`${agent.url}/ui/dc1/${path}`);
    await expect(page.getByText(text).first()).toBeVisible();
    await settle(page);
    // Addresses, the version, Raft indexes and times differ between runs. Whole boxes are masked,
    // because the size of the text varies too.
    const mask = [
      page.locator('.nav-footer .truncate'),
      page.locator('.stat > span').filter({ hasText: agent.host }),
      page.getByRole('table', { name: 'Servers' }),
      page.locator('dt:has-text("index") + dd'),
      page.locator('span:has(> time)'),
    ];
    await expect(page).toHaveScreenshot(`${name}.png`, { mask, maskColor: '#888' });
  });
}
