import type { Locator } from '@playwright/test';
import { until } from './support/agent';
import { expect, test } from './support/fixtures';
import {
  button,
  connection,
  dialog,
  link,
  notifications,
  settle,
  table,
  textbox,
  title,
} from './support/ui';

/** Presses Tab until the target has the focus, which must be visible. */
async function tabTo(target: Locator) {
  await expect(target).toBeVisible();
  for (let presses = 0; presses < 47; presses++) {
    if (await target.evaluate((element) => element.matches(':focus-visible'))) return;
    await target.page().keyboard.press('Tab');
  }
  throw new Error(`47 presses of Tab did not reach ${target}.`);
}

test('finds an instance with the keyboard alone', async ({ page }) => {
  const { keyboard } = page;
  await page.goto('overview');
  await settle(page);
  await keyboard.press('Tab');
  await expect(link(page, 'Skip to content')).toBeFocused();
  await keyboard.press('Enter');
  await expect(page.getByRole('main')).toBeFocused();

  await keyboard.type('gs');
  await expect(title(page)).toHaveText('Services');
  await keyboard.type('/shop-pay');
  await expect(link(table(page, 'Services'), /^shop-/)).toHaveText(['shop-payments']);
  for (const name of ['shop-payments', 'shop-payments-2']) {
    await tabTo(link(page.getByRole('table'), name));
    await keyboard.press('Enter');
    await expect(title(page)).toHaveText(name);
    await expect(page.getByRole('main')).toBeFocused();
  }

  await tabTo(button(page, 'Deregister'));
  await keyboard.press('Enter');
  await tabTo(button(dialog(page), 'Cancel'));
  await keyboard.press('Escape');
  await expect(button(page, 'Deregister')).toBeFocused();

  await keyboard.press('Control+k');
  await keyboard.type('shop-host');
  await expect(page.getByRole('option', { selected: true, name: /shop-host-1/ })).toBeVisible();
  await keyboard.press('ArrowDown');
  await keyboard.press('Enter');
  await expect(title(page)).toHaveText('shop-host-2');
});

test('edits a key with the keyboard alone', async ({ page, agent }) => {
  const { keyboard } = page;
  await agent.write({ 'keyboard/folder/key': 'a' });
  await page.goto('kv/keyboard/');
  await tabTo(link(page, /^folder/));
  await keyboard.press('ArrowRight');
  await expect(link(page, 'key')).toBeVisible();
  await keyboard.press('ArrowDown');
  await keyboard.press('Enter');
  await tabTo(textbox(page, 'Value'));
  await keyboard.press('End');
  await keyboard.type('gs/?'); // Shortcuts do not apply in the editor.
  await keyboard.press('Escape');
  await tabTo(button(page, 'Save'));
  await keyboard.press('Enter');
  await expect(notifications(page)).toContainText('Saved');
  expect(await agent.tree('keyboard/')).toEqual({ 'keyboard/folder/key': 'ags/?' });
});

test('filters and the theme survive a reload and the Back button', async ({ page }) => {
  await page.goto('/');
  await expect(page).toHaveURL('overview');
  await link(page, 'All services').click();
  await page.getByRole('searchbox').fill('shop');
  await expect(page).toHaveURL(/q=shop/);
  await button(page, 'Warning').click();
  await button(page, 'Dark theme').click();
  const names = link(table(page, 'Services'), /^shop-/);
  await expect(names).toHaveText(['shop-cart']);

  await page.reload();
  await expect(names).toHaveText(['shop-cart']);
  await expect(page.locator('html')).toHaveAttribute('data-theme', 'dark');
  await names.click();
  await expect(page).toHaveTitle(/shop-cart/);
  await page.goBack();
  await expect(page.getByRole('searchbox')).toHaveValue('shop');
  await expect(names).toHaveText(['shop-cart']);
});

test.describe(() => {
  test.use({ token: '' });
  test('works below a custom content_path', async ({ page, sandbox }) => {
    const config = { ui_config: { content_path: '/ops/console/' } };
    const agent = await sandbox.add('custom-path', ['-dev'], config).start();
    await until('a leader', () => agent.write({ 'a/b': 'value' }));
    const paths: string[] = [];
    page.on('request', (request) => paths.push(new URL(request.url()).pathname));

    await page.goto(agent.url);
    await expect(page).toHaveURL(`${agent.url}/ops/console/dc1/overview`);
    await page.goto(`${agent.url}/ops/console/dc1/kv/a/`);
    await link(page, 'b').click();
    await expect(page).toHaveURL(`${agent.url}/ops/console/dc1/kv/a/b/edit`);
    await page.reload();
    await expect(textbox(page, 'Value')).toHaveText('value');
    await expect(connection(page)).toHaveText('Live');
    await page.goto(`${agent.url}/api/docs`);
    await expect(title(page)).toHaveText('API explorer');
    expect(paths.filter((path) => !/^\/(ops\/console\/|v1\/|api\/docs$|$)/.test(path))).toEqual([]);
  });
});
