import json from 'virtual:openapi';
import { hasFeature } from '../../lib';

export interface Schema {
  $ref?: string;
  type?: string | string[];
  description?: string;
  enum?: unknown[];
  const?: unknown;
  format?: string;
  contentEncoding?: string;
  required?: string[];
  properties?: Record<string, Schema>;
  additionalProperties?: Schema | boolean;
  items?: Schema;
  allOf?: Schema[];
  anyOf?: Schema[];
  oneOf?: Schema[];
}

export interface Parameter {
  name: string;
  in: 'path' | 'query' | 'header';
  description?: string;
  required?: boolean;
  /** A flag that needs no value. */
  allowEmptyValue?: boolean;
  schema?: Schema;
  example?: unknown;
}

export interface Media {
  schema?: Schema;
  examples?: Record<string, { value: unknown }>;
}

/** A request body or a response. */
export interface Payload {
  description?: string;
  content?: Record<string, Media>;
  headers?: Record<string, unknown>;
}

interface Entry {
  operationId: string;
  tags: string[];
  summary: string;
  description?: string;
  'x-permission': string;
  parameters?: Parameter[];
  requestBody?: Payload;
  responses: Record<string, Payload>;
}

export interface Operation extends Entry {
  method: string;
  path: string;
  parameters: Parameter[];
}

interface Spec {
  info: { description: string };
  tags: { name: string; description: string }[];
  paths: Record<string, Record<string, Entry> & { parameters?: Parameter[] }>;
}

// Keeps 64-bit integers in examples exact, in browsers that have JSON.rawJSON.
function exact(_key: string, value: unknown, context?: { source?: string }) {
  const { rawJSON } = JSON as { rawJSON?: (text: string) => unknown };
  const rounded = Number.isInteger(value) && !Number.isSafeInteger(value);
  return rounded && rawJSON && context?.source ? rawJSON(context.source) : value;
}

export const SPEC_JSON = json;
export const SPEC = JSON.parse(json, exact) as Spec;

/** Follows a `$ref`. Its sibling fields take precedence. */
export function resolve<T extends object>(item: T): T {
  const { $ref, ...rest } = item as { $ref?: string };
  if (!$ref) return item;
  let target: unknown = SPEC;
  for (const key of $ref.split('/').slice(1)) target = (target as Record<string, unknown>)[key];
  return { ...resolve(target as T), ...rest };
}

function operationsOf(path: string): Operation[] {
  const { parameters: shared = [], ...methods } = SPEC.paths[path]!;
  return Object.entries(methods).map(([method, entry]) => {
    const own = (entry.parameters ?? []).map(resolve);
    const inherited = shared
      .map(resolve)
      .filter((p) => !own.some((other) => other.name === p.name && other.in === p.in));
    const parameters = [...own, ...inherited].sort(
      (a, b) => Number(b.in === 'path') - Number(a.in === 'path'),
    );
    return { ...entry, method: method.toUpperCase(), path, parameters };
  });
}

export const OPERATIONS = Object.keys(SPEC.paths).flatMap(operationsOf);

const FEATURE_PATHS = Object.entries({
  alerts: /^\/v1\/alert/,
  anomalies: /^\/v1\/(anomal|capacity)/,
  edge: /^\/v1\/edge/,
  eureka: /^\/eureka/,
  graphql: /^\/graphql/,
  metering: /^\/v1\/usage/,
  portal: /^\/v1\/portal/,
  remediation: /^\/v1\/remediation/,
  timeline: /^\/v1\/(timeline|config-history)/,
});

export const enabledOperations = () =>
  OPERATIONS.filter(({ path }) => hasFeature(FEATURE_PATHS.find(([, re]) => re.test(path))?.[0]));

/** The operations that contain every word of `q`, by tag. */
export function groups(q: string) {
  const words = q.toLowerCase().split(/\s+/);
  const found = enabledOperations().filter(({ method, path, summary, operationId, tags }) => {
    const text = [method, path, summary, operationId, ...tags].join(' ').toLowerCase();
    return words.every((word) => text.includes(word));
  });
  const names = new Set([...SPEC.tags.map((tag) => tag.name), ...found.map((op) => op.tags[0]!)]);
  return [...names]
    .map((name) => ({
      name,
      // Descriptions end in the paths of pages that the agent does not serve.
      about: SPEC.tags.find((tag) => tag.name === name)?.description.split(';')[0],
      operations: found.filter((op) => op.tags[0] === name),
    }))
    .filter((group) => group.operations.length > 0);
}

const COMMON = [
  'dc',
  'ns',
  'pretty',
  'stale',
  'consistent',
  'max_stale',
  'index',
  'wait',
  'cached',
];

/** Whether a parameter selects the datacenter, consistency, blocking or formatting. */
export const isCommon = (parameter: Parameter) =>
  !parameter.required && COMMON.includes(parameter.name);

export const exampleText = (value: unknown) =>
  typeof value === 'string' ? value : JSON.stringify(value, null, 2);
