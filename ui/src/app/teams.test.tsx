import { beforeEach, expect, it, vi } from 'vitest';
import { Async } from '../components';
import { href, navigate, useLeaveGuard, useLive } from '../lib';
import { follow } from '../lib/follow';
import { token } from '../lib/session';
import { act, mockApi, renderAt, reply, requestsTo, screen, subscriptions, waitFor } from '../test';
import { App } from './App';
import { SECTIONS } from './sections';

function Probe() {
  useLeaveGuard(location.pathname.endsWith('/draft'));
  const probe = useLive<string>('/v1/probe', { keepPrevious: true });
  return <Async resource={probe}>{(text) => <p>{text}</p>}</Async>;
}

const open = (url: string, token?: string) => renderAt(url, <App />, { toasts: false, token });
const alice = { SecretID: 'issued', AccessorID: 'a', AuthMethod: 'corp', User: 'alice' };

beforeEach(() => {
  for (const section of SECTIONS) section.Page = Probe;
  mockApi({
    '/v1/status/leader': '10.0.0.1:8300',
    '/v1/namespaces': [{ Name: 'default' }, { Name: 'a' }, { Name: 'b' }],
    '/v1/probe': ({ query }) => `data of ${query.get('ns')}`,
    '/v1/acl/token/self': ({ token }) => (token ? alice : reply(403, 'ACL not found')),
    '/v1/acl/login-methods': [
      { Name: 'corp', DisplayName: '', Type: 'ldap' },
      { Name: 'sso', DisplayName: 'Keycloak', Type: 'oidc' },
    ],
  });
});

it("starts in the token's namespace, and keys links, subscriptions and drafts by it", async () => {
  mockApi({ '/v1/acl/token/self': { ...alice, Namespace: 'a' } });
  const { user } = open('/ui/dc1/kv/draft', 'team');
  await screen.findByText('data of a');
  expect([location.search, href(['nodes'])]).toEqual(['?ns=a', '/ui/dc1/nodes?ns=a']);
  vi.stubGlobal('confirm', vi.fn().mockReturnValueOnce(false).mockReturnValue(true));
  await act(() => navigate('/ui/dc1/kv/draft?ns=b'));
  expect(location.search).toBe('?ns=a');
  await user.selectOptions(screen.getByLabelText('Namespace'), 'default');
  expect(screen.queryByText('data of a')).toBeNull();
  await screen.findByText('data of default');
  await waitFor(() =>
    expect(subscriptions('/v1/probe').map(({ Path }) => Path)).toEqual(['/v1/probe?ns=default']),
  );
});

it.each([
  ['Access is suspended', reply(403, 'Permission denied: namespace "a" is suspended')],
  ['Retrying automatically after 7 s.', reply(429, 'Quota exceeded', { 'Retry-After': '7' })],
  ['This namespace does not exist', reply(400, 'Namespace "a" does not exist')],
])('shows "%s"', async (text, response) => {
  mockApi({ '/v1/probe': response });
  open('/ui/dc1/kv?ns=a');
  await screen.findByText(text);
});

it('does not poll before Retry-After has passed', async () => {
  vi.useFakeTimers();
  mockApi({ '/v1/probe': reply(429, 'Quota exceeded', { 'Retry-After': '30' }) });
  const { stop } = follow('/v1/probe', '', 1000, () => {});
  await vi.advanceTimersByTimeAsync(29_000);
  document.dispatchEvent(new Event('visibilitychange'));
  expect(requestsTo('/v1/probe')).toHaveLength(1);
  await vi.advanceTimersByTimeAsync(1500);
  expect(requestsTo('/v1/probe')).toHaveLength(2);
  stop();
});

it('logs in with a password, and revokes the token at logout', async () => {
  mockApi({
    '/v1/acl/effective': { Policies: [{ Namespace: 'b' }] },
    'POST /v1/acl/login': alice,
    'POST /v1/acl/logout': true,
  });
  const { user } = open('/ui/dc1/kv');
  await user.click(screen.getByText('Log in'));
  await user.type(await screen.findByLabelText('Username'), 'a');
  await user.type(screen.getByLabelText('Password'), ' b{Enter}');
  await screen.findByText('alice');
  expect(JSON.parse(requestsTo('/v1/acl/login', 'POST')[0]!.body)).toEqual({
    AuthMethod: 'corp',
    Username: 'a',
    Password: ' b',
  });
  await screen.findByText('data of b');
  await user.click(screen.getByLabelText('Log out'));
  expect(requestsTo('/v1/acl/logout', 'POST').map((request) => request.token)).toEqual(['issued']);
});

it('completes a SAML login once, and only in the tab that started it', async () => {
  const assign = vi.spyOn(location, 'assign').mockImplementation(() => {});
  mockApi({
    'POST /v1/acl/oidc/auth-url': { AuthURL: 'https://idp.example/' },
    'POST /v1/acl/oidc/callback': alice,
  });
  const first = open('/ui/dc1/kv?q=x');
  await first.user.click(screen.getByText('Log in'));
  await first.user.click(await screen.findByText('Log in with Keycloak'));
  await waitFor(() => expect(assign).toHaveBeenCalledWith('https://idp.example/'));
  first.unmount();

  for (const name of ['state', 'code']) {
    document.head.append(
      Object.assign(document.createElement('meta'), {
        name: `konsul-login-${name}`,
        content: name,
      }),
    );
  }
  const second = open('/ui/oidc/callback');
  await screen.findByText('alice');
  expect([token.get(), location.pathname + location.search]).toEqual(['issued', '/ui/dc1/kv?q=x']);
  second.unmount();

  open('/ui/oidc/callback?state=state&code=code');
  await screen.findByText(/not started in this tab/);
  expect(location.search).toBe('');
  const { ClientNonce } = JSON.parse(requestsTo('/v1/acl/oidc/auth-url', 'POST')[0]!.body);
  expect(requestsTo('/v1/acl/oidc/callback', 'POST').map(({ body }) => JSON.parse(body))).toEqual([
    { AuthMethod: 'sso', State: 'state', Code: 'code', ClientNonce },
  ]);
});
