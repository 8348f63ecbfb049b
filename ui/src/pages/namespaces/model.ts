import { api, ApiError, href, usePolled } from '../../lib';
import type { Limits } from '../acls/Limits';
import type { Link } from '../acls/model';

export interface Quota extends Limits {
  Keys: number;
  Bytes: number;
  Instances: number;
  Sessions: number;
}

export interface Namespace {
  Name: string;
  Description: string;
  ACLs?: { PolicyDefaults?: Link[] | null; RoleDefaults?: Link[] | null };
  Meta?: Record<string, string> | null;
  Quota: Quota;
  Suspended?: boolean;
  ModifyIndex?: number;
}

export const UNLIMITED: Quota = {
  Keys: 0,
  Bytes: 0,
  Instances: 0,
  Sessions: 0,
  Watches: 0,
  RequestsPerSecond: 0,
  Burst: 0,
};
export const STORED = ['Keys', 'Bytes', 'Instances', 'Sessions'] as const;
export const NAME = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;
export const NAME_HINT =
  'Up to 63 lower-case letters, digits and inner hyphens. Cannot be changed later.';

export const pathOf = (name: string) => `/v1/namespace${name && `/${encodeURIComponent(name)}`}`;
export const namespaceHref = (name: string) => href(['namespaces', name]);

/** The default namespace does not report Bytes. */
export const useStored = (name: string, ms: number) =>
  usePolled<Partial<Quota>>(`${pathOf(name)}/usage`, ms);

/** Undefined after a 404 response. */
export const find = <T>(path: string) =>
  api.get<T>(path).catch((error: unknown) => {
    if (error instanceof ApiError && error.status === 404) return undefined;
    throw error;
  });
