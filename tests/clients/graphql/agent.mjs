// The agent whose address is the first argument.
import assert from "node:assert/strict";
import { buildClientSchema, getIntrospectionQuery } from "graphql";

export const url = `http://${process.argv[2]}/graphql`;

export async function post(body) {
  const headers = { "Content-Type": "application/json" };
  return (await fetch(url, { method: "POST", headers, body: JSON.stringify(body) })).json();
}

export async function data(query, variables) {
  const result = await post({ query, variables });
  assert.equal(result.errors, undefined);
  return result.data;
}

// With every option, as GraphiQL asks.
export async function loadSchema() {
  return buildClientSchema(await data(getIntrospectionQuery({
    specifiedByUrl: true, directiveIsRepeatable: true, schemaDescription: true,
    inputValueDeprecation: true, oneOf: true,
  })));
}
