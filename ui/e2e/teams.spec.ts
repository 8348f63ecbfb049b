// Namespaces, quotas, roles, single sign-on, segments and usage. They have a server of their own,
// because segments and namespaces would change what other tests see.
import type { Page } from '@playwright/test';
import { ROOT_TOKEN, until, type Agent } from './support/agent';
import { audit as auditPage } from './support/audit';
import { ACL } from './support/cluster';
import { expect, test as base } from './support/fixtures';
import { startProvider } from './support/provider';
import {
  button,
  dialog,
  download,
  edit,
  link,
  openSection,
  logIn,
  notifications,
  row,
  save,
  table,
  textbox,
  title,
} from './support/ui';

const MARKUP = `"'><img data-injected src=x onerror=alert(1)>`;

const test = base.extend<object, { server: Agent }>({
  server: [
    async ({ sandbox }, provide) => {
      const server = await sandbox.add('teams', ['-server', '-bootstrap'], { acl: ACL }).start();
      await until('namespaces', () => server.put('/v1/namespace', { Name: 'billing' }));
      await provide(server);
      await server.kill();
    },
    { scope: 'worker' },
  ],
  agent: ({ server }, provide) => provide(server),
});

const field = (page: Page, label: string) => page.getByLabel(label, { exact: true });
const picker = (page: Page) => page.getByRole('banner').getByLabel('Namespace');
const confirm = async (page: Page, name: string) => {
  await button(dialog(page), name).click();
  await expect(dialog(page)).toBeHidden();
};

async function audit(page: Page) {
  await auditPage(page);
  await expect(page.locator('[data-injected]')).toHaveCount(0);
}

async function createTeam(agent: Agent, Name: string, fields: object = {}) {
  await agent.put('/v1/namespace', { Name, ...fields });
  const json = { Description: `${Name} robot`, Policies: [{ Name: 'namespace-management' }] };
  return agent.put<{ AccessorID: string; SecretID: string }>(`/v1/acl/token?ns=${Name}`, json);
}

const register = (agent: Agent, ns: string, Service: string, Address = '192.0.2.1') =>
  agent.put(`/v1/catalog/register?ns=${ns}`, {
    Node: `host-${Address}`,
    Address,
    Service: { Service, Port: 8080 },
  });

test('switching namespaces never mixes data or drafts', async ({ page, agent, guard }) => {
  await agent.put('/v1/kv/limit', 1);
  await agent.put('/v1/kv/limit?ns=billing', 2);
  await page.goto('kv/limit/edit');
  await edit(textbox(page, 'Value'), '111');
  page.once('dialog', (question) => question.dismiss());
  await picker(page).selectOption('billing');
  await expect(picker(page)).toHaveValue('default');
  page.once('dialog', (question) => question.accept());
  await picker(page).selectOption('billing');
  await link(page.getByRole('main'), 'limit').last().click();
  await expect(page).toHaveURL('kv/limit/edit?ns=billing');
  await expect(textbox(page, 'Value')).toHaveText('2');
  await edit(textbox(page, 'Value'), '22');
  await save(page);
  expect(await agent.get('/v1/kv/limit?raw')).toBe(1);
  expect(await agent.get('/v1/kv/limit?raw&ns=billing')).toBe(22);

  await link(page, 'Services').click();
  await expect(title(page)).toHaveText('Services');
  await register(agent, 'default', 'elsewhere');
  await register(agent, 'billing', 'invoices');
  await expect(link(table(page, 'Services'))).toHaveText(['invoices']);

  guard.allowStatus(400);
  await page.goto('services?ns=missing');
  await expect(page.getByText('This namespace does not exist')).toBeVisible();
});

