// Types and links for docs/reference/api/history.md.
import { apiPath, kvHref, useLive, type Query } from '../../../lib';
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

/** "720h0m0s" is "720h". */
export const shortDuration = (text: string) =>
  text.replace(/(?<=m)0s$/, '').replace(/(?<=h)0m$/, '');

/** "720h0m0s" is "30 days". */
export function describeAge(text: string): string {
  const short = shortDuration(text);
  const days = Number(/^(\d+)h$/.exec(short)?.[1]) / 24;
  return Number.isInteger(days) && days > 1 ? `${days} days` : short;
}
