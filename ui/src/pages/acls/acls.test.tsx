import { beforeEach, describe, expect, it } from 'vitest';
import Acls from '.';
import { token } from '../../lib/session';
import {
  findEditor,
  grant,
  mockApi,
  page,
  pushLive,
  renderAt,
  reply,
  requestsTo,
  screen,
  subscriptions,
  waitFor,
  within,
} from '../../test';

const ID = 'aaaaaaaa-0000-4000-8000-000000000001';
const OWN = 'aaaaaaaa-0000-4000-8000-000000000002';
const TOKEN_PATH = `/v1/acl/token/${ID}`;
const POLICY_PATH = `/v1/acl/policy/${ID}`;
const CONTENT = {
  AccessorID: ID,
  Description: '<b>deploy</b>',
  Local: true,
  ExpirationTime: '2099-01-01T00:00:00Z',
  Policies: [{ ID: 'p1', Name: 'web' }],
  Roles: [{ ID: 'r1', Name: 'on-call' }],
  ServiceIdentities: [{ ServiceName: 'api' }],
  NodeIdentities: [{ NodeName: 'n1', Datacenter: 'dc1' }],
  TemplatedPolicies: [{ TemplateName: 'builtin/dns' }],
  FutureField: 7,
};
const TOKEN = { ...CONTENT, SecretID: 's3cret', Hash: 'v1' };
const POLICY = { ID, Name: 'web', Description: '', Rules: 'acl = "read"', Hash: 'v1' };

const open = (path: string) => renderAt(`/ui/dc1/acls${path}`, <Acls />, { token: 'root' }).user;
const button = (name: string) => screen.findByRole<HTMLButtonElement>('button', { name });
const field = (label: string) => screen.findByLabelText<HTMLInputElement>(label);
const sent = (path: string, method = 'PUT'): unknown =>
  JSON.parse(requestsTo(path, method).at(-1)!.body);

beforeEach(() => grant('acl:read', 'acl:write', 'operator:write'));
beforeEach(() =>
  mockApi({
    '/v1/acl/token/self': { AccessorID: OWN, Policies: [{ ID }] },
    '/v1/acl/templated-policies': {
      'builtin/dns': { Schema: '' },
      'builtin/node': { Schema: '{}' },
    },
    'POST /v1/acl/explain': { Allow: false, Rule: '', Reason: 'No rule matches.' },
    '/v1/browse/*': page([]),
    [TOKEN_PATH]: TOKEN,
    [POLICY_PATH]: POLICY,
    'PUT /v1/acl/*': ({ body }) => ({ ...JSON.parse(body), ID, Hash: 'saved' }),
    'DELETE /v1/acl/*': true,
  }),
);

describe('lists', () => {
  it('shows tokens as text and sends the filters in the URL to the agent', async () => {
    mockApi({ '/v1/browse/tokens': page([TOKEN, { AccessorID: OWN }], 'more') });
    const user = open(`/tokens?q=dep&policy=${ID}`);
    await screen.findByRole('link', { name: '<b>deploy</b>' });
    await screen.findByText('Your token');
    const query = () => Object.fromEntries(requestsTo('/v1/browse/tokens').at(-1)!.query);
    expect(query()).toEqual({ q: 'dep', policy: ID, limit: '50' });
    await user.click(await button('Linked to policy web'));
    await user.click(await button('Next'));
    await waitFor(() => expect(query()).toEqual({ q: 'dep', cursor: 'more', limit: '50' }));
  });

  it('lists policies, roles and auth methods', async () => {
    mockApi({
      '/v1/browse/policies': page([{ ...POLICY, Datacenters: ['dc9'] }]),
      '/v1/acl/auth-methods': [{ Name: 'ci', Type: 'jwt', MaxTokenTTL: '1h0m0s' }],
    });
    const user = open('');
    for (const [tab, text] of [
      ['Policies', 'dc9'],
      ['Roles', 'No roles'],
      ['Auth methods', '1h'],
    ]) {
      await user.click(await screen.findByRole('link', { name: tab }));
      await screen.findByText(text!);
    }
  });

  it('explains how to enable ACLs', () => {
    renderAt('/ui/dc1/acls/tokens', <Acls />, { agent: { ACLsEnabled: false } });
    screen.getByText('konsulctl acl bootstrap');
    expect(requestsTo('/v1/browse/tokens')).toEqual([]);
  });

  it.each(['/tokens/self', '/tokens/~..', '/constructor'])('has no page at %s', (path) => {
    open(path);
    screen.getByText('Page not found');
  });
});

