// The browser's part of a login through OIDC, GitHub or SAML.
import { api, apiPath, basePath, currentDc, queryString } from '../lib';
import { readStorage, writeStorage } from '../lib/store';

export interface LoginMethod {
  Name: string;
  DisplayName: string;
  Type: string;
  /** The namespace whose list contained the method. */
  ns: string;
}

/** A login that this tab has started. */
export interface PendingLogin {
  method: string;
  /** The query string that selects the method's datacenter and namespace. */
  scope: string;
  nonce: string;
  remember: boolean;
  returnTo: string;
}

export interface CallbackParameters {
  pending: PendingLogin | null;
  state: string;
  code: string;
  /** The provider's refusal, or ''. */
  refusal: string;
}

const KEY = 'konsul.login';
const callbackPath = () => `${basePath()}oidc/callback`;

/** The URL that an auth method must list in AllowedRedirectURIs. */
export const redirectUri = () => location.origin + callbackPath();

/** Leaves for the provider's login page. */
export async function startBrowserLogin({ Name, ns }: LoginMethod, remember: boolean) {
  const bytes = crypto.getRandomValues(new Uint8Array(32));
  const nonce = Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
  const scope = { dc: currentDc(), ns };
  const pending: PendingLogin = {
    method: Name,
    scope: queryString(scope),
    nonce,
    remember,
    returnTo: location.pathname + location.search,
  };
  const json = { AuthMethod: Name, RedirectURI: redirectUri(), ClientNonce: nonce };
  const { AuthURL } = await api.post<{ AuthURL: string }>(apiPath('/v1/acl/oidc/auth-url', scope), {
    json,
    token: '',
  });
  if (!/^https?:\/\//i.test(AuthURL))
    throw new Error("The provider's login URL is not HTTP or HTTPS.");
  writeStorage('sessionStorage', KEY, JSON.stringify(pending));
  if (readStorage('sessionStorage', KEY) === null) {
    throw new Error('Single sign-on needs session storage. Allow this site to store data.');
  }
  location.assign(AuthURL);
}

/** The agent passes a SAML response, which arrives as a form, in the page's head. */
function takeMeta(name: string) {
  const element = document.querySelector<HTMLMetaElement>(`meta[name="konsul-login-${name}"]`);
  element?.remove();
  return element?.content;
}

/** On the callback page, removes the provider's response from the URL, history and document. */
export function takeCallback(): CallbackParameters | undefined {
  if (location.pathname !== callbackPath()) return undefined;
  const query = new URLSearchParams(location.search);
  history.replaceState(null, '', callbackPath());
  const pending = JSON.parse(readStorage('sessionStorage', KEY) ?? 'null') as PendingLogin | null;
  writeStorage('sessionStorage', KEY, null);
  return {
    pending,
    state: takeMeta('state') ?? query.get('state') ?? '',
    code: takeMeta('code') ?? query.get('code') ?? '',
    refusal: [query.get('error'), query.get('error_description')].filter(Boolean).join(': '),
  };
}
