// Scenarios of keys, the catalog and exact integers.
import { APIError, escapeName, text, TxnError, type Schemas } from '@konsul/sdk';
import { check, equal, rejects, until, type Scenarios } from './support.js';

const MAX = 2n ** 64n - 1n;
const ODD = 2n ** 53n + 1n;

export const data: Scenarios = {
  async kv(t) {
    const { kv } = t.client();
    const [a, b, c] = [`${t.name}/a`, `${t.name}/dir/b`, `${t.name}/dir/c`];
    const bytes = Uint8Array.from({ length: 256 }, (_, i) => i);
    equal([await kv.get(a), await kv.list(a), await kv.keys(a)], [null, [], []]);
    await kv.put(a, bytes);
    await kv.put(b, '');
    equal(
      (await kv.list(t.name)).map((each) => each.Value),
      [bytes, new Uint8Array()],
    );
    equal(await kv.keys(`${t.name}/`, { separator: '/' }), [a, `${t.name}/dir/`]);
    check((await kv.keys('', { consistency: 'consistent' })).includes(a), 'all keys');

    const { ModifyIndex } = (await kv.get(a))!;
    equal([await kv.cas(a, 'x', 0n), await kv.cas(c, 'x', 0n)], [false, true]);
    equal(await kv.cas(a, '\uFEFFé', ModifyIndex), true);
    equal(await kv.deleteCas(a, ModifyIndex), false);
    await rejects(kv.cas(a, 'x', undefined as never), TypeError, /index/);
    await rejects(kv.put(a, undefined as never), TypeError, /value/);
    const ops = [
      { Verb: 'set', Key: a, Value: 'x' },
      { Verb: 'check-not-exists', Key: b },
    ];
    equal(
      (await rejects(kv.txn(ops), TxnError)).errors.map((each) => each.OpIndex),
      [1],
    );
    equal(text((await kv.get(a))!.Value), '\uFEFFé');

    const results = await kv.txn([
      { Verb: 'set', Key: a, Value: bytes },
      { Verb: 'get', Key: a },
    ]);
    equal(results[1]?.Value, bytes);
    equal(await kv.deleteCas(a, results[1]!.ModifyIndex), true);
    await kv.put(a, new Uint8Array(512 << 10));
    equal((await kv.get(a))?.Value.length, 512 << 10);
    await kv.delete(a);
    equal(await kv.keys(t.name), [b, c]);
    await kv.deleteTree(`${t.name}/dir/`);
    equal(await kv.keys(t.name), []);
  },

  async 'key-names'(t) {
    const { kv } = t.client();
    const names = ['a b', '%2F', '?x=1', '#', '+', 'a/../b', 'x//y', 'x/.', '\\', 'ключ😀', 'c'];
    const keys = [...names.map((name) => `${t.name}/${name}`), `/${t.name}`];
    for (const key of keys) await kv.put(key, key);
    for (const key of keys) equal(text((await kv.get(key))!.Value), key);
    equal(
      (await kv.keys('')).filter((key) => key.includes(t.name)),
      [...keys].sort(),
    );
    equal(await kv.get(`${t.name}/q/../c`), null);
    equal(await kv.list(`${t.name}/q/../c`), []);
    await kv.delete(`${t.name}/q/../c`);
    check(await kv.get(`${t.name}/c`), 'c to remain');
    for (const key of ['.', '..', '', '\ud800']) {
      await rejects(kv.put(key, 'x'), TypeError);
      await rejects(kv.get(key), TypeError);
      await rejects(kv.deleteTree(key), TypeError);
    }
    await rejects(kv.txn([{ Verb: 'set', Key: '\ud800' }]), TypeError);
    await rejects(kv.txn([{ Verb: 'delete-tree', Key: '' }]), TypeError);
  },

  async uint64(t) {
    const client = t.proxied();
    const { kv } = client;
    for (const flags of [0n, 1n, ODD, MAX]) {
      await kv.put(t.name, 'x', { flags });
      equal((await kv.get(t.name))?.Flags, flags);
      const [entry] = await kv.txn([{ Verb: 'set', Key: t.name, Value: 'y', Flags: flags }]);
      equal([entry?.Flags, typeof entry?.ModifyIndex], [flags, 'bigint']);
    }
    await rejects(kv.put(t.name, 'x', { flags: MAX + 1n }), RangeError);
    await rejects(kv.put(t.name, 'x', { flags: (2 ** 60) as never }), TypeError);
    const raw = await client.request('GET', `/v1/kv/${t.name}`);
    equal(raw.json<Schemas['KvEntry'][]>()[0]?.ModifyIndex, raw.index);

    const body = `[{"Key":"${t.name}","Value":null,"ModifyIndex":${ODD},"Other":[1,0.5,${ODD}]}]`;
    const headers = { 'X-Consul-Index': `${ODD}` };
    await t.fault({ action: 'respond', match: `GET /v1/kv/${t.name}`, status: 200, body, headers });
    const entry = (await kv.get(t.name))!;
    equal([entry.ModifyIndex, 'Other' in entry && entry.Other], [ODD, [1, 0.5, ODD]]);
    equal(await kv.cas(t.name, 'x', entry.ModifyIndex), false);
    equal((await t.requests(`PUT /v1/kv/${t.name}?cas=${ODD}`)).length, 1);
    const watch = kv.watchKey(t.name, { cursor: ODD - 1n });
    const events = watch[Symbol.asyncIterator]();
    equal([(await events.next()).value?.index, watch.cursor], [ODD, ODD]);
    void events.next();
    await until('a blocking read', async () => (await t.requests(`index=${ODD}&`)).length);
  },

  async namespaces(t) {
    const namespace = t.env('SDK_NAMESPACE');
    const [plain, team] = [t.client(), t.client({ namespace, datacenter: 'dc1' })];
    await plain.kv.put(t.name, 'default');
    await team.kv.put(t.name, 'team');
    equal(text((await plain.kv.get(t.name))!.Value), 'default');
    equal(text((await plain.kv.get(t.name, { namespace }))!.Value), 'team');
    await rejects(plain.kv.put(t.name, 'x', { namespace: 'missing' }), APIError);
    await rejects(plain.kv.get(t.name, { datacenter: 'missing' }), APIError);

    const lock = await plain.lock(`${t.name}/lock`, { namespace });
    await lock.txn([{ Verb: 'set', Key: t.name, Value: 'locked' }]);
    equal(text((await team.kv.get(t.name))!.Value), 'locked');
    equal(await plain.leader(lock.key), null);
    await lock.unlock();
    equal([await team.leader(lock.key), await team.session.info(lock.session)], [null, null]);
  },

  async catalog(t) {
    const { catalog, health, agent, session } = t.client();
    const Meta = Object.fromEntries([
      ['ModifyIndex', '1'],
      ['__proto__', 'x'],
      ['constructor', 'y'],
    ]);
    const Service = { Service: t.name, Tags: ['a b', 'c'], Address: '127.0.0.2', Meta };
    await catalog.register({ Node: t.name, Address: '127.0.0.1', Service });
    await catalog.register({
      Node: t.name,
      Address: '127.0.0.1',
      Service: { Service: '__proto__' },
    });
    const services = await catalog.services();
    check(Object.hasOwn(services, '__proto__') && !('length' in services), '__proto__ as data');
    equal((await catalog.service(t.name, { tags: ['a b', 'c'] }))[0]?.ServiceMeta, Meta);
    equal(await catalog.service(t.name, { tags: ['a b', 'd'] }), []);
    equal(await health.service(t.name, { filter: 'Service.Port == 81' }), []);
    const found = (await health.service(t.name, { passing: true }))[0]?.Service;
    equal([found?.Address, typeof found?.ModifyIndex], ['127.0.0.2', 'bigint']);
    check(
      (await catalog.nodes()).some((node) => node.Node === t.name),
      'the node',
    );
    await catalog.deregister({ Node: t.name });
    equal(await health.service(t.name), []);

    const ID = `${t.name} 1/?`;
    const passing = async () => (await health.service(t.name, { passing: true })).length;
    await agent.register({ ID, Name: t.name, Check: { TTL: '1m' } });
    await until('the service', async () => (await health.service(t.name)).length === 1);
    equal([await passing(), (await agent.services())[ID]?.Service], [0, t.name]);
    await agent.updateTtl(`service:${ID}`, 'passing');
    await until('a passing service', passing);
    await agent.deregister(ID);
    await until('no service', async () => (await catalog.service(t.name)).length === 0);

    const id = await session.create({ Name: t.name, TTL: '10s', LockDelay: '1s' });
    equal((await session.info(id))?.LockDelay, 1_000_000_000n);
    equal((await session.renew(id))?.Name, t.name);
    check(
      (await session.list()).some((each) => each.ID === id),
      'the session',
    );
    await session.destroy(id);
    equal([await session.info(id), await session.renew(id)], [null, null]);
  },

  async request(t) {
    const client = t.client();
    await client.request('PUT', '/v1/acl/policy', { json: { Name: t.name, Rules: '' } });
    const response = await client.request('GET', `/v1/acl/policy/name/${escapeName(t.name)}`);
    equal(typeof response.json<Schemas['AclPolicy']>().CreateIndex, 'bigint');
    for (const path of ['v1/kv/a', '//127.0.0.1/', '/v1/kv/a/../b', '/v1/kv/a?raw', '/v1/kv/a b']) {
      await rejects(client.request('GET', path), TypeError, /path/);
    }
    await rejects(client.request('get', '/'), TypeError, /method/);
    await rejects(client.request('GET', '/', { body: 'x' }), TypeError, /body/);
  },
};
