import type { Page } from '@playwright/test';
import { ROOT_TOKEN, type Entry } from './support/agent';
import { expect, test } from './support/fixtures';
import {
  button,
  dialog,
  download,
  edit,
  expectDiff,
  link,
  list,
  logIn,
  notifications,
  save,
  table,
  textbox,
  title,
} from './support/ui';

const value = (page: Page) => textbox(page, 'Value');

test('creates, validates and edits a key', async ({ page, agent }) => {
  await page.goto('kv/');
  await link(page, 'Create key').click();
  await textbox(page, 'Key name').fill('create/app.json');
  await edit(value(page), '{"port": }');
  const validation = page.getByRole('status', { name: 'Validation' });
  await expect(validation).toContainText('Invalid JSON');
  await edit(value(page), '{"port": 80}');
  await expect(validation).toHaveText('Valid JSON');
  await button(page, 'Create').click();
  await expect(page).toHaveURL('kv/create/app.json/edit');
  expect(await agent.tree('create/')).toEqual({ 'create/app.json': '{"port": 80}' });

  await expect(title(page)).toHaveText('app.json');
  await edit(value(page), '{"port": 443}');
  await save(page);
  expect(await agent.tree('create/')).toEqual({ 'create/app.json': '{"port": 443}' });

  await agent.write({ 'create/app.json': '{"port": 8443}' });
  await expect(value(page)).toHaveText('{"port": 8443}');
});

for (const [choice, result] of [
  ['Keep mine', 'pool=20'],
  ['Take theirs', 'pool=99'],
] as const) {
  test(`shows a CAS conflict as a diff: ${choice}`, async ({ page, agent, guard }) => {
    guard.allowStatus(409, '/v1/txn');
    await agent.write({ 'conflict/db': 'pool=10' });
    await page.goto('kv/conflict/db/edit');
    await edit(value(page), 'pool=20');
    await agent.write({ 'conflict/db': 'pool=99' });
    await expect(page.getByText('This key was changed while you were editing.')).toBeVisible();
    await expect(value(page)).toHaveText('pool=20');

    await button(page, 'Save').click();
    await expectDiff(dialog(page, 'Edit conflict'), 'pool=99', 'pool=20');
    expect(await agent.tree('conflict/')).toEqual({ 'conflict/db': 'pool=99' });

    await button(page, choice).click();
    await expect(dialog(page)).toBeHidden();
    await expect(value(page)).toHaveText(result);
    await expect(page.getByText('Unsaved changes')).toBeHidden();
    expect(await agent.tree('conflict/')).toEqual({ 'conflict/db': result });
  });
}

test.describe(() => {
  test.use({ token: '' });
  test('a read-only token keeps its draft through a new login', async ({ page, agent, guard }) => {
    guard.allowStatus(403);
    guard.allowStatus(409, '/v1/txn');
    await agent.write({ 'denied/key': 'old' });
    const reader = await agent.createToken('denied', 'key_prefix "denied/" { policy = "read" }');
    await page.goto('kv/denied/key/edit');
    await logIn(page, reader.SecretID);
    await edit(value(page), 'my draft');
    await expect(page.getByText('Your token lacks key:write on "denied/key".')).toBeVisible();
    await expect(button(page, 'Save')).toBeDisabled();
    await expect(value(page)).toHaveText('my draft');
    expect(await agent.tree('denied/')).toEqual({ 'denied/key': 'old' });

    const [prompt] = await Promise.all([
      page.waitForEvent('dialog').then((prompt) => prompt.dismiss().then(() => prompt)),
      link(page, 'Services').click(),
    ]);
    expect(prompt.type()).toBe('confirm');
    await logIn(page, ROOT_TOKEN);
    await save(page);
    expect(await agent.tree('denied/')).toEqual({ 'denied/key': 'my draft' });
  });
});

test('enables history, shows a change and rolls back a key', async ({ page, agent }) => {
  await agent.write({ 'audit/level': 'warn' });
  await page.goto('kv/audit/level/edit?tab=history');
  await button(page, 'Enable history').click();
  await expect(textbox(page, 'Prefix')).toHaveValue('audit/');
  await button(dialog(page), 'Enable').click();
  await expect(page.getByText('No changes recorded')).toBeVisible();

  const good = await agent.write({ 'audit/level': 'info' });
  const bad = await agent.write({ 'audit/level': 'trace' });
  const { Description } = await agent.get<{ Description: string }>('/v1/acl/token/self');
  const changes = table(page, 'Changes').locator('tbody tr');
  await expect(changes).toContainText([Description, Description]);
  await link(page, `Diff of audit/level at index ${bad}`).click();
  await expectDiff(dialog(page), 'info', 'trace');
  await page.keyboard.press('Escape');

  await button(page, `Roll back to index ${good}`).click();
  await expectDiff(dialog(page), 'trace', 'info');
  await button(page, 'Roll back 1 key').click();
  await expect(changes).toHaveCount(3);
  expect(await agent.tree('audit/')).toEqual({ 'audit/level': 'info' });
});

