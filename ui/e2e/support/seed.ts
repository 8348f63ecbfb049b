// Data that tests only read. A test that writes uses names of its own.
import { copyFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { REPOSITORY, type Agent } from './agent';

export const LONG_NAME = `shop-${'unbreakable'.repeat(10)}`;
export const SETTINGS = '{\n  "currency": "EUR",\n  "retries": 3,\n  "sandbox": false\n}\n';

const OUTPUTS = {
  passing: 'HTTP GET /health: 200 OK',
  warning: 'HTTP GET /health: 429 Too Many Requests',
  critical: 'dial tcp 192.0.2.2:8080: connect: connection refused',
};

const SERVICES: [name: string, statuses: (keyof typeof OUTPUTS)[], dependsOn?: string][] = [
  ['shop-web', ['passing', 'passing', 'passing'], 'shop-cart,shop-payments'],
  ['shop-cart', ['passing', 'warning'], 'shop-db'],
  ['shop-payments', ['passing', 'critical', 'passing'], 'shop-db'],
  ['shop-db', ['passing']],
  [LONG_NAME, ['passing']],
];

export async function seedData(agent: Agent) {
  for (const [name, statuses, dependsOn] of SERVICES) {
    for (const [i, Status] of statuses.entries()) {
      const ID = `${name}-${i + 1}`;
      const Meta = dependsOn ? { 'depends-on': dependsOn } : {};
      await agent.put('/v1/catalog/register', {
        Node: `shop-host-${i + 1}`,
        Address: `192.0.2.${i + 1}`,
        NodeMeta: { rack: `r${i + 1}` },
        Service: { ID, Service: name, Port: 8080, Tags: ['production', 'v2'], Meta },
        Check: { CheckID: ID, Name: 'HTTP health', ServiceID: ID, Status, Output: OUTPUTS[Status] },
      });
    }
  }
  await agent.put('/v1/history/rules?prefix=shop/', {});
  await agent.write({ 'shop/settings.json': SETTINGS.replace('3', '5') });
  await agent.write({
    'shop/settings.json': SETTINGS,
    'shop/db/url': 'postgres://db.example.com/shop',
    [`shop/${LONG_NAME}`]: LONG_NAME,
  });
  const session = { Name: 'shop-leader', Node: 'shop-host-1', Checks: [] };
  const { ID } = await agent.put<{ ID: string }>('/v1/session/create', session);
  await agent.put(`/v1/kv/shop/leader?acquire=${ID}`, 'shop-web-1');
  await agent.put('/v1/event/fire/shop-deploy', { version: 2 });
}

/** Schemas, GitOps status, and a database with two primaries. The screenshots do not show these. */
export async function seedOperations(agent: Agent) {
  await agent.put('/v1/schema?prefix=limits/', { type: 'object', description: LONG_NAME });
  const status = {
    State: 'drifted',
    Source: `https://git.example.com/${LONG_NAME}.git`,
    Commit: '9f2c41d7be03'.repeat(3),
    AppliedCommit: '9f2c41d7be03'.repeat(3),
    Drift: ['update key "shop/db/url" in dc1/default'],
    Time: new Date().toISOString(),
  };
  await agent.write({ 'konsul/owners/status/platform': JSON.stringify(status) });
  for (const [i, role] of ['primary', 'primary', 'replica'].entries()) {
    const ID = `orders-db-${i + 1}`;
    const Output = `Redis 192.0.2.9: ${role === 'primary' ? role : 'replica, lag 2s'}`;
    await agent.put('/v1/catalog/register', {
      Node: 'orders-host',
      Address: '192.0.2.9',
      Service: { ID, Service: 'orders-db', Tags: [role], Meta: { 'external-source': 'redis' } },
      Check: { CheckID: ID, ServiceID: ID, Type: 'redis', Status: 'passing', Output },
    });
  }
}

export async function seedAcls(agent: Agent) {
  await agent.createToken('shop-reader', 'key_prefix "shop/" {\n  policy = "read"\n}\n');
  await agent.put('/v1/acl/role', { Name: 'shop-support', Policies: [{ Name: 'shop-reader' }] });
}

export function seedChaosResults(directory: string) {
  const run = join(directory, 'leader-kill/1992902320/sim');
  mkdirSync(run, { recursive: true });
  copyFileSync(join(REPOSITORY, 'fuzz/corpus/chaos_result/pass.json'), join(run, 'result.json'));
}
