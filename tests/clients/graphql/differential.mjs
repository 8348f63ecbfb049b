// The agent must accept exactly the documents that graphql-js parses and validates, and give the
// same introspection results. Documents are generated from the schema, then mutated.
import assert from "node:assert/strict";
import * as gql from "graphql";
import { data, loadSchema, post } from "./agent.mjs";

const ROUNDS = Number(process.env.ROUNDS ?? 150);
let state = Number(process.env.SEED ?? 1);
const below = (n) => Math.floor(((state = (state * 48271) % 2147483647) / 2147483647) * n);
const pick = (items) => items[below(items.length)];
const some = (most, make) => Array.from({ length: 1 + below(most) }, make).join(" ");

// Introspection cannot tell which literals a custom scalar accepts.
const schema = await loadSchema();
schema.getType("Base64").parseLiteral = gql.GraphQLString.parseLiteral;
schema.getType("Uint64").parseLiteral = ({ kind, value }) =>
  ["IntValue", "StringValue"].includes(kind) && /^\d+$/.test(value) && BigInt(value) < 2n ** 64n ? value : undefined;
// The agent limits the cost instead.
const rules = gql.specifiedRules.filter((rule) => rule !== gql.MaxIntrospectionDepthRule);

const LITERALS = {
  String: ['"a"', '""', '"\\u00e9\\n"', '"""\n  b\n"""'], Int: ["0", "3"], Boolean: ["true", "false"],
  Uint64: ["1", '"18446744073709551615"'], Base64: ['"eA=="'], JSON: ["{a: [1.5e3, B]}", "{}"],
};
const TOKENS = [
  ..."{}()[]:!$@=|&,.\"#\\-\n\r\t\0é\ufeff", "...", '"""', "on", "query", "mutation", "subscription", "fragment", "type",
  "null", "true", "a", "a:", "F0", "...F0", "$v0", "$v1", "__typename", "@skip(if: true)", "@other", "Int", "Node",
  "0", "01", "-1", "1.", "1.0", "1e2", "1a", "2147483648", "[]", "{}", "ANY", '"x"', '"\\x"', '"\\ud800"',
  '"\\ud83d\\ude00"', '"\\u{1f600}"', '"\\u{110000}"', '"\\u12"', "{ __typename }", "query Q { __typename }",
];

function generate() {
  const variables = [], fragments = [];
  const value = (type, constant) => {
    if (!constant && below(4) === 0) {
      const declared = below(6) ? type : pick([gql.getNullableType(type), gql.getNamedType(type), `[${type}]`]);
      const name = `$v${variables.length}`;
      variables.push(`${name}: ${declared}${below(3) ? "" : ` = ${value(type, true)}`}`);
      return name;
    }
    if (!gql.isNonNullType(type) && below(10) === 0) return "null";
    type = gql.getNullableType(type);
    if (gql.isListType(type)) return below(4) ? `[${some(2, () => value(type.ofType, constant))}]` : value(type.ofType, true);
    if (gql.isEnumType(type)) return pick(type.getValues()).name;
    if (gql.isInputObjectType(type)) return `{${members(Object.values(type.getFields()), constant)}}`;
    return pick(LITERALS[type.name]);
  };
  const members = (fields, constant) => fields
    .filter((each) => gql.isRequiredArgument(each) || below(5) === 0)
    .map((each) => `${each.name}: ${value(each.type, constant)}`).join(", ");
  const directive = () => (below(8) ? "" : `@${pick(["skip", "include"])}(if: ${value(gql.GraphQLSkipDirective.args[0].type)})`);
  const selection = (type, depth, bare) => {
    const choice = below(10);
    if (choice === 0 && !bare) return `... ${pick(["", `on ${type}`])} ${directive()} ${selections(type, depth)}`;
    if (choice === 1 && !bare) {
      const number = fragments.push("") - 1;
      fragments[number] = `fragment F${number} on ${type} ${selections(type, depth)}`;
      return `...F${number} ${directive()}`;
    }
    const meta = type.name === "Query" ? [gql.SchemaMetaFieldDef, gql.TypeMetaFieldDef] : [];
    const field = pick([...Object.values(type.getFields()), gql.TypeNameMetaFieldDef, ...meta]
      .filter((each) => depth < 3 || gql.isLeafType(gql.getNamedType(each.type))));
    const given = members(field.args), inner = gql.getNamedType(field.type);
    return `${below(6) ? "" : pick(["a:", "b:"])} ${field.name} ${given && `(${given})`} ${bare ? "" : directive()}` +
      ` ${gql.isLeafType(inner) ? "" : selections(inner, depth + 1)}`;
  };
  const selections = (type, depth) => `{ ${some(3, () => selection(type, depth))} }`;
  const kind = pick(["query", "query", "mutation", "subscription"]), root = schema.getRootType(kind);
  // graphql-js 16 evaluates directives on a subscription's top level while it validates.
  const body = kind === "subscription" ? `{ ${some(2, () => selection(root, 0, true))} }` : selections(root, 0);
  return `${kind} ${pick(["", "Q"])} ${variables.length ? `(${variables.join(" ")})` : ""} ${body} ${fragments.join(" ")}`;
}

