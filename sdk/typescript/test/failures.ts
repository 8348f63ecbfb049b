// Scenarios of errors, failover, retries and login.
import {
  APIError,
  KonsulError,
  OutcomeUnknown,
  PermissionDenied,
  text,
  Unavailable,
} from '@konsul/sdk';
import {
  check,
  collect,
  equal,
  inBrowser,
  rejects,
  sleep,
  until,
  type Scenarios,
} from './support.js';

export const failures: Scenarios = {
  async errors(t) {
    const match = `PUT /v1/kv/${t.name}`;
    await rejects(t.proxied({ token: '' }).kv.put(t.name, 'x'), PermissionDenied);
    equal((await t.requests(match)).length, 1);

    const { kv } = t.proxied();
    const headers = { Location: `${t.proxies[1]}/v1/kv/redirected` };
    await t.fault({ action: 'respond', match, status: 307, headers });
    await t.fault({ action: 'respond', match: `GET /v1/kv/${t.name}`, status: 301, headers });
    await rejects(kv.put(t.name, 'x'), APIError);
    await rejects(kv.get(t.name), APIError);
    equal(await t.requests('redirected'), []);
    await t.fault({ action: 'respond', match: 'GET /v1/kv/html', status: 200, body: '<html>' });
    await rejects(kv.get('html'), KonsulError, /not valid JSON/);
    await t.fault({ action: 'respond', match: 'GET /v1/kv/base', status: 404, body: 'Not Found' });
    await rejects(kv.get('base'), APIError, /404/);
    const body = `bad token ${t.env('CONSUL_HTTP_TOKEN')}`;
    await t.fault({ action: 'respond', match: 'GET /v1/kv/echo', status: 400, body });
    equal((await rejects(kv.get('echo'), APIError)).body, 'bad token <token>');

    const addresses = [t.env('SDK_DEAD_ADDR')];
    await rejects(t.client({ addresses, retryFor: 300 }).kv.put(t.name, 'x'), Unavailable);
  },

  async cancellation(t) {
    const client = t.proxied();
    const signal = AbortSignal.abort(new RangeError('cancelled'));
    await rejects(client.kv.put(t.name, 'x', { signal }), RangeError);
    await rejects(client.lock(t.name, { signal }), RangeError);
    await rejects(collect(client.kv.watchKey(t.name, { signal })).done, RangeError);
    equal(await t.requests(''), []);

    await t.fault({ action: 'hang', match: `GET /v1/kv/${t.name}` });
    await t.fault({ action: 'hang', match: `PUT /v1/kv/${t.name}` });
    const controller = new AbortController();
    const pending = Promise.all([
      rejects(client.kv.get(t.name, controller), RangeError),
      rejects(client.kv.put(t.name, 'x', controller), OutcomeUnknown),
      rejects(client.kv.get(t.name), KonsulError, /closed/),
    ]);
    await until('the write', async () => (await t.requests('PUT')).length);
    controller.abort(signal.reason);
    await client.close();
    await pending;
    await rejects(client.kv.get(t.name), KonsulError, /closed/);
  },

  async 'failover-writes'(t) {
    const { kv } = t.client({ addresses: await t.leaderFirst() });
    const acknowledged: string[] = [];
    let killed: Promise<unknown> | undefined;
    let remaining = Infinity;
    for (let i = 0; remaining > 0; i++) {
      if (i === 10) killed = t.control('kill-leader').finally(() => (remaining = 20));
      try {
        await kv.put(`${t.name}/${i}`, 'x');
        acknowledged.push(`${t.name}/${i}`);
        remaining--;
      } catch (error) {
        check(error instanceof OutcomeUnknown && i < 2000, `OutcomeUnknown, got ${error}`);
      }
    }
    await killed;
    const stored = await kv.keys(t.name);
    equal(
      acknowledged.filter((key) => !stored.includes(key)),
      [],
    );
  },

  async 'safe-retries'(t) {
    const addresses = [t.env('SDK_DEAD_ADDR'), ...t.proxies];
    await t.client({ addresses, retryFor: 0 }).kv.put(t.name, 'first');
    const { kv } = t.client({ addresses, timeout: 2000 });
    const match = `PUT /v1/kv/${t.name}`;
    await t.fault({
      action: 'respond',
      match,
      count: 3,
      status: 429,
      headers: { 'Retry-After': '1' },
    });
    await t.fault({ action: 'respond', match, count: 1, status: 500, body: 'No cluster leader' });
    const start = performance.now();
    await kv.put(t.name, 'second');
    check(performance.now() - start >= 990, 'a pause for Retry-After');
    equal(
      (await t.requests(match)).map((each) => each.agent),
      [0, 0, 1, 2, 0, 1],
    );

    await t.fault({ action: 'drop', match: `GET /v1/kv/${t.name}`, agent: 1 });
    await t.fault({ action: 'hang', match: `GET /v1/kv/${t.name}`, agent: 2 });
    equal(text((await kv.get(t.name))!.Value), 'second');
    equal([...new Set((await t.requests('GET /v1/kv/')).map((each) => each.agent))], [1, 2, 0]);
  },

  async 'exactly-once'(t) {
    const { kv } = t.proxied({ exactlyOnce: true });
    await t.fault({ action: 'drop', match: 'PUT', count: 2 });
    equal(await kv.cas(t.name, 'first', 0n), true);
    equal((await t.requests('PUT')).length, 3);
    equal(await kv.cas(t.name, 'second', 0n), false);
  },

  async 'no-unsafe-retry'(t) {
    const { kv } = t.proxied({ timeout: 2000 });
    for (const action of ['drop', 'respond', 'hang'] as const) {
      const [put, cas] = [`${t.name}/put-${action}`, `${t.name}/cas-${action}`];
      await t.fault({
        action,
        match: `PUT /v1/kv/${t.name}`,
        status: 500,
        body: 'leadership lost',
      });
      await rejects(kv.put(put, 'x'), OutcomeUnknown);
      await rejects(kv.cas(cas, 'x', 0n), OutcomeUnknown);
      for (const key of [put, cas]) {
        const agents = (await t.requests(`PUT /v1/kv/${key}`)).map((each) => each.agent);
        // Chromium itself resends to the same agent when a reused connection closes (README.md).
        equal(inBrowser && action === 'drop' ? new Set(agents).size : agents.length, 1);
      }
      await t.control('heal');
    }
    equal(await kv.keys(t.name), [`${t.name}/cas-drop`, `${t.name}/put-drop`]);

    const respond = (body: string, status = 500) =>
      t.fault({ action: 'respond', match: 'PUT', count: 1, status, body });
    await respond('server n1: unread responses exceed the memory limit of this connection', 429);
    await rejects(kv.put(t.name, 'x'), OutcomeUnknown);
    await respond('The DR primary lost its lease during the write, which may or may not survive');
    await rejects(kv.put(t.name, 'x'), OutcomeUnknown);
    await respond('The DR primary has no lease');
    await rejects(kv.put(t.name, 'x'), APIError);
  },

  async login(t) {
    let reads = 0;
    const bearerToken = async () => {
      reads++;
      return (await t.control<{ jwt: string }>('jwt')).jwt;
    };
    const login = { authMethod: t.env('SDK_AUTH_METHOD'), bearerToken };
    const client = t.proxied({ login });
    const tokens = async () => (await t.requests(`PUT /v1/kv/${t.name}`)).map((each) => each.token);
    await Promise.all(Array.from({ length: 12 }, () => client.kv.put(t.name, 'x')));
    equal([reads, (await t.requests('POST /v1/acl/login')).length], [1, 1]);

    let puts = 12;
    await until('a renewed token', async () => {
      await client.kv.put(t.name, `${puts++}`);
      return new Set(await tokens()).size === 2;
    });
    equal([reads, (await tokens()).length], [2, puts]); // no request was rejected and repeated

    await t.client({ token: (await tokens()).at(-1) }).request('POST', '/v1/acl/logout');
    await client.kv.put(t.name, 'x');
    equal(reads, 3);
    await t.fault({
      action: 'respond',
      match: 'PUT /v1/kv/gone',
      status: 403,
      body: 'ACL not found',
    });
    await rejects(client.kv.put('gone', 'x'), PermissionDenied);
    const sent = await t.requests('PUT /v1/kv/gone');
    equal([reads, sent.length], [4, 2]);
    await client.close();
    equal(
      (await t.requests('POST /v1/acl/logout')).map((each) => each.token),
      [sent[1]?.token],
    );
    await rejects(
      t.client({ token: sent[1]?.token }).kv.get(t.name),
      PermissionDenied,
      /not found/,
    );

    await t.fault({ action: 'drop', match: 'POST /v1/acl/login' });
    await rejects(t.proxied({ login, retryFor: 0 }).kv.put(t.name, 'x'), Unavailable);
    const invalid = { ...login, bearerToken: () => 'invalid' };
    await rejects(t.client({ login: invalid }).kv.get(t.name), APIError);
  },

  async 'login-outlived'(t) {
    const bearerToken = async () => (await t.control<{ jwt: string }>('jwt')).jwt;
    const client = t.proxied({ login: { authMethod: t.env('SDK_AUTH_METHOD'), bearerToken } });
    const { events } = collect(client.kv.watchKey(t.name));
    const lock = await client.lock(`${t.name}/lock`);
    const registration = await client.register(
      { Name: t.name, Address: '127.0.0.1' },
      { ttl: 4000 },
    );
    await sleep(7000); // more than two token lifetimes
    await t.client().kv.put(t.name, 'x');
    await until('the change', () => events.at(-1)?.value);
    check(lock.held, 'the lock to be held');
    const registered = await t.requests('PUT /v1/agent/service/register');
    check(new Set(registered.map((each) => each.token)).size >= 3, 'registrations with new tokens');
    await registration.close();
  },
};
