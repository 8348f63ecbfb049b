// Each kind of operation through the graphql-ws client.
import assert from "node:assert/strict";
import { createClient } from "graphql-ws";
import WebSocket from "ws";
import { data, url } from "./agent.mjs";

const client = createClient({
  url: url.replace("http", "ws"), webSocketImpl: WebSocket, lazy: false, retryAttempts: 0, keepAlive: 100,
  onNonLazyError: assert.ifError,
});
let pongs = 0;
client.on("pong", (received) => { pongs += received; });
const next = async (iterator) => (await iterator.next()).value;
const register = (status) => data(`mutation($status: String) {
  register(node: "w1", address: "10.0.0.1", service: {service: "web"},
           checks: {checkID: "c", serviceID: "web", status: $status}) }`, { status });
const flags = 2n ** 64n - 1n;
const put = async () => assert.deepEqual(
  await next(client.iterate({
    query: 'mutation($flags: Uint64) { putKey(key: "app/a", text: "1", flags: $flags) }',
    variables: { flags: String(flags) },
  })),
  { data: { putKey: true } });

for (const [change, expectations] of [
  [put, {
    'key(key: "app/a") { flags }': [null, { flags: String(flags) }],
    'keys(prefix: "app/") { text }': [[], [{ text: "1" }]],
  }],
  [() => register("passing"), {
    'services(filter: "ServiceName == web") { name }': [[], [{ name: "web" }]],
    'nodes(filter: "Node == w1") { address }': [[], [{ address: "10.0.0.1" }]],
  }],
  [() => register("critical"), {
    'instances(service: "web") { status }': [[{ status: "passing" }], [{ status: "critical" }]],
    "checks(state: CRITICAL) { checkID }": [[], [{ checkID: "c" }]],
  }],
]) {
  const running = Object.entries(expectations).map(
    ([field, values]) => [client.iterate({ query: `subscription { it: ${field} }` }), values]);
  for (const [iterator, [before]] of running) assert.deepEqual(await next(iterator), { data: { it: before } });
  await change();
  for (const [iterator, [, after]] of running) {
    assert.deepEqual(await next(iterator), { data: { it: after } });
    await iterator.return();
  }
}
await assert.rejects(
  next(client.iterate({ query: "subscription { unknown }" })),
  ([error]) => error.extensions.code === "GRAPHQL_VALIDATION_FAILED");
assert.ok(pongs > 0);
await client.dispose();
console.log("all done");
