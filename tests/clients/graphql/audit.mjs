// Every audit of GraphQL over HTTP must pass, the optional ones included.
import assert from "node:assert/strict";
import { auditServer } from "graphql-http";
import { url } from "./agent.mjs";

const results = await auditServer({ url });
assert.ok(results.length > 50);
assert.deepEqual(results.filter((each) => each.status !== "ok").map((each) => `${each.name}: ${each.reason}`), []);
console.log(`${results.length} audits passed`);
