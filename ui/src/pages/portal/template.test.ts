import { expect, test } from 'vitest';
import { objectsOf } from './objects';
import { BUILT_IN, parseTemplate, render } from './template';

const resource = (kind: string, spec: string) =>
  `---\n{apiVersion: konsul.io/v1alpha1, kind: ${kind}, metadata: {name: t}, spec: {${spec}}}\n`;
const HEADER = resource(
  'Template',
  `parameters: [{name: name, type: name}, {name: s, type: string, default: ""},
  {name: n, type: integer, default: 3, minimum: 0, maximum: 9}, {name: b, type: boolean, default: false}]`,
);

function values(kind: string, spec: string, given = {}) {
  const template = parseTemplate(HEADER + resource(kind, spec));
  const documents = render(template, new Map(Object.entries({ name: 'web', ...given })));
  return objectsOf(documents).map(({ value }) => value);
}

test('has the templates of konsulctl', () => {
  expect(BUILT_IN.map(({ name }) => name)).toEqual(['database', 'web-service', 'worker']);
});

test.each([
  'a\n---\nkind: ACLPolicy',
  '", "admin": true}',
  '${name} ${x} $${',
  "$& $1 $` $' $$",
  '*a',
  'null',
  '',
])('%j stays a value', (s) => {
  const spec = 'data: {a: "${s}", b: "<${s}>", c: "${s|json}"}';
  expect(values('KVConfig', spec, { s })).toEqual([s, `<${s}>`, JSON.stringify(s)]);
});

test('keeps types in schemas, and spelling in text', () => {
  expect(
    values('KVSchema', 'prefix: p, schema: {enum: ["${n}", "${b}", "${n|json}", 0x10]}', {
      n: '00',
    }),
  ).toEqual([{ enum: [0, false, '0', 16] }]);
  expect(values('KVConfig', 'data: {a: 007, b: 1.10, __proto__: True, d: "$${n} $$${n}"}')).toEqual(
    ['007', '1.10', 'True', '${n} $${n}'],
  );
});

test.each([
  [{ name: undefined }, 'must be given'],
  [{ name: 'a"b' }, 'lower-case'],
  [{ name: 'a\n' }, 'lower-case'],
  [{ n: '1e0' }, 'whole number'],
  [{ n: '10' }, 'at most 9'],
  [{ n: '-1' }, 'at least 0'],
  [{ b: 'yes' }, 'one of true, false'],
  [{ s: 'é'.repeat(40_000) }, '64 KiB'],
])('refuses invalid parameters (%#)', (given, message) => {
  expect(() => values('KVConfig', 'data: {}', given)).toThrow(message);
});

test.each([
  ['ACLPolicy', 'rules: "${s}"', 'free text'],
  ['"${s}"', '', 'free text'],
  ['KVConfig', 'data: {"${s}": a}', 'free text'],
  ['KVConfig', 'data: {a: "${constructor}"}', 'not a parameter'],
  ['KVConfig', 'data: {a: "${name"}', 'not a parameter'],
  ['KVConfig', 'data: {"${name}": a, web: b}', 'occurs twice'],
  ['KVConfig', 'data: {a: null}', 'must be text'],
  ['KVConfig', 'data: {a: !x b}', 'the tag'],
  ['KVConfig', 'data: {konsul/owners/a: b}', 'reserved'],
  ['KVConfig', 'data: {}, flags: {}', 'the field flags'],
  ['KVSchema', 'prefix: p, schema: {const: 9007199254740993}', 'the number'],
  ['ConfigEntry', 'Kind: service-defaults, Namespace: b', 'the field Namespace'],
  ['ConfigEntry', 'Kind: mesh', 'mesh entries'],
  ['AlertRule', '', 'the kind AlertRule'],
  ['Template', '', 'one document'],
])('refuses %s {%s}', (kind, spec, message) => {
  expect(() => values(kind, spec)).toThrow(message);
});
