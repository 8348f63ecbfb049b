import { describe, expect, it } from 'vitest';
import Alerts from '.';
import { changes, formActions, grant, mockApi, page, renderAt, reply, screen } from '../../test';

const RULE = {
  Type: 'healthy-instances',
  Service: 'web',
  Threshold: 2,
  For: '48h0m0s',
  Severity: 'critical',
  Description: '',
  Disabled: false,
};
const stored = (Name: string, ModifyIndex: number, fields = {}) => ({
  ...RULE,
  Name,
  ModifyIndex,
  ...fields,
});
const CHAT = {
  Type: 'slack',
  Namespaces: ['a', 'b*'],
  Services: [],
  MinSeverity: 'critical',
  GroupWait: '5s',
  Heartbeat: '0s',
};

function show(routes = {}, query = '') {
  mockApi({
    '/v1/alert*': [],
    '/v1/alert/rules': [
      stored('service-down', 0, { Service: '' }),
      stored('web', 7, { Future: 1 }),
    ],
    '/v1/browse/services': ({ query }) =>
      page(query.get('name') === 'web' ? [{ Name: 'web' }] : []),
    'PUT /v1/alert/*': true,
    'DELETE /v1/alert/*': true,
    ...routes,
  });
  const { user } = renderAt(`/ui/dc1/alerts${query}`, <Alerts />);
  return { user, ...formActions(user) };
}

describe('rules', () => {
  it('creates a rule after mistakes, and keeps the draft', async () => {
    const { click, fill } = show(
      { 'PUT /v1/alert/*': reply(400, 'For: <b>too long</b>') },
      '?ns=team',
    );
    await click('Create rule');
    for (const [values, message] of [
      [{ Name: ' ' }, 'Name is required.'],
      [{ Name: '..' }, /^Name: use lower-case/],
      [{ Name: 'service-down' }, /service-down already exists/],
      [{ Name: 'new', Threshold: '2x' }, 'Threshold must be a whole number.'],
    ] as const) {
      await fill(values);
      await click('Create');
      await screen.findByText(message);
    }
    expect(changes()).toEqual([]);
    await fill({ Service: 'wbe', Threshold: '', For: '1d12h' });
    await screen.findByText(/No service named wbe/);
    await fill({ Service: 'web' });
    await click('Create');
    await screen.findByText('For: <b>too long</b>');
    mockApi({ 'PUT /v1/alert/*': false });
    await click('Create');
    await screen.findByText(/new already exists and was not changed/);
    mockApi({ 'PUT /v1/alert/*': true });
    await click('Create');
    await screen.findByText('Created the rule new.');
    expect(changes().at(-1)).toEqual([
      'PUT /v1/alert/rule/new?cas=0&ns=team',
      { ...RULE, Threshold: undefined, For: '36h' },
    ]);
  });

  it('edits a rule with its unknown members, and reports a concurrent change', async () => {
    const { click, fill } = show({ 'PUT /v1/alert/*': false });
    await click('Edit rule web');
    expect(screen.getByLabelText<HTMLInputElement>('For').value).toBe('2d');
    await fill({ Threshold: '3' });
    await click('Save');
    await screen.findByText(/changed or deleted meanwhile/);
    expect(changes()).toEqual([
      ['PUT /v1/alert/rule/web?cas=7', { ...RULE, Threshold: 3, For: '48h', Future: 1 }],
    ]);
  });

  it('deletes after a confirmation, but not a rule that is gone or built in', async () => {
    const { click } = show({ 'DELETE /v1/alert/*': false });
    await click('Delete rule web');
    screen.getByLabelText('Edit rule service-down');
    expect(screen.queryByLabelText('Delete rule service-down')).toBeNull();
    expect(changes()).toEqual([]);
    await click('Delete');
    await screen.findByText(/changed or deleted meanwhile/);
    mockApi({ 'DELETE /v1/alert/*': true });
    await click('Delete');
    await screen.findByText('Deleted the rule web.');
    expect(changes().at(-1)).toEqual(['DELETE /v1/alert/rule/web?cas=7', '']);
  });

  it('offers a token with one service only the rules of that service', async () => {
    grant('service:write web');
    const { click, fill } = show();
    await screen.findByLabelText('Edit rule web');
    expect(screen.queryByLabelText('Edit rule service-down')).toBeNull();
    expect(screen.queryByText('Create destination')).toBeNull();
    await click('Create rule');
    await fill({ Service: 'db' });
    await screen.findByText('Your token lacks service:write on "db".');
    expect(screen.getByText<HTMLButtonElement>('Create').disabled).toBe(true);
  });
});

describe('destinations', () => {
  it('sends only the members of the chosen type', async () => {
    const { user, click, fill } = show({}, '?ns=team');
    await screen.findByText('No destinations');
    await click('Create destination');
    await user.selectOptions(screen.getByLabelText('Type'), 'action');
    await fill({ Name: 'hook', URL: 'https://hook.example', Services: ' web\n\n db* \n' });
    await click('Create');
    await screen.findByText('Secret is required.');
    await fill({ Secret: 'key' });
    await click('Create');
    await screen.findByText('Created the destination hook.');
    expect(changes()).toEqual([
      [
        'PUT /v1/alert/destination/hook?cas=0',
        {
          Type: 'action',
          URL: 'https://hook.example',
          Secret: 'key',
          CACert: '',
          Namespaces: [],
          Services: ['web', 'db*'],
        },
      ],
    ]);
  });

  it('removes no URL, secret or certificate without consent', async () => {
    const chat = {
      ...CHAT,
      Name: 'chat',
      Host: 'chat.example',
      Pending: 0,
      Error: '',
      ModifyIndex: 4,
    };
    const { user, click, fill } = show({ '/v1/alert/destinations': [chat] });
    const refused = async (message: RegExp) => {
      await click('Save');
      await screen.findByText(message);
      expect(changes()).toEqual([]);
    };
    await click('Edit destination chat');
    await refused(/URL is required/);
    await fill({ URL: 'https://chat.example/x' });
    await refused(/^Confirm "Save without a secret/);
    await fill({ Secret: 'bearer' });
    await refused(/^Confirm "Save without a CA/);
    await user.click(screen.getByLabelText(/^Save without a CA/));
    await click('Save');
    await screen.findByText('Saved the destination chat.');
    expect(changes()).toEqual([
      [
        'PUT /v1/alert/destination/chat?cas=4',
        { ...CHAT, Owners: [], URL: 'https://chat.example/x', Secret: 'bearer', CACert: '' },
      ],
    ]);
  });
});
