// Scenarios of watches and registrations.
import { APIError, KonsulError, PermissionDenied, text } from '@konsul/sdk';
import {
  check,
  collect,
  equal,
  increasing,
  rejects,
  sleep,
  until,
  type Scenarios,
} from './support.js';

export const watches: Scenarios = {
  async 'watch-failover'(t) {
    const addresses = await t.leaderFirst();
    const client = t.client({ addresses });
    const errors: Error[] = [];
    const onError = (error: Error) => errors.push(error);
    const key = collect(client.kv.watchKey(`${t.name}/0`, { onError }));
    const prefix = collect(client.kv.watchPrefix(`${t.name}/`, { onError, consistency: 'stale' }));
    const service = collect(client.health.watchService(t.name, { onError, passing: true }));
    const all = [key, prefix, service];
    await until('the initial states', () => all.every(({ events }) => events.length === 1));
    equal(
      all.map(({ events }) => events[0]?.value),
      [null, [], []],
    );

    const writer = t.client({ addresses: addresses.slice(1) });
    for (let i = 0; i < 6; i++) {
      if (i === 3) await t.control('kill-leader');
      const options = { idempotent: true };
      await writer.request('PUT', `/v1/kv/${t.name}/${i}`, options);
      await writer.request('PUT', `/v1/kv/${t.name}/0`, { ...options, body: `${i}` });
      const json = { Node: t.name, Address: '127.0.0.1', Service: { ID: `${i}`, Service: t.name } };
      await writer.request('PUT', '/v1/catalog/register', { ...options, json });
      await until(
        'the key',
        () => text(key.events.at(-1)?.value?.Value ?? new Uint8Array()) === `${i}`,
      );
    }
    await until('the prefix', () => prefix.events.at(-1)?.value.length === 6);
    await until('the service', () => service.events.at(-1)?.value.length === 6);
    for (const { events } of all) increasing(events.map((each) => each.index));
    check(errors.length > 0, 'a reported failure');
    await client.close();
    await Promise.all(all.map(({ done }) => done));
  },

  async 'watch-outage'(t) {
    const errors: Error[] = [];
    const onError = (error: Error) => errors.push(error);
    const watch = t.proxied().kv.watchKey(t.name, { onError, wait: 200, consistency: 'stale' });
    const { events } = collect(watch);
    await until('the initial state', () => events.length === 1);
    const headers = { 'X-Consul-Index': `${watch.cursor}`, 'X-Consul-KnownLeader': 'false' };
    for (const response of [{ body: 'No cluster leader' }, { status: 404, headers }]) {
      await t.fault({ action: 'respond', match: 'GET', ...response });
      await until('the report', () => watch.error && watch.error === errors.at(-1));
      await t.control('heal');
      await until('the recovery', () => !watch.error);
    }
    equal(events.length, 1);
  },

  async 'watch-cursor'(t) {
    const { kv } = t.proxied();
    await kv.put(t.name, 'old');
    const first = kv.watchKey(t.name);
    for await (const event of first) if (event.value) break;

    const match = `GET /v1/kv/${t.name}`;
    await t.fault({
      action: 'respond',
      match,
      count: 1,
      status: 404,
      headers: { 'X-Consul-Index': '1' },
    });
    const resumed = kv.watchKey(t.name, { cursor: first.cursor, wait: 200 });
    const { events, done } = collect(resumed);
    await until('an expired wait', async () => (await t.requests(`${match}?index=`)).length >= 2);
    equal([events, (await t.requests(`${match}?consistent`)).length], [[], 1]);
    await kv.put(t.name, 'new');
    await until('the change', () => events.length > 0);
    await kv.delete(t.name);
    await until('the deletion', () => events.length > 1);
    equal(
      events.map(({ value, reset }) => [value && text(value.Value), reset]),
      [
        ['new', false],
        [null, false],
      ],
    );
    resumed.close();
    await done;

    const ahead = collect(kv.watchKey(t.name, { cursor: resumed.cursor + 1_000_000n }));
    await until('the reset', () => ahead.events.length > 0);
    await kv.put(t.name, 'after');
    await until('the next change', () => ahead.events.length > 1);
    equal(
      ahead.events.map((each) => each.reset),
      [true, false],
    );
    equal(ahead.events[0]?.index, resumed.cursor);
  },

  async 'watch-limits'(t) {
    const match = `GET /v1/kv/${t.name}`;
    await t.fault({ action: 'respond', match, status: 404, headers: { 'X-Consul-Index': '0' } });
    const start = performance.now();
    const watch = t.proxied().kv.watchKey(t.name);
    const { events } = collect(watch);
    await until('ten reads', async () => (await t.requests(match)).length >= 10);
    check(performance.now() - start >= 850, 'at most ten reads per second');
    equal(
      events.map((each) => each.index),
      [1n],
    );
    watch.close();

    await t.fault({ action: 'respond', match: 'GET /v1/kv/no-index', status: 404 });
    await rejects(collect(t.proxied().kv.watchKey('no-index')).done, KonsulError, /Expose-Headers/);

    const rules = 'key_prefix "" { policy = "read" }';
    const token = await t.control<{ secret: string; accessor: string }>('token', { rules });
    const revoked = collect(t.client({ token: token.secret }).kv.watchKey(t.name));
    await until('the initial state', () => revoked.events.length > 0);
    await t.client().request('DELETE', `/v1/acl/token/${token.accessor}`);
    await rejects(revoked.done, PermissionDenied);
  },

  async 'registration-namespace'(t) {
    const client = t.client();
    const namespace = t.env('SDK_NAMESPACE');
    const service = { Name: t.name, Address: '127.0.0.1', Namespace: namespace };
    await client.agent.register({ Name: t.name });
    await (await client.register(service)).close();
    const has = async (namespace: string) => t.name in (await client.agent.services({ namespace }));
    equal([await has('default'), await has(namespace)], [true, false]);
  },

  async registration(t) {
    const client = t.client();
    const observer = t.client({ addresses: t.agents.slice(1) });
    const local = (agent: number) => t.client({ addresses: [t.agents[agent]!] }).agent;
    const has = async (agent: number) => t.name in (await local(agent).services());
    const nodes = async () =>
      (await observer.health.service(t.name, { passing: true })).map((each) => each.Node?.Node);
    await rejects(client.register({ Name: t.name }), TypeError, /Address/);
    await rejects(client.register({ Name: t.name, Address: '0.0.0.0' }), APIError);

    await client.register({ Name: t.name, Address: '127.0.0.1', Port: 80 }, { ttl: 2000 });
    await until('a passing service', async () => (await nodes()).length === 1);
    const [original] = await nodes();
    await sleep(3000);
    equal(await nodes(), [original]);

    await local(0).deregister(t.name);
    await until('a new registration', () => has(0));

    await t.control('stop', { agent: 0 });
    await until('another agent', async () => (await nodes()).some((node) => node !== original));
    await t.control('start', { agent: 0 });
    await until('the removal from the first agent', async () => !(await has(0)));
    await client.close();
    equal([await has(0), await has(1), await has(2)], [false, false, false]);
    await until(
      'an empty catalog',
      async () => (await observer.catalog.service(t.name)).length === 0,
    );
  },
};
