// Every page and the main dialogs (teams.spec.ts has those that need namespaces):
// WCAG A and AA in both themes, and the layout at 375 px.
import { audit } from './support/audit';
import { expect, test } from './support/fixtures';
import { LONG_NAME } from './support/seed';
import { button, dialog, edit, expectDiff, link, settle, textbox } from './support/ui';

const SETTINGS = 'kv/shop/settings.json/edit';
const INSTANCE = 'services/shop-payments/instances/shop-host-2/shop-payments-2';

/** A path, text that shows that its data has loaded, and a link to follow first. */
const PAGES: [path: string, text: string, link?: string | RegExp][] = [
  ['overview', 'connection refused'],
  ['services', 'shop-web'],
  ['services/shop-payments', 'shop-payments-2'],
  ['services/shop-payments/dependencies', 'shop-db'],
  ['services/shop-payments/timeline', 'instances healthy'],
  ['services/orders-db', 'replica, lag 2s'],
  [`services/${LONG_NAME}`, 'shop-host-1'],
  [INSTANCE, 'Health history'],
  ['nodes', 'shop-host-1'],
  ['nodes/shop-host-1', 'shop-leader'],
  ['dependencies', 'shop-db'],
  ['mesh', 'No service is in the mesh'],
  ['intentions', 'The default policy is deny'],
  ['config', 'No config entries'],
  ['peers', 'No peers'],
  ['portal', 'shop-web'],
  ['kv/shop/', 'settings.json'],
  ['kv/shop/create', 'Empty value'],
  ['kv/shop/?tab=history', 'shop/db/url'],
  ['kv/?tab=rules', 'shop/'],
  ['kv/?tab=schemas', 'limits/'],
  ['gitops', 'update key'],
  [SETTINGS, 'Valid JSON'],
  ['kv/shop/leader/edit', 'shop-leader'],
  ['search?q=shop', 'shop/db/url'],
  ['sessions', 'shop-leader'],
  ['sessions', 'shop/leader', 'shop-leader'],
  ['sessions', 'shop/leader', 'Locks'],
  ['events', 'shop-deploy'],
  ['alerts', 'Built in'],
  ['anomalies', 'No services are watched'],
  ['remediation', 'Newest first'],
  ['capacity', 'No services are watched'],
  ['metrics', 'Throughput'],
  ['federation', 'is not federated'],
  ['migration', 'is not migrating'],
  ['edge', 'No edge nodes'],
  ['edge/devices', 'No devices'],
  ['edge/rollouts', 'No rollouts'],
  ['acls/tokens', 'shop-reader'],
  ['acls/tokens', 'Denied', /^shop-reader/],
  ['acls/roles', 'shop-support'],
  ['acls/roles', 'Details', 'shop-support'],
  ['acls/policies', 'shop-reader'],
  ['acls/policies', 'key_prefix', 'shop-reader'],
  ['acls/auth-methods', 'No auth methods'],
  ['namespaces', 'Builtin Default Namespace'],
  ['segments', 'No segments'],
  ['usage/budgets', 'No budgets'],
  ['backups', 'No scheduled backup is known'],
  ['chaos', 'leader-kill'],
  ['chaos', 'kill-leader', 'leader-kill'],
  ['../api', 'Conventions'],
  ['../api?op=kvPut', 'Send request'],
  ['missing', 'There is no page'],
];

/** A path, and the button that opens the dialog. */
const DIALOGS: [path: string, button: string | RegExp][] = [
  ['nodes', /^Go to a service/],
  ['nodes', 'Keyboard shortcuts'],
  [INSTANCE, 'Start maintenance'],
  ['nodes/shop-host-1', 'Deregister'],
  ['kv/shop/', 'Delete folder'],
  ['kv/?tab=schemas', 'View the schema for limits/'],
  [`${SETTINGS}?tab=history`, /^Roll back to index/],
  ['sessions', 'Invalidate shop-leader'],
  ['events', 'Fire an event'],
  ['alerts', 'Create rule'],
  ['alerts', 'Create destination'],
  ['remediation', 'Create policy'],
  ['edge', 'Create edge node'],
  ['backups', 'Download snapshot'],
];

for (const [path, text, name] of PAGES) {
  test(`page ${path.slice(0, 40)}${name ? `, link ${name}` : ''}`, async ({ page, guard }) => {
    guard.allowStatus(404, '/v1/kv/konsul/owners/');
    const main = page.getByRole('main');
    await page.goto(path);
    if (name) await link(main, name).first().click();
    await expect(main.getByText(text).filter({ visible: true }).first()).toBeVisible();
    await audit(page);
  });
}

test('the pages above include every section', async ({ page }) => {
  await page.goto('overview');
  await settle(page);
  await page.getByText('Chaos results').waitFor({ state: 'attached' }); // Needs the permissions.
  const links = await page.getByRole('navigation', { name: 'Main' }).locator('a').all();
  const sections = await Promise.all(links.map((a) => a.getAttribute('href')));
  expect(sections.length).toBeGreaterThan(0);
  const audited = PAGES.map(([path]) => /\w+/.exec(path)![0]);
  expect(sections.filter((href) => !audited.includes(/(\w+)\/?$/.exec(href!)![1]!))).toEqual([]);
});

for (const [path, name] of DIALOGS) {
  test(`dialog ${name}`, async ({ page }) => {
    await page.goto(path);
    await button(page, name).last().click();
    await expect(dialog(page)).toBeVisible();
    await audit(page);
  });
}

test('dialog Edit conflict', async ({ page, agent }) => {
  await agent.write({ 'contrast/a.json': '{"size": 1}' });
  await page.goto('kv/contrast/a.json/edit');
  await edit(textbox(page, 'Value'), '{"size": "mine"}');
  await agent.write({ 'contrast/a.json': '{"size": true}' });
  await button(page, 'Compare').click();
  await expectDiff(dialog(page), '{"size": true}', '{"size": "mine"}');
  await audit(page);
});

test('the menu of a narrow screen', async ({ page }) => {
  await page.setViewportSize({ width: 375, height: 800 });
  await page.goto('overview');
  await button(page, 'Menu').click();
  await link(dialog(page), 'Nodes').click();
  await expect(page).toHaveURL('nodes');
  await expect(dialog(page)).toBeHidden();
  await button(page, 'Menu').click();
  await audit(page);
});

test.describe(() => {
  test.use({ token: '' });
  test('the forbidden state and the login dialog', async ({ page, guard }) => {
    guard.allowStatus(403);
    await page.goto('overview');
    await expect(page.getByText('Permission denied')).toBeVisible();
    await audit(page);
    await button(page.getByRole('banner'), 'Log in').click();
    await page.keyboard.press('Enter');
    await expect(dialog(page)).toContainText('Enter the SecretID');
    await audit(page);
  });
});