describe('tokens', () => {
  it('preserves the fields that were not edited', async () => {
    const user = open(`/tokens/${ID}`);
    await user.type(await field('Description'), '!');
    await user.click(await button('Save'));
    await screen.findByText('Saved the token.');
    expect(sent(TOKEN_PATH)).toEqual({ ...CONTENT, Description: '<b>deploy</b>!' });
  });

  it('clones everything except the IDs', async () => {
    const user = open(`/tokens/create?from=${ID}`);
    await user.click(await button('Create token'));
    await screen.findByText('Created the token.');
    expect(sent('/v1/acl/token')).toEqual({
      ...CONTENT,
      AccessorID: undefined,
      Description: 'Clone of <b>deploy</b>',
    });
  });

  it('creates a token with links, identities and an expiry', async () => {
    mockApi({
      '/v1/browse/policies': ({ query }) =>
        page(
          query.get('q')
            ? [
                { ID: 'p2', Name: 'db-read' },
                { ID: 'p3', Name: 'db-write' },
              ]
            : [{ ID: 'p0', Name: 'admin' }],
        ),
    });
    const user = open('/tokens/create');
    await user.click(await field('Add policy'));
    await screen.findByText('admin');
    await user.keyboard('db{Enter}'); // Before the results arrive: must not add `admin`.
    await screen.findByText('db-write');
    await user.keyboard('{ArrowDown}{Enter}');
    await user.type(await field('Expires after'), '1h');
    await user.click(await field('Local token: valid only in dc1'));
    await user.click(await button('Add service identity'));
    await user.type(await field('Service name'), 'web');
    await user.type(await field('Datacenters'), 'dc1, dc2,');
    await user.click(await button('Add node identity'));
    await user.type(await field('Node name'), 'n1');
    await user.click(await button('Add templated policy'));
    await user.selectOptions(await field('Template'), 'builtin/node');
    await user.type(await field('Name variable'), 'n2');
    await user.click(await button('Create token'));
    await screen.findByText('Created the token.');
    expect(sent('/v1/acl/token')).toEqual({
      ExpirationTTL: '1h',
      Local: true,
      Policies: [{ ID: 'p3', Name: 'db-write' }],
      ServiceIdentities: [{ ServiceName: 'web', Datacenters: ['dc1', 'dc2'] }],
      NodeIdentities: [{ NodeName: 'n1', Datacenter: 'dc1' }],
      TemplatedPolicies: [{ TemplateName: 'builtin/node', TemplateVariables: { Name: 'n2' } }],
    });
  });

  it('hides the secret until it is revealed, and can log in with it', async () => {
    const user = open(`/tokens/${ID}`);
    const reveal = await button('Reveal secret');
    expect(document.body.textContent).not.toContain('s3cret');
    await user.click(reveal);
    screen.getByText('s3cret');
    await user.click(await button('Use this token'));
    expect(token.get()).toBe('root');
    await user.click(await button('Switch token'));
    expect(token.get()).toBe('s3cret');
  });

  it('is read-only without acl:write', async () => {
    grant('acl:read');
    mockApi({
      [TOKEN_PATH]: { ...TOKEN, SecretID: '<hidden>' },
    });
    open(`/tokens/${ID}`);
    await screen.findByText('Read-only.');
    expect(screen.queryByRole('button', { name: /Save|Delete|secret|Use this/ })).toBeNull();
  });

  it('does not delete the token that is logged in', async () => {
    mockApi({ '/v1/acl/token/self': TOKEN });
    const user = open(`/tokens/${ID}`);
    await user.click(await button('Delete'));
    await screen.findByText('You are logged in with this token.');
    expect((await button('Delete token')).disabled).toBe(true);
  });

  it.each([
    [page([]), 'This token does not exist'],
    [reply(403, 'ACL not found'), 'Your token is not valid'],
  ])('distinguishes a missing token from a revoked login (%#)', async (probe, text) => {
    mockApi({ [TOKEN_PATH]: reply(403, 'ACL not found'), '/v1/browse/policies': probe });
    open(`/tokens/${ID}`);
    await screen.findByText(text);
  });
});

