// Locators and actions that several tests use.
import { expect, type Locator, type Page } from '@playwright/test';
import { readFile } from 'node:fs/promises';

type Scope = Page | Locator;
type Name = string | RegExp;

const byRole = (role: Parameters<Page['getByRole']>[0]) => (scope: Scope, name?: Name) =>
  scope.getByRole(role, { name, exact: true });

export const button = byRole('button');
export const dialog = byRole('dialog');
export const group = byRole('group');
export const link = byRole('link');
export const list = byRole('list');
export const table = byRole('table');
export const textbox = byRole('textbox');

export const title = (page: Page) => page.getByRole('heading', { level: 1 });
export const notifications = (page: Page) => page.getByRole('log', { name: 'Notifications' });
export const connection = (page: Page) => page.locator('[data-connection]');

/** The row of a table that has a link with this name. */
export const row = (page: Page, label: string, name: string) =>
  table(page, label)
    .getByRole('row')
    .filter({ has: link(page, name) });

/** Waits until the page has its data and its WebSocket. */
export async function settle(page: Page) {
  await expect(connection(page)).toHaveText('Live');
  await expect(title(page)).toBeVisible();
  await expect(page.locator('.skeleton, [aria-busy=true]')).toHaveCount(0);
}

export async function logIn(page: Page, secret: string) {
  await button(page.getByRole('banner'), 'Log in')
    .or(page.getByRole('banner').getByTitle('Use another token'))
    .click();
  await page.getByLabel('ACL token').fill(secret);
  await button(dialog(page), 'Log in').click();
  await expect(dialog(page)).toBeHidden();
}

/** Replaces the text of a code editor, or with `append` adds to its end. */
export async function edit(editor: Locator, text: string, { append = false } = {}) {
  await editor.press(append ? 'Control+End' : 'Control+a');
  await editor.page().keyboard.insertText(text);
}

export async function save(page: Page) {
  await button(page, 'Save').click();
  await expect(notifications(page)).toContainText('Saved');
  await expect(page.getByText('Unsaved changes')).toBeHidden();
}

export async function download(trigger: Locator) {
  const [file] = await Promise.all([trigger.page().waitForEvent('download'), trigger.click()]);
  return { name: file.suggestedFilename(), bytes: await readFile(await file.path()) };
}

export async function expectDiff(scope: Locator, removed: string, added: string) {
  await expect(scope.locator('.cm-deletedLine')).toHaveText([removed]);
  await expect(scope.locator('.cm-changedLine')).toHaveText([added]);
}

/** Follows a link of the sidebar, after opening its group. */
export async function openSection(page: Page, name: string): Promise<void> {
  const bar = page.getByLabel('Sidebar');
  const group = bar.locator('details', { has: page.getByText(name, { exact: true }) });
  if ((await group.getAttribute('open')) === null) await group.locator('summary').click();
  await link(bar, name).click();
}
