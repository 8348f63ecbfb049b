// Builds a request from the form's values, and the equivalent curl command.
import { resolve, type Operation, type Parameter } from './spec';

export interface Prepared {
  method: string;
  /** Path and query. */
  target: string;
  headers: Record<string, string>;
  body?: string | File;
}

export const fieldOf = (parameter: Parameter) => `${parameter.in} ${parameter.name}`;
export const isList = ({ schema = {} }: Parameter) => resolve(schema).type === 'array';
export const bodyType = (op: Operation) => Object.keys(op.requestBody?.content ?? {})[0];

function encodePath(name: string, value: string): string {
  // Only the KV routes give an empty value a meaning: the root prefix.
  if (!value && name !== 'key') throw new Error(`Enter the path parameter "${name}".`);
  const segments = value.split('/');
  // Browsers resolve these segments even when they are percent-encoded.
  if (segments.some((segment) => segment === '.' || segment === '..')) {
    throw new Error(`"${name}" cannot contain the path segments "." and "..".`);
  }
  return segments.map(encodeURIComponent).join('/');
}

/** Throws if a value is missing or cannot be sent. */
export function prepare(
  op: Operation,
  values: Record<string, string>,
  body: string | File,
): Prepared {
  const path = op.path.replace(/\{(.+?)\}/g, (_, name: string) =>
    encodePath(name, values[`path ${name}`] ?? ''),
  );
  const query: string[] = [];
  const headers: Record<string, string> = {};
  for (const parameter of op.parameters) {
    const { name } = parameter;
    const value = values[fieldOf(parameter)];
    if (!value || parameter.in === 'path') continue;
    if (parameter.in === 'header') {
      if (/[^\x20-\x7e]/.test(value)) throw new Error(`"${name}" must be printable ASCII.`);
      headers[name] = value;
    } else if (parameter.allowEmptyValue) {
      query.push(name);
    } else {
      const items = isList(parameter) ? value.split('\n').filter(Boolean) : [value];
      query.push(...items.map((item) => `${name}=${encodeURIComponent(item)}`));
    }
  }
  const type = body ? bodyType(op) : undefined;
  if (type) headers['Content-Type'] = type;
  const target = query.length ? `${path}?${query.join('&')}` : path;
  return { method: op.method, target, headers, body: type ? body : undefined };
}

const quote = (text: string) => `'${text.replaceAll("'", `'\\''`)}'`;

/** A POSIX shell command. It reads the token from the environment. */
export function curl(op: Operation, request: Prepared, withToken: boolean): string {
  const { method, target, headers, body } = request;
  const archive = resolve(op.responses['200'] ?? {}).content?.['application/x-gzip'];
  const words = [
    `curl ${method === 'GET' ? '' : `-X ${method} `}${quote(location.origin + target)}`,
    withToken && '-H "X-Consul-Token: $CONSUL_HTTP_TOKEN"',
    ...Object.entries(headers).map(([name, value]) => `-H ${quote(`${name}: ${value}`)}`),
    // --data-raw, because other options read a file if the text starts with `@`.
    typeof body === 'string' && `--data-raw ${quote(body)}`,
    body instanceof File && `--data-binary ${quote(`@${body.name}`)}`,
    archive && `-o ${op.operationId}.gz`,
  ];
  return words.filter(Boolean).join(' \\\n  ');
}