describe('concurrent edits', () => {
  const theirs = { ...TOKEN, Roles: [], Hash: 'v2' };

  it('does not overwrite a change that it learns of only when saving', async () => {
    const user = open(`/tokens/${ID}`);
    await user.click(await button('Remove policy web'));
    mockApi({
      [TOKEN_PATH]: theirs,
      [`PUT ${TOKEN_PATH}`]: ({ query }) =>
        query.get('if-hash') === 'v2' ? theirs : reply(409, 'The object has changed'),
    });
    await user.click(await button('Save'));
    await screen.findByText('Someone else changed this token');
    await user.click(await button('Keep my edits'));
    await user.click(await button('Save'));
    await screen.findByText('Saved the token.');
    expect(sent(TOKEN_PATH)).toEqual({ ...CONTENT, Policies: [], Roles: [] });
  });

  it('follows live changes until the form is edited', async () => {
    const user = open(`/tokens/${ID}`);
    await waitFor(() => expect(subscriptions(TOKEN_PATH)).toHaveLength(1));
    pushLive(TOKEN_PATH, { ...theirs, Description: 'two' });
    await user.type(await field('Description'), '!');
    pushLive(TOKEN_PATH, { ...theirs, Description: 'three', Hash: 'v3' });
    expect((await field('Description')).value).toBe('two!');
    expect((await button('Save')).disabled).toBe(true);
    await user.click(await button('Discard my edits'));
    expect((await field('Description')).value).toBe('three');
  });

  it('keeps the draft after a failed save', async () => {
    mockApi({ [`PUT ${POLICY_PATH}`]: reply(500, 'No cluster leader') });
    const user = open(`/policies/${ID}`);
    await user.type(await field('Name'), '-2');
    await user.click(await button('Save'));
    await screen.findByText('No cluster leader');
    expect((await field('Name')).value).toBe('web-2');
  });
});

describe('policies', () => {
  it('marks syntax errors at their line, and tests the draft', async () => {
    mockApi({
      'POST /v1/acl/explain': ({ body }) => {
        const { Rules, Resource, Segment, Access } = JSON.parse(body) as Record<string, string>;
        if (Rules!.includes('oops'))
          return reply(400, 'Failed to parse ACL rules: line 2, column 1: no');
        return { Allow: Segment === 'n1', Rule: `${Rules} ${Resource} ${Access}`, Reason: '' };
      },
    });
    const user = open(`/policies/${ID}`);
    const editor = await findEditor('Rules');
    await editor.replace('#\noops');
    await screen.findByText(/line 2, column 1/);
    await waitFor(() =>
      expect(editor.view.dom.querySelector('.cm-lintRange-error')?.textContent).toBe('oops'),
    );
    await editor.replace('{}');
    await screen.findByText('Valid JSON');
    const test = within(screen.getByRole('group', { name: 'Test 1' }));
    await test.findByText('Denied');
    await user.selectOptions(test.getByLabelText('Access'), 'list');
    await user.selectOptions(test.getByLabelText('Resource'), 'node');
    await user.type(test.getByLabelText('Resource name'), 'n1');
    await test.findByText('Allowed');
    test.getByText('{} node read');
  });

  it('allows 20 tests', async () => {
    const user = open('/policies/create');
    const add = await button('Add test');
    for (let i = 0; i < 19; i++) await user.click(add);
    expect(screen.getAllByLabelText('Resource')).toHaveLength(20);
    await user.click(await field('Remove test 20'));
    expect(add.disabled).toBe(false);
  });

  it.each([
    ['', '1,000 tokens and 1 role'],
    ['more', 'at least 1,000 tokens and 1 role'],
  ])('counts links across pages before deleting (%#)', async (next, text) => {
    mockApi({
      '/v1/browse/tokens': ({ query }) =>
        query.get('cursor') ? page(Array(999).fill({}), next) : page([{}], 'c'),
      '/v1/browse/roles': page([{}]),
    });
    const user = open(`/policies/${ID}`);
    await user.click(await button('Delete'));
    await screen.findByText(new RegExp(`linked to ${text}`));
    screen.getByText('Your own token uses this policy.');
    expect(requestsTo('/v1/browse/roles')[0]!.query.get('policy')).toBe(ID);
    await user.click(await button('Delete policy'));
    await screen.findByText('Deleted the policy.');
    expect(requestsTo(POLICY_PATH, 'DELETE')).toHaveLength(1);
  });

  it('protects built-in policies', async () => {
    const id = '00000000-0000-0000-0000-000000000001';
    mockApi({ [`/v1/acl/policy/${id}`]: { ...POLICY, ID: id } });
    open(`/policies/${id}`);
    expect((await findEditor('Rules')).view.state.readOnly).toBe(true);
    expect(screen.queryByRole('button', { name: 'Delete' })).toBeNull();
  });
});
