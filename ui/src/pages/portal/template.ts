// Service templates (docs/reference/service-templates.md). cmd/konsulctl/portal/scaffold.cc has the
// same rules, and e2e/portal.spec.ts compares the two.
import { isPair, parseAllDocuments, visit, type Document } from 'yaml';
import { NAME } from '../namespaces/model';

type Scalar = string | number | boolean;
export type Fields = Record<string, unknown>;
export type Given = ReadonlyMap<string, string>;
export type Parameter = ReturnType<typeof parameterOf>;
export type Template = ReturnType<typeof parseTemplate>;

const PARAMETER_BYTES_MAX = 64 << 10;
const RENDERED_MAX = 16 << 20;

export const utf8 = (text: string) => new TextEncoder().encode(text);
export const isMap = (value: unknown): value is Fields =>
  !!value && typeof value === 'object' && !Array.isArray(value);

export function fail(message: string): never {
  throw new Error(message);
}
export const unsupported = (what: string) => fail(`The UI does not support ${what}.`);

/** Requires a map, with only the `known` fields if they are given. */
export function mapOf(value: unknown, what: string, known?: string[]): Fields {
  if (!isMap(value)) fail(`${what} must be a map.`);
  const other = known && Object.keys(value).find((key) => !known.includes(key));
  return other === undefined ? value : unsupported(`the field ${other} of ${what}`);
}

export const textOf = (value: unknown, what: string) =>
  value === undefined || typeof value === 'object' ? fail(`${what} must be text.`) : String(value);

const listOf = (value: unknown, what: string): unknown[] =>
  Array.isArray(value) && value.length ? value : fail(`${what} must be a list with items.`);

export function resourceOf(document: unknown) {
  const root = mapOf(document, 'a resource', ['apiVersion', 'kind', 'metadata', 'spec']);
  if (root.apiVersion !== 'konsul.io/v1alpha1') unsupported(`the apiVersion ${root.apiVersion}`);
  const name = textOf(mapOf(root.metadata, 'metadata', ['name']).name, 'metadata.name');
  return { kind: textOf(root.kind, 'kind'), name, spec: mapOf(root.spec, 'spec') };
}

/** Outside a JSON Schema, `007` and `1.10` stay as they were typed. */
function toValue(document: Document): unknown {
  if (document.errors[0]) throw document.errors[0];
  visit(document, {
    Collection: (_, { tag }) => void (tag && unsupported(`the tag ${tag}`)),
    Scalar(role, node, path) {
      const { tag, value, source } = node;
      if (tag && tag !== 'tag:yaml.org,2002:str') unsupported(`the tag ${tag}`);
      if (role === 'key' && value === '<<') unsupported('merge keys');
      if (value === null || String(value) === source) return;
      const [first, second] = path.filter(isPair).map(({ key }) => String(key));
      if (first !== 'spec' || second !== 'schema') node.value = source;
      else if (!(Math.abs(Number(value)) < 2 ** 53)) unsupported(`the number ${source}`);
    },
  });
  return document.toJS();
}

function parameterOf(value: unknown) {
  const known = ['name', 'type', 'description', 'default', 'choices', 'minimum', 'maximum'];
  const p = mapOf(value, 'a parameter', known);
  const [name, type] = [textOf(p.name, 'name'), textOf(p.type, 'type')];
  const isBound = (n: unknown) => n === undefined || (type === 'integer' && Number.isInteger(n));
  if (
    !/^[a-z][a-z0-9-]*$/.test(name) ||
    !/^(name|string|integer|boolean)$/.test(type) ||
    ![p.minimum, p.maximum].every(isBound)
  )
    fail(`The parameter ${name} has an invalid name, type or range.`);
  const choices = p.choices ?? (type === 'boolean' ? [true, false] : undefined);
  return {
    name,
    type,
    description: textOf(p.description ?? '', 'description'),
    default: 'default' in p ? textOf(p.default, 'default') : undefined,
    choices: choices === undefined ? choices : listOf(choices, 'choices').map(String),
    minimum: Number(p.minimum ?? -Infinity),
    maximum: Number(p.maximum ?? Infinity),
  };
}

