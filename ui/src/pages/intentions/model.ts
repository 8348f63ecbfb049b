import { apiPath, href, plural } from '../../lib';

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

export interface Permission {
  Action: Action;
  HTTP: HttpMatch;
}

export interface Intention {
  SourceName: string;
  DestinationName: string;
  /** Absent if there are Permissions. */
  Action?: Action;
  Permissions?: Permission[];
  Description?: string;
  Precedence: number;
  /** Identifies the content, for `?cas`. */
  Hash: string;
}

export const INTENTIONS = '/v1/connect/intentions';

/** The long form, in which a name may contain slashes. */
export const qualified = (name: string) => (name.includes('/') ? `default/default/${name}` : name);

export const exactPath = (source: string, destination: string, cas?: string) =>
  apiPath(`${INTENTIONS}/exact`, {
    source: qualified(source),
    destination: qualified(destination),
    cas,
  });

export const explainHref = (source: string, destination: string) =>
  href(['intentions', 'explain'], {
    source: source !== '*' && source,
    destination: destination !== '*' && destination,
  });

export const nameOf = (intention: Intention) =>
  `${intention.SourceName} to ${intention.DestinationName}`;

export const actionText = ({ Action, Permissions }: Intention) =>
  Action ?? plural(Permissions?.length ?? 0, 'HTTP permission');
