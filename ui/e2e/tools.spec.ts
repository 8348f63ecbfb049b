import { expect, test } from './support/fixtures';
import { button, dialog, download, edit, group, link, table, textbox, title } from './support/ui';

test('tests draft rules, and saves them as a policy', async ({ page, agent, guard }) => {
  guard.allowStatus(400, '/v1/acl/explain');
  await page.goto('acls/policies');
  await link(page, 'Create policy').click();
  await textbox(page, 'Name').fill('deployer');
  const editor = textbox(page, 'Rules');
  const first = group(page, 'Test 1');
  const verdict = first.getByRole('status');
  await edit(editor, 'key_prefix "app/" { policy = ');
  await expect(verdict).toHaveText('Fix the rules to run this test.');

  const rules = 'key_prefix "app/" { policy = "write" }\nkey "app/secret" { policy = "read" }';
  await edit(editor, rules);
  await first.getByLabel('Access').selectOption('write');
  await textbox(first, 'Resource name').fill('app/port');
  await expect(verdict).toContainText(/Allowed.*key_prefix "app\/"/);
  await textbox(first, 'Resource name').fill('app/secret');
  await expect(verdict).toContainText(/Denied.*key "app\/secret"/);

  await button(page, 'Create policy').click();
  await expect(title(page)).toHaveText('deployer');
  expect(await agent.get('/v1/acl/policy/name/deployer')).toMatchObject({ Rules: rules });
});

test('exports a chart as CSV and PNG', async ({ page, cluster }) => {
  const server = cluster.servers[0]!;
  await page.goto(`${server.url}/ui/dc1/metrics`);
  await expect(async () => {
    const csv = await download(button(page, 'Export Stored objects as CSV'));
    expect(csv.name).toMatch(/^server-1-stored-objects-.*\.csv$/);
    const [header, ...rows] = csv.bytes.toString().trim().split('\r\n');
    expect(header).toMatch(/^Time,Stored objects: Keys/);
    expect(rows.length).toBeGreaterThan(1);
    const { Keys } = await server.get<{ Keys: number }>('/v1/browse/kv-usage?prefix=');
    expect(rows.at(-1)).toMatch(new RegExp(`^\\d{4}-[\\d-]+T[\\d:]+Z,${Keys},\\d+$`));
  }).toPass({ timeout: 30_000, intervals: [500] }); // Until the next sample includes earlier writes.

  const png = await download(button(page, 'Export Throughput as PNG'));
  expect(png.name).toMatch(/\.png$/);
  expect(png.bytes.toString('latin1', 1, 4)).toBe('PNG');
  // Text, grid and background are grey; only the lines have saturated colours.
  const colored = await page.evaluate(async (base64) => {
    const bytes = Uint8Array.from(atob(base64), (c) => c.charCodeAt(0));
    const image = await createImageBitmap(new Blob([bytes]));
    const canvas = new OffscreenCanvas(image.width, image.height).getContext('2d')!;
    canvas.drawImage(image, 0, 0);
    const { data } = canvas.getImageData(0, image.height / 4, image.width, image.height / 2);
    return data.filter((red, i) => i % 4 === 0 && Math.abs(red - data[i + 2]!) > 80).length;
  }, png.bytes.toString('base64'));
  expect(colored).toBeGreaterThan(100);
});

test('fires an event, and exports it without formulas', async ({ page }) => {
  await page.goto('events');
  await button(page, 'Fire an event').click();
  await textbox(dialog(page), 'Name').fill('=1+1');
  await textbox(page, 'Payload (optional)').fill('@SUM(A1,"b")');
  await button(dialog(page), /^Fire/).click();
  await expect(link(table(page, 'Events'), '=1+1')).toBeVisible();
  const csv = (await download(button(page, 'Export CSV'))).bytes.toString();
  expect(csv).toContain(`,'=1+1,`);
  expect(csv).toContain(`,"'@SUM(A1,""b"")",`);
});

test('/api/docs sends requests with the token', async ({ page, agent }) => {
  await page.goto('/api/docs');
  await expect(title(page)).toHaveText('API explorer');
  const operations = page.getByRole('navigation', { name: 'Operations' });
  await link(operations, 'PUT /v1/kv/{key}').click();
  await textbox(page, 'key').fill('explorer/a b');
  await edit(textbox(page, 'Request body'), 'sent');
  await button(page, 'Send request').click();
  await button(dialog(page), 'Send PUT').click();
  const status = page.getByRole('status', { name: 'Response status' });
  await expect(status).toContainText('200');
  expect(await agent.tree('explorer/')).toEqual({ 'explorer/a b': 'sent' });

  await link(operations, 'GET /v1/kv/{key}').click();
  await expect(status).toBeHidden();
  await textbox(page, 'key').fill('explorer/a b');
  await button(page, 'Send request').click();
  await expect(group(page, 'response body')).toContainText(`"Value": "${btoa('sent')}"`);
});
