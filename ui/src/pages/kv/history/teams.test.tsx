import { expect, it } from 'vitest';
import { changes, formActions, grant, mockApi, renderAt, requestsTo, screen } from '../../../test';
import { Rules } from './Rules';

const TEAM = ['acl:write', 'key:write app/*'];

function show(ns: string, granted: string[]) {
  grant(...granted);
  mockApi({ '/v1/history/rules': [], 'PUT /v1/history/rules': true });
  return formActions(renderAt(`/ui/dc1/kv/app/?ns=${ns}`, <Rules prefix="app/" />).user);
}

it.each([
  ['default', ['operator:write'], true],
  ['team', ['operator:write'], true],
  ['team', TEAM, true],
  ['default', TEAM, false],
  ['team', ['acl:write', 'key:write other/*'], false],
  ['team', ['key:write app/*'], false],
])('in %s, %j may enable history: %s', async (ns, granted, offered) => {
  show(ns, granted);
  await screen.findByText('Keep a history of changes');
  const rounds = ns === 'team' && !granted.includes('operator:write') ? 2 : 1;
  await expect.poll(() => requestsTo('/v1/internal/acl/authorize', 'POST').length).toBe(rounds);
  await new Promise((resolve) => setTimeout(resolve, 50));
  await expect.poll(() => screen.queryByText('Enable history') !== null).toBe(offered);
});

it('lets a team enable history in days, for its own prefixes', async () => {
  const { click, fill } = show('team', TEAM);
  await click('Enable history');
  screen.getByText(/counts against the namespace's byte quota/);
  expect(screen.getByLabelText<HTMLInputElement>('Maximum age').value).toBe('30d');
  await fill({ Prefix: 'ap/' });
  await screen.findByText('Your token lacks key:write on "ap/".');
  await fill({ Prefix: 'app/', 'Maximum age': '7d' });
  await click('Enable');
  await screen.findByText('History is enabled for app/.');
  expect(changes()).toEqual([
    ['PUT /v1/history/rules?prefix=app%2F&ns=team', { MaxVersions: 100, MaxAge: '168h' }],
  ]);
});