test('onboards, edits and deletes a team', async ({ page, agent, guard }) => {
  guard.allowStatus(404);
  for (const action of ['Created', 'Kept']) {
    await page.goto('namespaces');
    await link(page, 'Onboard a team').click();
    await field(page, 'Name').fill('payments');
    await field(page, 'Description').fill(MARKUP);
    await field(page, 'Keys').fill('5');
    await field(page, 'Storage in MiB').fill('0.5');
    await field(page, 'Create an administrator token').check();
    if (action === 'Kept') await audit(page);
    await button(page, 'Onboard team').click();
    await expect(page.getByLabel('Completed steps').getByText(action)).toHaveCount(3);
  }
  for (const key of 'abcd') await agent.put(`/v1/kv/${key}?ns=payments`, 1);
  await link(page, 'Open payments').click();
  await expect(page.getByText('4 of 5')).toBeVisible();
  await button(page, 'Add entry').click();
  await field(page, 'Key').fill('owner');
  await field(page, 'Value').fill(MARKUP);
  await page.getByRole('combobox', { name: 'Add policy' }).fill('read-only');
  await page.getByRole('option', { name: /global-read-only/ }).click();
  await save(page);
  await button(page, 'Suspend').click();
  await confirm(page, 'Suspend');
  expect(await agent.get('/v1/namespace/payments')).toMatchObject({
    Description: MARKUP,
    Meta: { owner: MARKUP },
    Quota: { Keys: 5, Bytes: 524_288 },
    ACLs: { PolicyDefaults: [{ Name: 'builtin/global-read-only' }] },
    Suspended: true,
  });
  await audit(page);
  await page.goto('namespaces');
  await expect(row(page, 'Namespaces', 'payments')).toContainText('4 of 5');
  await audit(page);

  await link(page, 'payments').click();
  await button(page, 'Delete').click();
  await expect(dialog(page)).toContainText('4 keys');
  await expect(button(page, 'Delete namespace')).toBeDisabled();
  await page.getByLabel('Type payments').fill('payments');
  await confirm(page, 'Delete namespace');
  await expect(link(page, 'billing')).toBeVisible();
  await expect(link(page, 'payments')).toBeHidden();
});

test("a team's token starts in its namespace, and sees its limits", async ({
  page,
  agent,
  guard,
}) => {
  for (const status of [403, 429]) guard.allowStatus(status);
  const robot = await createTeam(agent, 'search');
  await agent.put('/v1/kv/index?ns=search', 1);
  await page.goto(`acls/tokens/${robot.AccessorID}?ns=search`);
  await button(page, 'Edit limits').click();
  await field(page, 'Watches').fill('50');
  await confirm(page, 'Save limits');
  await button(page, 'Suspend').click();
  await confirm(page, 'Suspend');
  await expect(page.getByText('This token is suspended')).toBeVisible();
  await expect(page.getByText('0 of 50')).toBeVisible();
  await audit(page);
  await button(page, 'Resume').click();
  await confirm(page, 'Resume');

  await page.goto('kv');
  await logIn(page, robot.SecretID);
  await expect(page).toHaveURL(/ns=search/);
  await expect(link(page, 'index').last()).toBeVisible();
  await link(page, 'Access control').click();
  await expect(link(page, 'Your permissions')).toBeVisible();
  await expect(page.getByLabel('Sidebar').getByText('Segments')).toHaveCount(0);
  await picker(page).selectOption('default');
  await link(page, 'Access control').click();
  await expect(page).toHaveURL('acls/effective?ns=default');
  await picker(page).selectOption('search');

  await link(page, 'Key/Value').click();
  await agent.put('/v1/namespace/search', { Suspended: true });
  await expect(page.getByText('Access is suspended').first()).toBeVisible();
  await audit(page);
  await agent.put('/v1/namespace/search', {
    Suspended: false,
    Quota: { RequestsPerSecond: 1, Burst: 1 },
  });
  await link(page, 'Overview').click();
  await openSection(page, 'Sessions');
  await expect(page.getByText(/Quota exceeded/).first()).toBeVisible();
});

