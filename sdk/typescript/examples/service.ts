// Registers a service with heartbeats, and discovers its healthy instances.
import { Client } from '@konsul/sdk';

const client = new Client();
try {
  await client.register({ Name: 'example-web', Address: '127.0.0.1', Port: 8080 });
  const signal = AbortSignal.timeout(30_000);
  for await (const { value } of client.health.watchService('example-web', {
    passing: true,
    signal,
  })) {
    for (const { Service } of value) console.log(`healthy: ${Service?.Address}:${Service?.Port}`);
    if (value.length > 0) break;
  }
} finally {
  await client.close(); // also deregisters
}
