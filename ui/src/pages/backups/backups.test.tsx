import { describe, expect, it } from 'vitest';
import Backups from '.';
import { token } from '../../lib/session';
import {
  captureDownloads,
  changes,
  formActions,
  grant,
  mockApi,
  renderAt,
  reply,
  requestsTo,
  screen,
} from '../../test';

const HEALTH = '/v1/health/service/konsul-backup';
const CREDENTIALS = '/v1/operator/credentials';
const credential = (Name: string, Expires = '') => ({
  Name,
  ID: 'id',
  Created: '2020-01-01T00:00:00Z',
  Expires,
});
const SECURE = {
  Secure: true,
  Rotating: '',
  WaitingFor: [],
  Credentials: [
    credential('ca', '2999-01-01T00:00:00Z'),
    credential('previous-ca', '2021-01-01T00:00:00Z'),
  ],
};
const runner = (Node: string, ...Checks: object[]) => ({
  Node: { Node },
  Service: { ID: 'b' },
  Checks,
});
const check = (Status: string, Output: string) => ({ ServiceID: 'b', Name: 'TTL', Status, Output });

function show(routes = {}) {
  mockApi({ [HEALTH]: [], [CREDENTIALS]: SECURE, ...routes });
  return formActions(renderAt('/ui/dc1/backups?ns=team', <Backups />, { token: 'old' }).user);
}

describe('backups', () => {
  it.each([
    ['No scheduled backup is known', []],
    [
      'No scheduled backups that you may read',
      reply(200, [], { 'X-Consul-Results-Filtered-By-ACLs': 'true' }),
    ],
    ['Request failed (500)', reply(500, 'broken')],
  ])('shows "%s"', async (text, response) => {
    show({ [HEALTH]: response });
    await screen.findByText(text);
    expect(`${requestsTo(HEALTH)[0]!.query}`).toBe('ns=default');
  });

  it('is on schedule only with a passing check on a healthy node', async () => {
    const dead = { ServiceID: '', Name: 'Serf', Status: 'critical' };
    show({
      [HEALTH]: [
        runner('n1', check('passing', 'fine')),
        runner('n2', check('critical', '<b>disk full</b>')),
        runner('n3', dead, check('passing', 'fine')),
        runner('n4', { ...dead, Status: 'passing' }),
        runner('n5', check('warning', 'not deleted')),
      ],
    });
    const table = await screen.findByRole<HTMLTableElement>('table', { name: 'Scheduled backups' });
    expect([...table.querySelectorAll('tbody tr')].map((row) => row.textContent)).toEqual([
      'bn1On schedulefine',
      'bn2Failing<b>disk full</b>',
      'bn3FailingThe node\'s check "Serf" fails.',
      'bn4UnknownThe instance has no health check.',
      'bn5Warningnot deleted',
    ]);
  });

  it('downloads a snapshot, but no error text', async () => {
    const downloads = captureDownloads();
    const { click } = show({ '/v1/snapshot': reply(500, 'No cluster leader') });
    await click('Download snapshot');
    await click('Download');
    await screen.findByText('No cluster leader');
    expect(downloads).toEqual([]);
    mockApi({ '/v1/snapshot': reply(200, 'archive') });
    await click('Download');
    await expect.poll(() => downloads.length).toBe(1);
    expect(downloads[0]!.name).toMatch(/^dc1-\d{8}T\d{6}Z\.snap$/);
    expect(`${requestsTo('/v1/snapshot')[1]!.query}`).toBe('');
  });
});

describe('credentials', () => {
  it('explains a cluster without -secure', async () => {
    show({ [CREDENTIALS]: { ...SECURE, Secure: false, Credentials: [] } });
    await screen.findByText('No managed credentials');
  });

  it('shows an expiry, and no buttons to an operator without acl:write', async () => {
    grant('operator:read');
    show();
    await screen.findByText('Expired');
    await expect.poll(() => requestsTo('/v1/internal/acl/authorize', 'POST').length).toBe(1);
    expect(screen.queryAllByRole('button')).toEqual([]);
  });

  it('reports a refusal, and then the progress of a rotation', async () => {
    const rotate = `PUT ${CREDENTIALS}/rotate/ca`;
    const { click, fill } = show({ [rotate]: reply(409, 'agent n2 is not upgraded') });
    await click('Rotate ca');
    expect(screen.queryByLabelText('Rotate previous-ca')).toBeNull();
    await click('Rotate');
    expect(changes()).toEqual([]);
    await fill({ 'Type ca to confirm': 'ca' });
    await click('Rotate');
    await screen.findByText('agent n2 is not upgraded');
    mockApi({
      [rotate]: { ManagementToken: '' },
      [CREDENTIALS]: { ...SECURE, Rotating: 'ca', WaitingFor: ['s2', 's3'] },
    });
    await click('Rotate');
    await screen.findByText('Waiting for s2, s3.');
    expect(screen.queryByRole('dialog')).toBeNull();
    expect(screen.getByLabelText<HTMLButtonElement>('Rotate ca').disabled).toBe(true);
  });

  it('shows the new management token after the old one is revoked', async () => {
    const { click, fill } = show({ [`PUT ${CREDENTIALS}/rotate/ca`]: { ManagementToken: 'new' } });
    await click('Rotate ca');
    await fill({ 'Type ca to confirm': 'ca' });
    mockApi({ [CREDENTIALS]: reply(403, 'ACL not found') });
    await click('Rotate');
    await screen.findByText('Your token is not valid');
    expect(screen.getByLabelText('management token').textContent).toBe('new');
    await click('Log in with this token');
    expect(token.get()).toBe('new');
  });
});
