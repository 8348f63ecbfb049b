import { ROOT_TOKEN } from './support/agent';
import { expect, test } from './support/fixtures';
import { button, dialog, link, logIn, settle, table } from './support/ui';

const storage = () => JSON.stringify([{ ...sessionStorage }, { ...localStorage }, document.cookie]);

test.use({ token: '' });
test.beforeEach(({ guard }) => guard.allowStatus(403));

test('rejects a wrong token, accepts a valid one and logs out', async ({ page }) => {
  const urls: string[] = [];
  page.on('request', (request) => urls.push(request.url()));
  page.on('websocket', (socket) => urls.push(socket.url()));
  await page.goto('acls/tokens');
  await expect(page.getByText('Permission denied')).toBeVisible();

  await button(page.getByRole('main'), 'Log in').click();
  await page.getByLabel('ACL token').fill('00000000-1111-4222-8333-444444444444');
  await page.keyboard.press('Enter');
  await expect(dialog(page)).toContainText('This token is not valid');
  await page.getByLabel('ACL token').fill(` ${ROOT_TOKEN} `);
  await page.keyboard.press('Enter');
  await expect(table(page, 'Tokens')).toContainText('shop-reader');

  await page.reload();
  await expect(table(page, 'Tokens')).toContainText('shop-reader');
  expect(await page.evaluate(storage)).toContain(ROOT_TOKEN);
  await button(page, 'Log out').click();
  await expect(page.getByText('Permission denied')).toBeVisible();
  await expect(table(page, 'Tokens')).toBeHidden();
  expect(await page.evaluate(storage)).not.toContain(ROOT_TOKEN);
  expect(urls.filter((url) => url.includes(ROOT_TOKEN))).toEqual([]);
});

test('a restricted token sees only what it may read', async ({ page, agent }) => {
  const rules = 'service "shop-db" { policy = "read" }\nnode_prefix "" { policy = "read" }';
  const { SecretID } = await agent.createToken('db-only', rules);
  await page.goto('services');
  await settle(page);
  await expect(table(page, 'Services')).toBeHidden();
  await logIn(page, SecretID);
  await expect(link(table(page, 'Services'), /^shop-/)).toHaveText(['shop-db']);

  const forbidden = {
    'acls/policies': 'acl:read',
    metrics: 'agent:read',
    overview: 'operator:read',
    'kv/shop/settings.json/edit': 'key:read',
  };
  for (const [path, permission] of Object.entries(forbidden)) {
    await page.goto(path);
    await expect(page.getByRole('status').filter({ hasText: 'Permission denied' })).toContainText(
      `Requires ${permission}`,
    );
    await expect(page.getByRole('main')).not.toContainText(/shop-payments|EUR/);
  }
});

test('revoking the token clears an open page', async ({ page, agent }) => {
  const token = await agent.createToken('revoked', 'key_prefix "shop/" { policy = "read" }');
  await page.goto('kv/shop/');
  await logIn(page, token.SecretID);
  await expect(link(page, 'settings.json')).toBeVisible();
  await settle(page);

  await agent.call('DELETE', `/v1/acl/token/${token.AccessorID}`);
  await expect(page.getByText('Your token is not valid')).toBeVisible();
  await expect(link(page, 'settings.json')).toBeHidden();
  await logIn(page, ROOT_TOKEN);
  await expect(link(page, 'settings.json')).toBeVisible();
});