export function parseTemplate(yaml: string) {
  const documents = parseAllDocuments(yaml, { stringKeys: true })
    .map(toValue)
    .filter((each) => each !== null);
  const header = documents.filter((each) => isMap(each) && each.kind === 'Template');
  if (header.length !== 1 || documents.length < 2)
    fail('A template needs one document of the kind Template, and resources.');
  const { name, spec } = resourceOf(header[0]);
  const { description = '' } = mapOf(spec, 'Template', ['description', 'parameters']);
  const parameters = listOf(spec.parameters, 'parameters').map(parameterOf);
  if (!/^[a-z0-9][a-z0-9-]{0,62}$/.test(name)) fail('The name of the template is invalid.');
  if (new Set(parameters.map((p) => p.name)).size < parameters.length)
    fail('Two parameters have the same name.');
  if (!parameters.some((p) => p.name === 'name' && p.type === 'name' && p.default === undefined))
    fail('A template needs the parameter name, of the type name and without a default.');
  const resources = documents.filter((each) => each !== header[0]);
  return { name, description: textOf(description, 'description'), parameters, resources };
}

export const BUILT_IN = Object.values(
  import.meta.glob<string>('../../../../cmd/konsulctl/portal/templates/*/template.yaml', {
    query: '?raw',
    import: 'default',
    eager: true,
  }),
).map(parseTemplate);

/** Completes "Must be", if `text` is not a value of the parameter. */
export function violation({ type, choices, minimum, maximum }: Parameter, text: string) {
  if (choices && !choices.includes(text)) return `one of ${choices.join(', ')}`;
  if (type === 'name' && !NAME.test(text))
    return 'up to 63 lower-case letters, digits and inner hyphens';
  if (/\p{Cs}/u.test(text) || utf8(text).length > PARAMETER_BYTES_MAX)
    return 'at most 64 KiB of UTF-8';
  if (type === 'boolean' && !/^(true|false)$/.test(text)) return 'true or false';
  if (type === 'integer' && !/^-?\d{1,15}$/.test(text)) return 'a whole number';
  if (Number(text) < minimum) return `at least ${minimum}`;
  if (Number(text) > maximum) return `at most ${maximum}`;
}

function typed(p: Parameter, text = p.default): Scalar {
  const problem = text === undefined ? 'given' : violation(p, text);
  if (problem) fail(`The parameter ${p.name} must be ${problem}.`);
  return p.type === 'integer' ? Number(text) : p.type === 'boolean' ? text === 'true' : text!;
}

/** Inserts each value once, into parsed YAML, so that it cannot add a field or a resource. */
export function render({ parameters, resources }: Template, given: Given): unknown[] {
  const values = new Map(
    parameters.map((p) => [p.name, { ...p, value: typed(p, given.get(p.name)) }]),
  );
  let size = 0;

  // In `syntax`, free text would be more than a value.
  function expand(text: string, syntax: boolean): Scalar {
    let whole: Scalar | undefined;
    const expanded = text.replace(/\$\$\{|\$\{([^}]*?)(\|json)?(\}|$)/g, (all, name, json, end) => {
      if (all === '$${') return '${';
      const { type, value } = (end ? values.get(name) : null) ?? fail(`${all} is not a parameter.`);
      if (syntax && type === 'string') fail(`${all} is free text; here, use the type name.`);
      if (all === text && !json) whole = value;
      const inserted = json ? JSON.stringify(value) : String(value);
      size += inserted.length;
      return size > RENDERED_MAX ? fail('The parameters expand to more than 16 MiB.') : inserted;
    });
    return whole ?? expanded;
  }

  function fill(value: unknown, path: string): unknown {
    if (typeof value === 'string') return expand(value, path === '/spec/rules' || path === '/kind');
    if (Array.isArray(value)) return value.map((item, i) => fill(item, `${path}/${i}`));
    if (!isMap(value)) return value;
    const filled = new Map<string, unknown>();
    for (const [key, member] of Object.entries(value)) {
      const name = String(expand(key, true));
      if (filled.has(name)) fail(`The key ${name} occurs twice.`);
      filled.set(name, fill(member, `${path}/${name}`));
    }
    return Object.fromEntries(filled);
  }
  return resources.map((each) => fill(each, ''));
}
