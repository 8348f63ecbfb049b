import type { Page } from '@playwright/test';
import type { Agent } from './support/agent';
import { expect, test } from './support/fixtures';
import {
  button,
  connection,
  dialog,
  group,
  link,
  list,
  row,
  table,
  textbox,
  title,
} from './support/ui';

const passing = async (agent: Agent, name: string) =>
  (await agent.get<unknown[]>(`/v1/health/service/${name}?passing`)).length;

/** Registers a service with a TTL check, and returns a function that sets its status. */
async function register(agent: Agent, Name: string) {
  const Check = { CheckID: Name, Name: 'Heartbeat', TTL: '1h', Status: 'passing' };
  await agent.put('/v1/agent/service/register', { Name, Check });
  await expect.poll(() => passing(agent, Name)).toBe(1);
  return (Status: string, Output = '') =>
    agent.put(`/v1/agent/check/update/${Name}`, { Status, Output });
}

/** Records the traffic that concerns one API route. */
function record(page: Page, route: string) {
  const seen = { requests: [] as string[], subscriptions: [] as string[], results: [] as string[] };
  page.on('request', (r) => r.url().includes(route) && seen.requests.push(r.url()));
  page.on('websocket', (socket) => {
    socket.on('framesent', ({ payload }) => {
      const { ID, Path } = JSON.parse(String(payload));
      if (Path?.startsWith(route)) seen.subscriptions.push(ID);
    });
    socket.on('framereceived', ({ payload }) => {
      const { ID, Data } = JSON.parse(String(payload));
      if (seen.subscriptions.includes(ID)) seen.results.push(JSON.stringify(Data));
    });
  });
  return seen;
}

test('a service fails live over the WebSocket, and the UI explains why', async ({
  page,
  agent,
}) => {
  const setStatus = await register(agent, 'mailer');
  const traffic = record(page, '/v1/browse/services');
  await page.goto('overview');
  await expect(row(page, 'Failing services', 'shop-payments')).toBeVisible();
  await expect.poll(() => traffic.subscriptions).toHaveLength(1);
  const mailer = row(page, 'Failing services', 'mailer');
  await expect(mailer).toBeHidden();

  traffic.requests.length = 0;
  await setStatus('critical', 'SMTP relay refused the connection');
  await expect(mailer).toContainText('Critical');
  await expect(mailer).toContainText('SMTP relay refused the connection');
  expect(traffic.results.join()).toContain('"mailer"');
  expect(traffic.requests, 'HTTP requests for the list').toEqual([]);

  await link(mailer, 'mailer').click();
  await link(table(page, 'Instances'), 'mailer').click();
  await expect(page.getByText('Not returned.')).toBeVisible();
  await expect(list(page, 'Reasons')).toContainText('critical');
  await expect(table(page, 'Health history')).toContainText('SMTP relay refused the connection');

  await setStatus('passing');
  await expect(page.getByText('Returned.', { exact: true })).toBeVisible();
  await textbox(page, 'Required tags').fill('canary');
  await button(page, 'Explain').click();
  await expect(list(page, 'Reasons')).toContainText('canary');
});

test('falls back to polling if a proxy drops the WebSocket', async ({ page, agent }) => {
  const setStatus = await register(agent, 'polled');
  await page.routeWebSocket('**/v1/ws', (socket) => socket.close());
  await page.goto('services?q=polled');
  await expect(row(page, 'Services', 'polled')).toContainText('Passing');
  await expect(connection(page)).toHaveText('Polling');
  await setStatus('warning');
  await expect(row(page, 'Services', 'polled')).toContainText('Warning');
});

for (const [subject, path] of [
  ['instance', 'services/worker/instances/client-1/worker'],
  ['node', 'nodes/client-1'],
] as const) {
  test(`starts and ends ${subject} maintenance`, async ({ page, agent }) => {
    await register(agent, 'worker');
    await page.goto(path);
    await button(page, 'Start maintenance').click();
    await textbox(page, 'Reason').fill('Disk #2 & 50% of RAM');
    await button(dialog(page), 'Start maintenance').click();
    const notice = page.getByRole('status').filter({ hasText: `${subject} is in maintenance` });
    await expect(notice).toContainText('Disk #2 & 50% of RAM');
    expect(await passing(agent, 'worker')).toBe(0);

    await button(page, 'End maintenance').click();
    await button(dialog(page), 'End maintenance').click();
    await expect(notice).toBeHidden();
    expect(await passing(agent, 'worker')).toBe(1);
  });
}

test('the dependency graph shows the impact of a failure', async ({ page }) => {
  await page.goto('dependencies');
  await button(group(page, 'Dependency graph'), /^shop-db/).click();
  await expect(page.getByRole('heading', { name: 'Impact if shop-db fails' })).toBeVisible();
  const impacted = link(list(page, 'Impacted services'));
  await expect
    .poll(async () => (await impacted.allTextContents()).sort())
    .toEqual(['shop-cart', 'shop-payments', 'shop-web']);
  await impacted.filter({ hasText: 'shop-web' }).click();
  await expect(title(page)).toHaveText('shop-web');
});