test('rolls back a folder, but not over an unseen change', async ({ page, agent, guard }) => {
  guard.allowStatus(409, '/v1/history/rollback');
  await agent.put('/v1/history/rules?prefix=release/', {});
  const before = { 'release/a': '1', 'release/b': '1' };
  const index = await agent.write(before);
  await agent.write({ 'release/a': '2' });
  await agent.call('DELETE', '/v1/kv/release/b');
  await page.goto(`kv/release/?tab=history&at=${index}`);
  await button(page, 'Roll back to this point').click();
  await expect(dialog(page)).toContainText('1 restored, 1 reverted, 0 deleted');

  await agent.write({ 'release/c': 'new' });
  await button(page, 'Roll back 2 keys').click();
  await expect(dialog(page)).toContainText('Nothing was rolled back');
  expect(await agent.tree('release/')).toEqual({ 'release/a': '2', 'release/c': 'new' });
  await button(page, 'Roll back 3 keys').click();
  await expect(notifications(page)).toContainText('Rolled back 3 keys');
  expect(await agent.tree('release/')).toEqual(before);
});

test('searches nested keys and values', async ({ page, agent }) => {
  await agent.write({
    'find/a/b/c/url': 'redis://Needle.example.com',
    'find/needle/port': '6379',
    'find/other': 'hay',
  });
  await page.goto('search');
  await page.getByLabel('Search keys and values').fill('needle');
  const results = link(list(page, 'Search results'));
  await expect(results).toHaveText(['find/a/b/c/url', 'find/needle/port']);
  await button(page, 'Values').click();
  await expect(results).toHaveText(['find/a/b/c/url']);
  await expect(page.locator('mark')).toHaveText(['Needle']);
  await results.click();
  await expect(value(page)).toHaveText('redis://Needle.example.com');
});

test('states how many keys a folder deletion removes', async ({ page, agent }) => {
  const kept = { 'trash/old': 'same name', 'trash/older/a': 'same prefix' };
  await agent.write({ ...kept, 'trash/old/a': 'x', 'trash/old/b': 'x', 'trash/old/c/d': 'x' });
  await page.goto('kv/trash/old/');
  await button(page, 'Delete folder').click();
  await expect(dialog(page)).toContainText('3 keys, 3 B');
  await button(page, 'Delete 3 keys').click();
  await expect(page).toHaveURL('kv/trash/');
  expect(await agent.tree('trash/')).toEqual(kept);
});

test('keys with URL syntax survive a reload and an edit', async ({ page, agent }) => {
  const names = [
    '100% #1?a=b&c+d',
    '%2F',
    ' space ',
    './x',
    '../x',
    'a//b',
    '..',
    '~',
    'é@\u00a0\\',
  ];
  // The decoys are the keys that a decoded or normalised URL would name.
  const expected: Record<string, string> = { 'odd/x': '', 'odd/in/x': '', 'odd/in/a/b': '' };
  names.forEach((name, i) => (expected[`odd/in/${name}`] = `odd-value-${i}`));
  await agent.write(expected);
  for (const [i, name] of names.entries()) {
    await test.step(name, async () => {
      await page.goto(`search?q=odd-value-${i}`);
      await link(list(page, 'Search results')).click();
      await expect(page).toHaveURL(/\/edit$/);
      await page.reload();
      await expect(value(page)).toHaveText(`odd-value-${i}`);
      await edit(value(page), '!', { append: true });
      await save(page);
      expected[`odd/in/${name}`] += '!';
      expect(await agent.tree('odd/')).toEqual(expected);
    });
  }
});

test('a binary value and 64-bit flags survive an edit', async ({ page, agent }) => {
  const bytes = Buffer.from(Array.from({ length: 256 }, (_, i) => i));
  const flags = '18446744073709551615';
  const headers = { 'X-Consul-Token': ROOT_TOKEN };
  const url = `${agent.url}/v1/kv/binary/blob`;
  await fetch(`${url}?flags=${flags}`, { method: 'PUT', headers, body: bytes });
  await page.goto('kv/binary/blob/edit');
  await expect(button(page, 'Hex')).toHaveAttribute('aria-pressed', 'true');
  await edit(value(page), ' c3 00', { append: true });
  await save(page);

  const edited = Buffer.concat([bytes, Buffer.from([0xc3, 0])]);
  const stored = await (await fetch(url, { headers })).text();
  expect((JSON.parse(stored) as Entry[])[0]!.Value).toBe(edited.toString('base64'));
  expect(stored).toMatch(new RegExp(`"Flags": ?${flags}\\b`));
  expect((await download(button(page, 'Download'))).bytes).toEqual(edited);
});

test('line endings and a byte order mark survive an edit', async ({ page, agent }) => {
  const texts = { 'text/crlf': '\ufeffa\r\nb \r\n', 'text/mixed': 'a\r\nb\nc\r\t\u00a0😀' };
  await agent.write(texts);
  for (const [key, text] of Object.entries(texts)) {
    await page.goto(`kv/${key}/edit`);
    await edit(value(page), 'z', { append: true });
    await save(page);
    expect(await agent.tree(key)).toEqual({ [key]: `${text}z` });
  }
});