function mutate(document) {
  const tokens = document.match(/"""[^]*?"""|"[^"]*"|\.\.\.|[\w.]+|\S/g), at = below(tokens.length);
  pick([
    () => tokens.splice(at, 1),
    () => tokens.splice(at, below(2), pick(TOKENS)),
    () => tokens.splice(at, 1, pick(tokens)),
    () => tokens.splice(at, 0, ...tokens.slice(at, at + 1 + below(6))),
    () => { tokens[at] += pick(TOKENS); },
  ])();
  return tokens.join(" ");
}

function judge(document) {
  try {
    // Only a draft of the specification allows empty selection sets.
    return gql.validate(schema, gql.parse(document, { allowEmptySelectionSets: false }), rules)[0]?.message;
  } catch (error) {
    if (error instanceof gql.GraphQLError) return error.message;
    throw error;
  }
}

const counts = { valid: 0, invalid: 0 }, differences = [];
for (let round = 0; round < ROUNDS; round++) {
  const documents = Array.from({ length: 8 }, generate).flatMap((each) => [each, mutate(each), mutate(each), mutate(each)]);
  // With an unknown operation, valid documents are not executed.
  const results = await post(documents.map((query) => ({ query, operationName: "Unknown" })));
  documents.forEach((document, i) => {
    const expected = judge(document), [{ message, extensions }] = results[i].errors;
    counts[expected ? "invalid" : "valid"]++;
    if (!expected !== (extensions.code === "BAD_REQUEST")) differences.push({ document, expected, message });
  });
}
differences.sort((a, b) => a.document.length - b.document.length);
assert.deepEqual(differences.slice(0, 5), [], `${differences.length} differences: ${JSON.stringify(differences.slice(0, 5), null, 1)}`);
assert.ok(Math.min(counts.valid, counts.invalid) > 4 * ROUNDS, JSON.stringify(counts));

const described = '"a" query Q("""b""" $x: Boolean = true) { ...F @include(if: $x) } "c" fragment F on Query { __typename }';
assert.equal(judge(described), undefined);
assert.deepEqual(await data(described), { __typename: "Query" });

// Field order, merging and directives, on the data that both have.
const source = `query($yes: Boolean = true, $no: Boolean!) {
  b: __type(name: "Instance") { ...T fields { name @skip(if: $yes) ... @include(if: $yes) { type { ...T } } } }
  none: __type(name: "None") { name } __typename @include(if: $no)
  b: __type(name: "Instance") { fields { name args { name } } interfaces { name } possibleTypes { name } }
  c: __type(name: "KvOperation") { ...T @skip(if: $yes) inputFields { name type { ...T } } ...T } }
  fragment T on __Type { kind ofType { name kind enumValues { name } } __typename name }`;
const expected = gql.graphqlSync({ schema, source, variableValues: { no: false } });
assert.equal(JSON.stringify(await data(source, { no: false })), JSON.stringify(expected.data));

for (const literal of ['"""\r\n\t a\r\n\t  \\"""b\\n\n\n\t \n"""', '""" a\n  b"""', '""""""', '"\\u{1F600}\\ud83d\\ude00\\/\\b\t"']) {
  await data(`mutation { putKey(key: "k", text: ${literal}) }`);
  assert.equal((await data('{ key(key: "k") { text } }')).key.text, gql.parseValue(literal).value);
}
console.log(`agreed on ${counts.valid} valid and ${counts.invalid} invalid documents`);
