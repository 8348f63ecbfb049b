import { expect, test } from './support/fixtures';
import { settle } from './support/ui';

test('the guard reports errors, CSP violations and other origins', async ({
  page,
  guard,
  cluster,
}) => {
  await page.goto('nodes');
  await settle(page);
  expect(guard.drain()).toEqual([]);
  await page.evaluate(() => {
    console.error('logged');
    document.head.append(Object.assign(document.createElement('style'), { textContent: 'a{}' }));
    setTimeout(() => Promise.reject(new Error('thrown')));
  });
  const seen: string[] = [];
  const events = () => (seen.push(...guard.drain()), seen.join('\n'));
  for (const text of ['Console error: logged', 'CSP violation: style-src', 'Error: thrown']) {
    await expect.poll(events).toContain(text);
  }
  await page.goto(`${cluster.servers[0]!.url}/v1/agent/ui`);
  await expect.poll(events).toContain('Request to another origin');
  await page.close();
  guard.drain();
});
