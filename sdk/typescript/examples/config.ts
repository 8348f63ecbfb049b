// Updates a key with compare-and-set, and follows a prefix.
import { Client, text } from '@konsul/sdk';

const client = new Client(); // CONSUL_HTTP_ADDR, CONSUL_HTTP_TOKEN, CONSUL_CACERT, ...

const entry = await client.kv.get('example/config/color');
const updated = await client.kv.cas('example/config/color', 'blue', entry?.ModifyIndex ?? 0n);
console.log(`updated: ${updated}`);

for await (const { value, index } of client.kv.watchPrefix('example/config/')) {
  for (const { Key, Value } of value) console.log(`${Key} = ${text(Value)}`);
  console.log(`resume with { cursor: ${index}n }`);
  break; // an application would keep watching
}
await client.close();
