import { test as base, expect } from '@playwright/test';
import { writeFile } from 'node:fs/promises';
import { ROOT_TOKEN, until, type Agent } from './agent';
import { Cluster, Sandbox } from './cluster';
import { Guard } from './guard';
import { seedAcls, seedChaosResults, seedData, seedOperations } from './seed';

interface TestFixtures {
  /** The token that each page starts with; '' is logged out. */
  token: string;
  guard: Guard;
  /** The cluster's client agent, which serves the pages unless a test opens another URL. */
  agent: Agent;
}

interface WorkerFixtures {
  sandbox: Sandbox;
  cluster: Cluster;
}

// Playwright replaces the worker after a failure, so the next test gets a new cluster.
export const test = base.extend<TestFixtures, WorkerFixtures>({
  sandbox: [
    // eslint-disable-next-line no-empty-pattern -- Playwright requires a pattern here.
    async ({}, provide) => {
      const sandbox = await Sandbox.open();
      await provide(sandbox);
      await sandbox.close();
    },
    { scope: 'worker' },
  ],
  cluster: [
    async ({ sandbox }, provide) => {
      const cluster = new Cluster(sandbox);
      seedChaosResults(cluster.chaosResults);
      await cluster.start();
      await until('ACLs', () => cluster.client.get('/v1/acl/token/self'));
      await seedData(cluster.client);
      await seedOperations(cluster.client);
      await seedAcls(cluster.client);
      await provide(cluster);
    },
    { scope: 'worker' },
  ],
  token: [ROOT_TOKEN, { option: true }],
  agent: ({ cluster }, provide) => provide(cluster.client),
  baseURL: ({ agent }, provide) => provide(`${agent.url}/ui/dc1/`),
  guard: [
    async ({ context, token, sandbox }, provide, info) => {
      const guard = new Guard();
      guard.allowStatus(404, '/v1/portal/service/'); // Not every service has a profile.
      await guard.watch(context);
      if (token) {
        await context.addInitScript((secret) => {
          if (location.host) sessionStorage.setItem('konsul.token', secret);
        }, token);
      }
      await provide(guard);
      expect.soft(guard.drain(), 'unexpected browser events').toEqual([]);
      if (info.status === info.expectedStatus) return;
      for (const { name, log } of sandbox.agents) {
        await writeFile(info.outputPath(`${name}.log`), log());
      }
    },
    { auto: true },
  ],
});

export { expect };
