// A separate -secure server: a rotation revokes its management token.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { until } from './support/agent';
import { audit } from './support/audit';
import { expect, test } from './support/fixtures';
import { button, dialog, download, group, logIn, table, textbox } from './support/ui';

test.use({ token: '' });

test('shows a failing backup, downloads a snapshot and rotates a token', async ({
  page,
  sandbox,
  guard,
}) => {
  guard.allowStatus(403);
  const agent = await sandbox.add('secure', ['-secure']).start();
  const readToken = async () =>
    (await readFile(join(agent.dataDir, 'secure/management.token'), 'utf8')).trim();
  const token = await until('the management token', readToken);
  const data = { Name: 'konsul-backup', Check: { TTL: '1h', Status: 'critical' } };
  const options = { data, headers: { 'X-Consul-Token': token } };
  await until('a registration', async () =>
    (await page.request.put(`${agent.url}/v1/agent/service/register`, options)).ok(),
  );

  await page.goto(`${agent.url}/ui/dc1/backups`);
  await logIn(page, token);
  await expect(table(page, 'Scheduled backups')).toContainText('Failing');
  await button(page, 'Download snapshot').click();
  const { bytes } = await download(button(dialog(page), 'Download'));
  expect([...bytes.subarray(0, 2)]).toEqual([0x1f, 0x8b]);
  await audit(page);

  await button(page, 'Rotate management-token').click();
  await textbox(page, 'Type management-token to confirm').fill('management-token');
  await button(dialog(page), 'Rotate').click();
  await expect.poll(readToken).not.toBe(token);
  await expect(group(page, 'management token')).toHaveText(await readToken());
  await audit(page);
  await button(page, 'Log in with this token').click();
  await expect(table(page, 'Credentials')).toContainText('gossip-key');
  await agent.kill();
});