test('roles inherit, and assignments expire', async ({ page, agent, guard }) => {
  guard.allowStatus(500);
  const robot = await createTeam(agent, 'roles');
  const role = (Name: string, fields: object) =>
    agent.put<{ ID: string }>('/v1/acl/role?ns=roles', { Name, ...fields });
  const reader = await role('reader', { ServiceIdentities: [{ ServiceName: 'web' }] });
  await role('developer', { Inherits: [{ Name: 'reader' }] });
  const lead = await role('lead', {});
  const inherit = async (name: string) => {
    await page.getByRole('combobox', { name: 'Add role' }).fill(name);
    await page.getByRole('option', { name }).click();
  };
  await page.goto(`acls/roles/${lead.ID}?ns=roles`);
  await inherit('developer');
  await save(page);
  await expect(row(page, 'Effective roles', 'reader')).toContainText(/lead.*developer.*reader/);
  await audit(page);

  await button(page, 'Assign').click();
  await button(dialog(page), 'Token').click();
  await field(page, 'Accessor ID').fill(robot.AccessorID);
  await field(page, 'Expires after').fill('2h');
  await field(page, 'Reason').fill(MARKUP);
  await audit(page);
  await confirm(page, 'Assign role');
  await link(page, 'Assignments').click();
  await expect(row(page, 'Assignments', 'lead')).toContainText('Expiring soon');
  await audit(page);
  await button(page, /^Extend lead/).click();
  await field(page, 'Expires after').fill('80h');
  await confirm(page, 'Extend');
  await expect(row(page, 'Assignments', 'lead')).toContainText('in 3 d');
  await button(page, /^Remove lead/).click();
  await confirm(page, 'Remove');
  await expect(page.getByText('No assignments')).toBeVisible();

  await page.goto(`acls/roles/${reader.ID}?ns=roles`);
  await inherit('lead');
  await button(page, 'Save').click();
  await expect(page.getByRole('alert')).toContainText('cycle');
});

test.describe(() => {
  test.use({ token: '' });
  test('single sign-on', async ({ page, agent, guard }) => {
    for (const status of [403, 404]) guard.allowStatus(status);
    const provider = await startProvider(agent.host);
    guard.provider = new URL(provider.url).host;
    provider.user.groups = ['sso-admins', MARKUP];
    await page.goto('acls/auth-methods/create');
    await logIn(page, ROOT_TOKEN);
    await field(page, 'Name').fill('corp');
    await field(page, 'Display name').fill(MARKUP);
    await field(page, 'Issuer URL').fill(provider.url);
    await field(page, 'Client ID').fill('konsul');
    await field(page, 'Client secret').fill('secret');
    await button(page, 'Create auth method').click();
    await expect(page.getByText('No binding rules')).toBeVisible();
    await audit(page);
    await page.goto('namespaces/_onboard');
    await field(page, 'Name').fill('sso');
    await field(page, 'Auth method').selectOption('corp');
    await field(page, 'Groups').fill('sso-admins');
    await button(page, 'Onboard team').click();
    await expect(page.getByText('is ready')).toBeVisible();
    await agent.put('/v1/kv/welcome?ns=sso', 1);
    await button(page, 'Log out').click();

    await page.goto('../oidc/callback?state=foreign&code=foreign');
    await expect(page.getByRole('alert')).toContainText('not started in this tab');
    await page.goto('kv/welcome/edit');
    await button(page.getByRole('banner'), 'Log in').click();
    await expect(button(page, `Log in with ${MARKUP}`)).toBeVisible();
    await audit(page);
    provider.refusal = MARKUP;
    await button(page, `Log in with ${MARKUP}`).click();
    await expect(page.getByRole('alert')).toContainText(`access_denied: ${MARKUP}`);
    await expect(page).toHaveURL('../oidc/callback');
    provider.refusal = '';
    await button(page, 'Try again').click();
    await button(page, `Log in with ${MARKUP}`).click();
    await expect(textbox(page, 'Value')).toHaveText('1');
    await expect(page).toHaveURL('kv/welcome/edit?ns=sso');
    expect(await page.evaluate(() => Object.keys(sessionStorage))).toEqual(['konsul.token']);
    await link(page.getByLabel('Sidebar'), 'Access control').click();
    await link(page, 'Your permissions').click();
    await expect(row(page, 'Effective roles', 'admin')).toContainText('sso-admins');

    const issued = () => agent.get<unknown[]>('/v1/acl/tokens?authmethod=corp');
    expect(await issued()).toHaveLength(1);
    await button(page, 'Log out').click();
    await expect.poll(issued).toEqual([]);

    await page.goto('acls/users');
    await logIn(page, ROOT_TOKEN);
    await button(page, 'Sync now: corp').click();
    await expect(notifications(page)).toContainText('Synced corp');
    await expect(row(page, 'Users', 'alice')).toContainText(MARKUP);
    await audit(page);
    await link(page, 'alice').click();
    await expect(page.getByText('Effective permissions')).toBeVisible();
    await audit(page);
    provider.close();
  });
});

