// Two datacenters of their own, used with the token of a team's namespace.
import type { Page } from '@playwright/test';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { until, type Agent } from './support/agent';
import { audit } from './support/audit';
import { ACL } from './support/cluster';
import { expect, test } from './support/fixtures';
import {
  button,
  dialog,
  group,
  link,
  openSection,
  notifications,
  row,
  table,
  textbox,
} from './support/ui';

const TOKEN = 'e2e00000-0000-4000-8000-000000000056';
const RULES = `acl = "write"
service_prefix "" { policy = "write" intentions = "write" }
node_prefix "" { policy = "read" }
key_prefix "" { policy = "write" }`;
const TEXT = '", "a": [1]} #: ${name} $& \\ é\t😀 <b>\'';
const PAGE = `# Ledger
Books **every** payment. See the [design](https://example.com/design).

- <script>alert(1)</script>
- [click](javascript:alert(1)) ![diagram](/diagram.png)

| Port | Use |
|--:|---|
| 8080 | \`/pay\` |

    konsulctl explain ledger`;

type Given = Record<string, string>;
let primary: Agent, secondary: Agent;
const at = (path: string) => `${primary.url}/ui/dc1/${path}`;
const entry = (Kind: string, Name: string, fields: object, ns = 'shop') =>
  primary.put(`/v1/config?ns=${ns}`, { Kind, Name, ...fields });
const cli = (mode: string, template: string, given: Given, agent = primary) =>
  agent.ctl(
    'new',
    '-namespace=shop',
    mode,
    template,
    ...Object.entries(given).map((p) => p.join('=')),
  );

async function plan(page: Page, template: string, given: Given) {
  await page.getByLabel('Template').selectOption(template);
  for (const [name, text] of Object.entries(given))
    await textbox(page, new RegExp(`^${name}`)).fill(text);
  await button(page, 'Show plan').click();
}

const confirm = (page: Page) => button(dialog(page), /^Create/).click();

async function finish(page: Page, template: string, given: Given, agent = primary) {
  await confirm(page);
  await expect(notifications(page)).toContainText(`Created ${template}.${given.name}`);
  expect(cli('-dry-run', template, given, agent)).toMatch(/^No changes\.\n/);
}

test.use({ token: TOKEN, baseURL: '' });
test.beforeAll(async ({ sandbox }) => {
  const config = { primary_datacenter: 'dc1', acl: { ...ACL, enable_token_replication: true } };
  primary = await sandbox.add('portal-1', ['-dev'], config).start();
  const Meta = { 'konsul.io/expires': new Date(Date.now() + 60 * 3600_000).toISOString() };
  await until('a namespace', () => primary.put('/v1/namespace', { Name: 'shop', Meta }));
  await primary.put('/v1/acl/policy?ns=shop', { Name: 'team', Rules: RULES });
  await primary.put('/v1/acl/token?ns=shop', { SecretID: TOKEN, Policies: [{ Name: 'team' }] });
  const flags = ['-dev', '-datacenter=dc2', `-retry-join-wan=${primary.host}`];
  secondary = await sandbox.add('portal-2', flags, config).start();
});
test.afterAll(() => Promise.all([primary.kill(), secondary.kill()]));
test.beforeEach(({ guard }) => guard.allowStatus(404));

test('shows owners, teams, scores and pages', async ({ page, guard }) => {
  test.slow();
  guard.allowStatus(403, '/v1/namespace/default/usage');
  const labels = {
    Owner: 'payments',
    System: 'checkout',
    Lifecycle: 'production',
    Description: 'Books payments',
  };
  await entry('catalog-entry', 'ledger', {
    ...labels,
    Runbook: 'https://example.com/run',
    Page: PAGE,
  });
  await entry('catalog-entry', 'orphan', {});
  await entry(
    'scorecard',
    'docs',
    { Rules: [{ Name: 'runbook', Expression: 'Runbook != ""', Fix: 'Link a runbook.' }] },
    'default',
  );
  await primary.put('/v1/alert/rule/down?ns=shop', {
    Type: 'healthy-percent',
    Threshold: 50,
    For: '0s',
  });
  await primary.put('/v1/catalog/register?ns=shop', {
    Node: 'host',
    Address: '192.0.2.1',
    Service: { Service: 'cards', Meta: { owner: 'payments' } },
    Check: { Name: 'up', ServiceID: 'cards', Status: 'critical' },
  });

  await page.goto(at('namespaces'));
  await expect(row(page, 'Namespaces', 'shop')).toContainText('Expires in 2 d');
  await openSection(page, 'Portal');
  await expect(row(page, 'Services', 'cards')).toContainText('0 of 1 healthy');
  await audit(page);
  await page.getByLabel('Filter by exact owner').fill('payments');
  await expect(link(page, 'orphan')).toBeHidden();
  await page.getByLabel('Search by name').fill('checkout');
  await expect(table(page, 'Services').getByRole('link')).toHaveText(['ledger', 'payments']);
  await page.getByLabel('Scorecard').selectOption('docs');
  await link(page, 'Teams').click();
  await expect(row(page, 'Teams', 'payments')).toContainText('1 of 2 passed');
  await audit(page);
  await link(page, 'No owner').click();
  await expect(table(page, 'Failed rules').getByRole('link')).toHaveText(['orphan']);
  await page.goBack();
  await link(page, 'payments').click();
  await expect(row(page, 'Failed rules', 'cards')).toContainText('Link a runbook.');
  await expect(table(page, 'Firing alerts')).toContainText('cards');
  await audit(page);

  await page.keyboard.press('Control+k');
  await dialog(page).getByRole('combobox').fill('checkout');
  await page.getByRole('option', { name: 'ledger' }).click();
  for (const text of Object.values(labels))
    await expect(group(page, 'Ownership')).toContainText(text);
  await expect(page.getByText('No instances', { exact: true })).toBeVisible();
  await link(page, 'About').click();
  await expect(table(page, 'Failed rules')).toContainText('two-nodes');
  await expect(page.locator('.portal-markdown').locator('a, img, script')).toHaveText(['design']);
  await audit(page);
  await link(page, 'Edit catalog entry').click();
  await expect(textbox(page, 'Config entry')).toContainText('checkout');
});

