// The form fields of each auth method type. Other keys of Config are edited as JSON.
import { apiDuration, shortDuration } from '../../lib';

export interface Setting {
  key: string;
  label: string;
  /** `list` has one item on each line. The default is one line of text. */
  kind?: 'list' | 'secret' | 'multiline' | 'duration';
  hint?: string;
  required?: boolean;
  options?: string[];
}

export type Config = Record<string, unknown>;

export const REDIRECTS: Setting = {
  key: 'AllowedRedirectURIs',
  label: 'Allowed redirect URIs',
  kind: 'list',
  required: true,
  hint: 'One per line. Register them with the provider too.',
};
const SYNC: Setting = {
  key: 'SyncInterval',
  label: 'Sync interval',
  kind: 'duration',
  hint: 'How often groups are read again. Default: 5m.',
};
const caCert = (key: string): Setting => ({
  key,
  label: 'CA certificate',
  kind: 'multiline',
  hint: 'PEM. Needed if the system does not trust the provider.',
});

export const PROVIDERS: Record<string, { label: string; settings: Setting[] }> = {
  oidc: {
    label: 'OpenID Connect',
    settings: [
      {
        key: 'OIDCDiscoveryURL',
        label: 'Issuer URL',
        required: true,
        hint: 'Without /.well-known/openid-configuration.',
      },
      { key: 'OIDCClientID', label: 'Client ID', required: true },
      { key: 'OIDCClientSecret', label: 'Client secret', kind: 'secret' },
      REDIRECTS,
      { key: 'OIDCScopes', label: 'Additional scopes', kind: 'list', hint: 'One per line.' },
      { key: 'UserClaim', label: 'User claim', hint: 'Default: sub.' },
      { key: 'GroupsClaim', label: 'Groups claim', hint: 'Default: groups.' },
      SYNC,
      caCert('OIDCDiscoveryCACert'),
    ],
  },
  ldap: {
    label: 'LDAP or Active Directory',
    settings: [
      {
        key: 'URLs',
        label: 'Server URLs',
        kind: 'list',
        required: true,
        hint: 'One per line: ldaps://HOST, or ldap://HOST for StartTLS.',
      },
      { key: 'Preset', label: 'Preset', options: ['openldap', 'active-directory'] },
      { key: 'BindDN', label: 'Bind DN' },
      { key: 'BindPassword', label: 'Bind password', kind: 'secret' },
      { key: 'UserBaseDN', label: 'User base DN', required: true },
      { key: 'GroupBaseDN', label: 'Group base DN' },
      SYNC,
      caCert('CACert'),
    ],
  },
  saml: {
    label: 'SAML 2.0',
    settings: [
      {
        key: 'EntityID',
        label: 'Entity ID',
        required: true,
        hint: "Konsul's name at the provider, and the audience of assertions.",
      },
      REDIRECTS,
      {
        key: 'IDPMetadataURL',
        label: 'Metadata URL',
        hint: "The provider's metadata. Give the URL or the XML.",
      },
      { key: 'IDPMetadata', label: 'Metadata XML', kind: 'multiline' },
      { key: 'UsernameAttribute', label: 'Username attribute', hint: 'Default: the NameID.' },
      { key: 'GroupsAttribute', label: 'Groups attribute', hint: 'Default: groups.' },
    ],
  },
  github: {
    label: 'GitHub',
    settings: [
      { key: 'ClientID', label: 'Client ID', required: true },
      { key: 'ClientSecret', label: 'Client secret', kind: 'secret', required: true },
      {
        key: 'AllowedOrganizations',
        label: 'Allowed organizations',
        kind: 'list',
        hint: 'One per line.',
      },
      REDIRECTS,
      { key: 'URL', label: 'GitHub Enterprise URL' },
      { key: 'APIURL', label: 'GitHub Enterprise API URL' },
      SYNC,
    ],
  },
  jwt: {
    label: 'JWT',
    settings: [
      { key: 'JWKSURL', label: 'JWKS URL' },
      { key: 'BoundIssuer', label: 'Issuer' },
      { key: 'BoundAudiences', label: 'Audiences', kind: 'list', hint: 'One per line.' },
    ],
  },
  kubernetes: {
    label: 'Kubernetes',
    settings: [
      { key: 'Host', label: 'API server URL', required: true },
      { ...caCert('CACert'), hint: 'PEM.', required: true },
      { key: 'ServiceAccountJWT', label: 'Service account JWT', kind: 'secret', required: true },
    ],
  },
};

export const settingsOf = (type: string) =>
  Object.hasOwn(PROVIDERS, type) ? PROVIDERS[type]!.settings : [];

/** The text of each field, and the remaining keys as JSON. */
export function splitConfig(type: string, config: Config = {}) {
  const rest = { ...config };
  const fields: Record<string, string> = {};
  for (const { key, kind } of settingsOf(type)) {
    const value = rest[key];
    if (kind === 'list' ? !Array.isArray(value) : typeof value !== 'string') continue;
    const text = [value].flat().join('\n');
    fields[key] = kind === 'duration' ? shortDuration(text) : text;
    delete rest[key];
  }
  return { fields, other: Object.keys(rest).length ? JSON.stringify(rest, null, 2) : '' };
}

/** The inverse of splitConfig. Throws if `other` is not a JSON object. */
export function joinConfig(
  type: string,
  { fields, other }: ReturnType<typeof splitConfig>,
): Config {
  let config: Config;
  try {
    config = JSON.parse(other.trim() || '{}') as Config;
  } catch (error) {
    throw new Error(`Other settings: ${(error as Error).message}`, { cause: error });
  }
  if (config?.constructor !== Object) throw new Error('Other settings must be a JSON object.');
  for (const { key, kind } of settingsOf(type)) {
    const text = kind === 'secret' || kind === 'multiline' ? fields[key] : fields[key]?.trim();
    if (!text) continue;
    if (kind === 'duration') config[key] = apiDuration(text);
    else config[key] = kind === 'list' ? text.split(/\s*\n\s*/) : text;
  }
  return config;
}