test('usage, prices and budgets', async ({ page, agent }) => {
  await agent.put('/v1/usage/settings', { FlushInterval: '200ms' });
  await register(agent, 'billing', MARKUP);
  await agent.get(`/v1/health/service/${encodeURIComponent(MARKUP)}?ns=billing`);
  await until('metering', async () =>
    JSON.stringify(await agent.get('/v1/usage?ns=billing&by=service')).includes('injected'),
  );
  await page.goto('usage/budgets');
  await button(page, 'Edit prices').click();
  await field(page, 'Million reads').pressSequentially('100000.05');
  await confirm(page, 'Save prices');
  await expect(page.getByText('100000.05 USD')).toBeVisible();
  await button(page, 'Set a budget').click();
  await dialog(page).getByLabel('Namespace').selectOption('billing');
  await field(page, 'USD per month').fill('0.05');
  await confirm(page, 'Save budget');
  await expect(row(page, 'Budgets', 'billing')).toContainText('Exceeded');
  await audit(page);

  await link(page, 'Usage and cost').click();
  await expect(table(page, 'By service')).toContainText(MARKUP);
  await expect(page.getByRole('img', { name: /Cost per day.*billing/ })).toBeVisible();
  await audit(page);
  const csv = await download(button(page, 'Export CSV by namespace'));
  expect(csv.bytes.toString()).toContain('billing');
  await button(page, '24 hours').click();
  await expect(page.getByRole('img', { name: /Cost per hour.*billing/ })).toBeVisible();

  await page.goto('usage/idle?ns=billing');
  await expect(page.getByText('Not observed for long enough')).toBeVisible();
  await agent.put(`/v1/kv/${encodeURIComponent(MARKUP)}?ns=billing`, 1);
  await until('an idle key', async () =>
    JSON.stringify(await agent.get('/v1/usage/idle?ns=billing&for=1s')).includes('"Key":"\\"'),
  );
  await page.goto('usage/idle?ns=billing&for=1s');
  await expect(table(page, 'Idle keys')).toContainText(MARKUP);
  await audit(page);
});

test('segments', async ({ page, agent, guard }) => {
  guard.allowStatus(400);
  await register(agent, 'billing', 'ledger', '198.51.100.7');
  await agent.put('/v1/segment/db', { CIDRs: ['198.51.100.0/24'], Description: MARKUP });
  await page.goto('segments');
  await button(page, 'Create segment').click();
  await field(page, 'Name').fill('web');
  await field(page, 'Address ranges').fill('192.0.2.0/99');
  await field(page, 'db').check();
  await button(page, 'Save segment').click();
  await expect(dialog(page).getByRole('alert')).toContainText('192.0.2.0/99');
  await audit(page);
  await field(page, 'Address ranges').fill('192.0.2.0/24');
  await confirm(page, 'Save segment');
  const allowed = (name: string) =>
    table(page, 'Discovery')
      .getByRole('row', { name: new RegExp(`^${name}`) })
      .getByLabel('Allowed');
  await expect(allowed('web')).toHaveCount(2);
  await expect(allowed('db')).toHaveCount(1);
  await audit(page);

  await button(page, 'Download nftables rules for db').click();
  expect((await download(button(page, 'Download'))).bytes.toString()).toContain('192.0.2.0/24');
  for (const name of ['web', 'db']) {
    await button(page, `Delete ${name}`).click();
    await confirm(page, 'Delete segment');
  }
  await expect(page.getByText('No segments')).toBeVisible();
});
