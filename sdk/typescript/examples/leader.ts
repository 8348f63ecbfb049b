// Works only while it is the elected leader.
import { Client } from '@konsul/sdk';
import { setTimeout } from 'node:timers/promises';

const client = new Client();
try {
  const leadership = await client.campaign('example/leader', `worker ${process.pid}`);
  console.log(`elected with fencing token ${leadership.fencingToken}`);
  for (let step = 1; step <= 3; step++) {
    await setTimeout(100, undefined, { signal: leadership.signal }); // rejects if the lock is lost
    await leadership.txn([{ Verb: 'set', Key: 'example/progress', Value: `${step}` }]);
  }
  console.log('finished');
} finally {
  await client.close(); // also resigns
}
