import { apiPath, currentNs, DEFAULT_NS, href, need, plural } from '../../lib';
import { nameText, type MeshName } from '../mesh/name';

export type Action = 'allow' | 'deny';

export const PATH_MATCHES = ['PathPrefix', 'PathExact', 'PathRegex'] as const;
export const HEADER_MATCHES = ['Exact', 'Prefix', 'Suffix', 'Contains', 'Regex'] as const;

export type HeaderMatch = {
  Name: string;
  Present?: boolean;
  Invert?: boolean;
  IgnoreCase?: boolean;
} & Partial<Record<(typeof HEADER_MATCHES)[number], string>>;

export type HttpMatch = { Methods?: string[]; Header?: HeaderMatch[] } & Partial<
  Record<(typeof PATH_MATCHES)[number], string>
>;

export interface Jwt {
  Providers?: { Name: string }[];
}

export interface Permission {
  Action: Action;
  HTTP?: HttpMatch;
  JWT?: Jwt;
}

export interface Intention {
  SourceName: string;
  SourceNS?: string;
  SourcePeer?: string;
  DestinationName: string;
  DestinationNS?: string;
  /** Required by the destination, for all of its intentions. */
  JWT?: Jwt;
  /** Absent if there are Permissions. */
  Action?: Action;
  Permissions?: Permission[];
  Description?: string;
  Precedence: number;
  /** Identifies the content, for `?cas`. */
  Hash: string;
}

export const INTENTIONS = '/v1/connect/intentions';

/** The source and the destination. */
export const endsOf = (i: Intention): [MeshName, MeshName] => [
  { name: i.SourceName, ns: i.SourceNS, peer: i.SourcePeer },
  { name: i.DestinationName, ns: i.DestinationNS },
];

/** A name as a parameter. Only the long forms may contain slashes. */
export const qualified = (service: MeshName) =>
  service.name.includes('/') && !service.peer
    ? `default/${service.ns || DEFAULT_NS}/${service.name}`
    : nameText(service);

export const exactPath = (source: MeshName, destination: MeshName, cas?: string) =>
  apiPath(`${INTENTIONS}/exact`, {
    source: qualified(source),
    destination: qualified(destination),
    cas,
  });

/** A string is a service of the selected namespace. */
export function explainHref(...ends: [MeshName | string, MeshName | string]) {
  const [source, destination] = ends
    .map((end) => (typeof end === 'string' ? { name: end, ns: currentNs() } : end))
    .map((end) => end.name !== '*' && qualified(end));
  return href(['intentions', 'explain'], { source, destination });
}

export const nameOf = (intention: Intention) => endsOf(intention).map(nameText).join(' to ');

export const jwtText = (jwt?: Jwt) =>
  jwt?.Providers?.length
    ? `Requires a JWT from ${jwt.Providers.map(({ Name }) => Name).join(' or ')}.`
    : '';

export const actionText = ({ Action, Permissions }: Intention) =>
  Action ?? plural(Permissions?.length ?? 0, 'HTTP permission');

/** The permission to write the intentions of a destination. A wildcard needs it on every name. */
export const writeNeed = ({ name, ns }: MeshName) =>
  need('intention:write', name === '*' ? '' : name, ns === '*' ? undefined : ns || undefined);
