import { expect, test } from 'vitest';
import Portal from '.';
import { mockApi, page, renderAt, reply, requestsTo, screen, waitFor } from '../../test';
import Services from '../services';
import Markdown from './Markdown';

const markdown = (text: string) =>
  renderAt('/ui/', <Markdown text={text} />, { toasts: false }).container.firstElementChild!;
const tags = (root: Element) => [...root.querySelectorAll('*')].map((e) => e.localName).join(' ');
const profile = (Name: string, Owner: string) => ({
  Name,
  Owner,
  Instances: 2,
  Healthy: 1,
  Rules: 2,
  Failed: [{ Rule: 'r', Fix: `Fix ${Name}` }],
});
const tableText = async (name: string) => (await screen.findByRole('table', { name })).textContent;

test('renders Markdown', () => {
  const root = markdown('# A &amp; B\n3. *a* `<b>`\n\n|h|\n|-|\n|[l](mailto:a@example.com)|');
  expect(tags(root)).toBe('h3 ol li em code table thead tr th tbody tr td a');
  expect(root.textContent).toBe('A & Ba <b>hl');
  expect(root.querySelector('ol')!.start).toBe(3);
  expect(root.querySelector('a')!.rel).toBe('noopener noreferrer');
});

test.each([
  '<script>x()</script>',
  '<img src=a onerror=x()>',
  '[x](javascript:x())',
  '[x](JaVa&#115;cript:x())',
  '<javascript:x()>',
  '[x]\n\n[x]: data:image/png;base64,AA',
  '[x](//example.com)',
  '[x](/v1/kv/a)',
  '![x](https://example.com/a.png)',
])('%j is only text', (text) => {
  const root = markdown(text);
  expect(tags(root)).toMatch(/^p( p)?$/);
  expect(root.textContent).toContain('x');
});

test('renders deeply nested emphasis', () => {
  expect(markdown(`${'*'.repeat(20_000)}x${'*'.repeat(20_000)}`).textContent).toBe('x');
});

test('a team has the services of every page, and only its own alerts', async () => {
  mockApi({
    '/v1/portal/services': ({ query }) =>
      query.has('cursor') ? page([profile('b', 'PAY')]) : page([profile('a', 'pay')], 'b'),
    '/v1/alerts': ['Pay', 'other'].map((Owner) => ({
      ID: Owner,
      Owner,
      Service: 'a',
      Summary: Owner,
      Severity: 'critical',
    })),
  });
  const { user } = renderAt('/ui/dc1/portal/teams?scorecard=gold', <Portal />);
  expect(await tableText('Teams')).toContain('2 of 4 passed');
  await user.click(screen.getByRole('link', { name: 'pay' }));
  expect(await tableText('Failed rules')).toMatch(/Fix a.*Fix b/);
  expect(await tableText('Firing alerts')).toContain('Pay');
  expect(await tableText('Firing alerts')).not.toContain('other');
  expect(String(requestsTo('/v1/portal/services').at(-1)!.query)).toContain(
    'owner=pay&scorecard=gold',
  );
});

test("a service's page needs no portal API", async () => {
  mockApi({ '/v1/browse/services': page([]), '/v1/portal/*': reply(404) });
  renderAt('/ui/dc1/services/a', <Services />);
  await screen.findByText('Service not found');
  expect(screen.queryByText('About')).toBeNull();
  expect(screen.queryByRole('alert')).toBeNull();
});

test.each([
  [403, 'delete-cas'],
  [504, 'cas'],
])('after status %i, the last write of the record is a %s', async (status, verb) => {
  mockApi({
    '/v1/*': reply(404),
    'PUT /v1/schema': {},
    'PUT /v1/txn': { Results: [{ KV: { ModifyIndex: 0 } }] },
    'PUT /v1/config': reply(status, 'Failed'),
  });
  const { user } = renderAt('/ui/dc1/portal/new', <Portal />, { agent: { ACLsEnabled: false } });
  await user.type(await screen.findByLabelText('name'), 'a');
  await user.type(screen.getByLabelText('owner'), 'b');
  await user.click(screen.getByText('Show plan'));
  await user.click(await screen.findByText('Create 5 objects'));
  await waitFor(() =>
    expect(screen.getByRole('alert').textContent).toContain('service-defaults/a'),
  );
  expect(requestsTo('/v1/txn', 'PUT').at(-1)!.body).toContain(
    `"${verb}","Key":"konsul/owners/config/`,
  );
});
