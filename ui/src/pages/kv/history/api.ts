// Types and links for docs/reference/api/history.md.
import {
  apiPath,
  DEFAULT_NS,
  kvHref,
  need,
  useCan,
  useLive,
  useNs,
  type Needs,
  type Query,
} from '../../../lib';
import type { RawEntry } from '../store';

export interface Rule {
  Prefix: string;
  MaxVersions: number;
  MaxAge: string;
  MaxBytes: number;
  Changes: number;
  Bytes: number;
  OldestIndex: number;
  OldestTime: string;
}

export interface Change {
  Key: string;
  Index: number;
  Time: string;
  Op: 'create' | 'update' | 'delete';
  Size: number;
  Author: { AccessorID: string; Description: string; Address: string };
}

export interface Difference {
  Key: string;
  Before: RawEntry | null;
  After: RawEntry | null;
}

export type Scope = { key: string; prefix?: undefined } | { key?: undefined; prefix: string };

/** An index, or a time in RFC 3339. */
export type Point = string;

export const isIndex = (point: Point) => /^\d+$/.test(point);
export const pointQuery = (point: Point) => (isIndex(point) ? { at: point } : { time: point });
export const describePoint = (point: Point) => (isIndex(point) ? `index ${point}` : point);

/** An empty prefix means all keys and must be sent, although apiPath omits empty values. */
export const historyPath = (route: string, scope: Scope, query?: Query) =>
  apiPath(`/v1/history/${route}${scope.prefix === '' ? '?prefix=' : ''}`, { ...scope, ...query });

export const useRules = () => useLive<Rule[]>('/v1/history/rules');

export const ruleFor = (rules: Rule[] | undefined, name: string) =>
  rules?.find((rule) => name.startsWith(rule.Prefix));

const folderOfPrefix = (prefix: string) => prefix.slice(0, prefix.lastIndexOf('/') + 1);

export function historyHref(prefix: string) {
  const folder = folderOfPrefix(prefix);
  return kvHref(folder, { tab: 'history', prefix: folder !== prefix && prefix });
}

export const rollbackNeed = ({ key, prefix }: Scope) =>
  key === undefined ? need('key:write-prefix', prefix) : need('key:write', key);

/**
 * The permissions to change the rule of a prefix: those of an operator or, outside the default
 * namespace, those of the namespace's administrators. Undefined until the choice is known.
 */
export function useRuleNeeds(): ((prefix: string) => Needs) | undefined {
  const operator = need('operator:write');
  const inTeam = useNs() !== DEFAULT_NS;
  const isOperator = useCan(operator);
  if (isOperator === undefined) return undefined;
  return (prefix) =>
    inTeam && !isOperator ? [need('acl:write'), need('key:write', prefix)] : operator;
}
