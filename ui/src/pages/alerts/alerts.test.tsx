import { describe, expect, it } from 'vitest';
import Alerts from '.';
import { mockApi, renderAt, reply, requests, screen, within } from '../../test';
import { FiringAlerts } from './Firing';

const DENIED = reply(403, 'Permission denied');
const alert = (ID: string, fields = {}) => ({
  ID,
  Rule: 'down',
  Namespace: 'team',
  Service: ID,
  Subject: ID,
  Severity: 'warning',
  Status: 'firing',
  Summary: '<b>down</b>',
  StartsAt: '',
  ...fields,
});
const MANY = Array.from({ length: 9998 }, (_, i) => alert(`s${i}`, { Service: '' }));
const table = async (name: string) => within(await screen.findByRole('table', { name }));
const button = (name: string) => screen.findByRole('button', { name });

function show(routes: Parameters<typeof mockApi>[0], Page = Alerts) {
  mockApi({ '/v1/alert*': [], ...routes });
  return renderAt('/ui/dc1/alerts', <Page />);
}

describe('alerts on the overview', () => {
  it.each([
    [[], /^No alerts/],
    [null, /^No alerts/],
    [DENIED, /unavailable/],
    [reply(404), /unavailable/],
  ])('shows one line for %j', async (response, text) => {
    show({ '/v1/alerts': response }, FiringAlerts);
    await screen.findByText(text);
  });

  it('shows the most urgent, and links services to their timeline', async () => {
    const Severity = 'critical';
    show(
      {
        '/v1/alerts': [
          alert('db', { Severity, Silenced: true }),
          ...MANY,
          alert('web', { Severity }),
        ],
      },
      FiringAlerts,
    );
    const firing = await table('Firing alerts');
    expect(firing.getAllByText('<b>down</b>')).toHaveLength(5);
    expect(firing.getByRole('link').getAttribute('href')).toBe(
      '/ui/dc1/services/web/timeline?ns=team',
    );
    screen.getByText('Showing 5 of 10,000');
  });
});

describe('alerts page', () => {
  it.each([[[]], [null]])('accepts %j, and hides forbidden destinations', async (none) => {
    show({ '/v1/alert*': none, '/v1/alert/destinations': DENIED });
    await expect
      .poll(() => screen.queryAllByText(/^No (\w+ alerts|silences|rules)$/))
      .toHaveLength(4);
    await expect.poll(() => screen.queryByText('Destinations')).toBeNull();
  });

  it('shows a page of alerts, rules and delivery errors', async () => {
    show({
      '/v1/alerts': [alert('old', { Status: 'resolved' }), ...MANY],
      '/v1/alert/rules': [
        { Name: 'full', Type: 'quota', Threshold: 90, For: '0s', Disabled: true, ModifyIndex: 0 },
        { Name: 'odd', Type: 'anomaly', Threshold: 2, For: '0s' },
      ],
      '/v1/alert/destinations': [
        { Name: 'chat', Pending: 2, Error: '<b>500</b>' },
        { Name: 'prom', Type: 'prometheus' },
      ],
    });
    expect((await table('Firing alerts')).getAllByText(/^s\d/)).toHaveLength(25);
    (await table('Resolved alerts')).getByText('old');
    (await table('Rules')).getByRole('row', { name: /full Built in.*90%.*Disabled/ });
    expect((await screen.findByRole('alert')).textContent).toContain('chat failed. <b>500</b>');
    screen.getByText('Critical only');
    screen.getByText('Gets no alerts');
  });

  it('creates one silence after a refusal, and removes it', async () => {
    const { user } = show({ '/v1/alerts': [alert('web')], 'PUT /v1/alert/silence/*': DENIED });
    await user.click(await button('Silence down for web'));
    await user.type(screen.getByLabelText(/Comment/), 'x');
    await user.click(await button('Silence'));
    await screen.findByText('Permission denied');
    mockApi({ 'PUT /v1/alert/silence/*': true, '/v1/alert/silences': [{ Name: 'a' }] });
    await user.click(await button('Silence'));
    await user.click(await button('Remove silence a'));
    const [first, second] = requests.filter((r) => r.method === 'PUT');
    expect(first!.path).toMatch(/silence\/[a-z0-9-]{1,64}$/);
    expect([second!.path, second!.query.get('ns')]).toEqual([first!.path, 'team']);
    expect(JSON.parse(second!.body)).toEqual({
      Rule: 'down',
      Service: 'web',
      Comment: 'x',
      Duration: '2h',
    });

    mockApi({ 'DELETE /v1/alert/silence/a': true, '/v1/alert/silences': [] });
    await user.click(await button('Remove'));
    await screen.findByText('No silences');
    expect(screen.queryByRole('dialog')).toBeNull();
  });
});