for (const template of ['web-service', 'worker', 'database']) {
  test(`creates the same ${template} as konsulctl`, async ({ page }) => {
    const given: Given = { name: `my-${template}`, owner: '007', description: TEXT };
    if (template === 'database') given.caller = 'web';
    await page.goto(at('portal/new'));
    if (template === 'worker') await audit(page);
    await plan(page, template, given);
    await expect(dialog(page)).toContainText(`policy ${given.name} in dc1/shop`);
    if (template === 'worker') await audit(page);
    await finish(page, template, given);
    await expect(row(page, 'Services', given.name!)).toContainText(TEXT);
  });
}

test('stops at objects of others, and finishes a failed run', async ({ page, guard }) => {
  guard.allow(/status of [45]00 .*\/v1\/config/);
  const alert = page.getByRole('alert');
  await entry('catalog-entry', 'manual', {});
  cli('-yes', 'worker', { name: 'taken', owner: 'a' });
  await page.goto(at('portal/new'));
  await plan(page, 'worker', { name: 'manual', owner: 'b' });
  await expect(alert).toContainText('exists and has no owner');
  await plan(page, 'web-service', { name: 'taken' });
  await expect(alert).toContainText('owned by konsulctl/worker.taken');
  await plan(page, 'worker', {});
  await expect(alert).toContainText('exists with other values');

  await plan(page, 'worker', { name: 'raced' });
  await dialog(page).waitFor();
  await entry('catalog-entry', 'raced', { Owner: 'first' });
  await confirm(page);
  await expect(alert).toContainText('changed after the plan');
  expect(cli('-dry-run', 'worker', { name: 'raced', owner: 'b' })).toContain('has no owner');

  await plan(page, 'web-service', { name: 'half', repository: 'no URL' });
  await confirm(page);
  await expect(alert).toContainText('Repository must be');
  await plan(page, 'web-service', { repository: '' });
  await expect(button(page, 'Create 1 object')).toBeVisible();
  await finish(page, 'web-service', { name: 'half', owner: 'b' });
});

test('uses published templates, and leaves other kinds to konsulctl', async ({ page, sandbox }) => {
  for (const [name, resource] of Object.entries({
    keys: 'kind: KVConfig\nspec: {prefix: "${name}/", data: {É: "${s|json}", 010: 1.10, c: "$${s} ${s}"}}',
    rule: 'kind: AlertRule\nspec: {type: flapping}',
  })) {
    const head = `\n---\napiVersion: konsul.io/v1alpha1\nmetadata: {name: ${name}}\n`;
    const header =
      'kind: Template\nspec: {parameters: [{name: name, type: name}, {name: s, type: string}]}';
    const directory = mkdtempSync(`${sandbox.directory}/template`);
    writeFileSync(`${directory}/template.yaml`, head + header + head + resource);
    expect(cli('-publish', directory, {})).toContain('Published');
  }
  await page.goto(at('portal/new'));
  await plan(page, 'rule', { name: 'own', s: "it's $x" });
  await expect(page.getByRole('alert')).toContainText('does not support the kind AlertRule');
  await expect(group(page, 'command')).toHaveText(
    "konsulctl new -datacenter=dc1 -namespace=shop rule name=own s='it'\\''s $x'",
  );
  await plan(page, 'keys', { s: TEXT });
  await finish(page, 'keys', { name: 'own', s: TEXT });
});

test('in a secondary datacenter, replicated objects go to the primary', async ({ page }) => {
  await until('replication', () => secondary.get('/v1/acl/policy/name/team?ns=shop'));
  const given = { name: 'far', owner: 'a', caller: 'web' };
  await page.goto(`${secondary.url}/ui/dc2/portal/new`);
  await plan(page, 'database', given);
  await expect(dialog(page)).toContainText(
    /policy far in dc1\/shop.*key far\/config in dc2\/shop/s,
  );
  await finish(page, 'database', given, secondary);
  const records = await primary.get<{ Value: string }[]>(
    '/v1/kv/konsul/owners/policy?recurse&ns=shop',
  );
  expect(records.map(({ Value }) => atob(Value))).toContain(
    '{"Owner":"konsulctl/database.far","Name":"far","Home":"dc2/shop"}',
  );
});

test.describe(() => {
  test.use({ token: '' });
  test('without ACLs, policies are left out', async ({ page, sandbox }) => {
    const agent = await sandbox.add('portal-open', ['-dev']).start();
    await until('a namespace', () => agent.put('/v1/namespace', { Name: 'shop' }));
    await page.goto(`${agent.url}/ui/dc1/portal/new?ns=shop`);
    await plan(page, 'worker', { name: 'open', owner: 'a' });
    await finish(page, 'worker', { name: 'open', owner: 'a' }, agent);
    await page.close();
    await agent.kill();
  });
});
