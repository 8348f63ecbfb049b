import { api, apiPath, href, need, type Needs } from '../../lib';

export interface Condition {
  Type: string;
  Status: string;
  Reason?: string;
  Message?: string;
  Resource?: { Kind: string; Name: string; Namespace?: string; SectionName?: string } | null;
}

export interface Entry {
  Kind: string;
  Name: string;
  Namespace?: string;
  ModifyIndex?: number;
  PrivateKey?: string;
  Status?: { Conditions?: Condition[] | null };
  [member: string]: unknown;
}

const Parents = [{ Kind: 'api-gateway', Name: 'gateway' }];
const Services = [{ Name: 'web' }];

/** The purpose and starter of each kind. Only one entry of a kind exists if its starter has a name. */
export const KINDS = new Map<string, [about: string, starter: Partial<Entry>]>(
  Object.entries({
    'service-defaults': [
      "A service's protocol, limits and upstream settings.",
      { Protocol: 'http' },
    ],
    'service-resolver': [
      'Subsets, redirects and failover.',
      { Subsets: { v1: { Filter: 'Service.Meta.version == 1' } } },
    ],
    'service-splitter': ['Weighted splits of HTTP requests.', { Splits: [{ Weight: 100 }] }],
    'service-router': [
      'Routing of HTTP requests by path, header, query or method.',
      { Routes: [{ Match: { HTTP: { PathPrefix: '/' } }, Destination: { NumRetries: 2 } }] },
    ],
    'service-intentions': [
      'Allowed and denied callers of a service.',
      { Sources: [{ Name: 'web', Action: 'allow' }] },
    ],
    'proxy-defaults': ['Defaults of all proxies.', { Name: 'global', Config: { protocol: 'tcp' } }],
    mesh: [
      'Mesh-wide settings.',
      { Name: 'mesh', TLS: { Incoming: { TLSMinVersion: 'TLSv1_2' } } },
    ],
    'exported-services': [
      'Services that peers may discover.',
      { Name: 'default', Services: [{ Name: 'web', Consumers: [{ Peer: 'other' }] }] },
    ],
    'api-gateway': [
      'Listeners to which routes attach.',
      { Listeners: [{ Name: 'http', Port: 8080, Protocol: 'http' }] },
    ],
    'http-route': [
      'HTTP routing rules of an API gateway.',
      { Parents, Rules: [{ Matches: [{ Path: { Match: 'prefix', Value: '/' } }], Services }] },
    ],
    'tcp-route': ['The service behind a TCP listener of an API gateway.', { Parents, Services }],
    'inline-certificate': [
      'A certificate and private key for an API gateway, in PEM with \\n between lines.',
      { Certificate: '', PrivateKey: '' },
    ],
    'file-system-certificate': [
      "The paths of a certificate and private key on an API gateway's machine.",
      { Certificate: '/etc/tls/site.crt', PrivateKey: '/etc/tls/site.key' },
    ],
    'jwt-provider': [
      'An issuer of the JWTs that intentions require.',
      {
        Issuer: 'https://example.com',
        JSONWebKeySet: { Remote: { URI: 'https://example.com/jwks.json' } },
      },
    ],
    'ingress-gateway': [
      'Listeners for traffic into the mesh.',
      { Listeners: [{ Port: 8080, Protocol: 'tcp', Services }] },
    ],
    'terminating-gateway': ['Services outside the mesh.', { Services }],
    'catalog-entry': [
      "A service's owner, links and Markdown page.",
      {
        Owner: '',
        System: '',
        Lifecycle: '',
        Description: '',
        Repository: '',
        Runbook: '',
        APIDocs: '',
        Page: '',
      },
    ],
    scorecard: [
      'Rules by which the portal scores services.',
      { Rules: [{ Name: 'runbook', Expression: 'Runbook != ""', Fix: 'Link a runbook.' }] },
    ],
  }),
);

/** The permission to write an entry. The agent alone decides for other kinds and for wildcards. */
export function entryNeeds(kind: string, name: string): Needs {
  if (!KINDS.has(kind) || name === '*') return [];
  if (kind === 'service-intentions') return need('intention:write', name);
  return /^(service-|catalog-entry$)/.test(kind) ? need('service:write', name) : need('mesh:write');
}

export const entryPath = (kind: string, name: string, ns?: string) =>
  apiPath(`/v1/config/${encodeURIComponent(kind)}/${encodeURIComponent(name)}`, { ns });

/** The entry's editor, which offers a starter if it does not exist. */
export const entryHref = (kind: string, name: string, ns?: string) =>
  // The intentions of all namespaces; no page can select the namespace `*`.
  ns === '*' ? href(['config', kind, name, ns]) : href(['config', kind, name], undefined, { ns });

/** False if the stored entry is no longer `base`; null stands for none. */
export const writeEntry = (json: object, base: Entry | null, ns?: string) =>
  api.put<boolean>(apiPath('/v1/config', { cas: String(base?.ModifyIndex ?? 0), ns }), { json });

export const HIDDEN = '<hidden>';
const FIXED = ['kind', 'name', 'namespace'];
const COMPUTED = ['createindex', 'modifyindex', 'status'];

/** The members that a user edits. The page's URL has the kind, name and namespace. */
export function toText(entry: Partial<Entry>, revealed: boolean): string {
  const hidesKey = !revealed && entry.Kind !== 'file-system-certificate'; // Its key is only a path.
  const members = Object.entries(entry)
    .filter(([key]) => ![...FIXED, ...COMPUTED].includes(key.toLowerCase()))
    .map(([key, value]) => [key, key === 'PrivateKey' && value && hidesKey ? HIDDEN : value]);
  return JSON.stringify(Object.fromEntries(members), null, 2);
}

/** Reverses toText. Pasted text may repeat the kind, name and namespace, but not change them. */
export function fromText(text: string, id: Entry, privateKey?: string): Entry {
  const body: unknown = JSON.parse(text.trim() || 'null');
  if (!body || typeof body !== 'object' || Array.isArray(body))
    throw new Error('A config entry must be a JSON object.');
  const entry: Entry = { Kind: id.Kind, Name: id.Name };
  for (const [key, value] of Object.entries(body)) {
    const fixed = [id.Kind, id.Name, id.Namespace][FIXED.indexOf(key.toLowerCase())];
    if (fixed === undefined) entry[key] = value;
    else if (String(value).toLowerCase() !== fixed.toLowerCase())
      throw new Error(`${key} must be "${fixed}". To use another, create a new entry.`);
  }
  return entry.PrivateKey === HIDDEN ? { ...entry, PrivateKey: privateKey } : entry;
}

/** `Conflicted` is the only condition that should be false. */
export const isMet = ({ Type, Status }: Condition) =>
  Status === (Type === 'Conflicted' ? 'False' : 'True');
