// Runs every scenario in Node.js.
import { bearerTokenFile, Client, KonsulError, PermissionDenied, Unavailable } from '@konsul/sdk';
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createTcpServer, type AddressInfo, type Server } from 'node:net';
import { resolve } from 'node:path';
import { test } from 'node:test';
import { inspect, promisify } from 'node:util';
import { portable } from './portable.js';
import { Context, rejects, type Scenarios } from './support.js';

function file(content: string): string {
  const path = resolve(mkdtempSync('file-'), 'content');
  writeFileSync(path, content);
  return path;
}

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const scenarios: Scenarios = {
  ...portable,

  async configuration(t) {
    const token = t.env('CONSUL_HTTP_TOKEN');
    const unset = { addresses: undefined, token: undefined };
    const client = t.client(unset);
    await client.kv.put(t.name, 'x');
    const denied = await rejects(t.client({ token: `${token}0` }).kv.get(t.name), PermissionDenied);

    const ca = readFileSync(t.env('CONSUL_CACERT'), 'utf8');
    const env = {
      CONSUL_HTTP_ADDR: t.env('SDK_DEAD_ADDR'),
      KONSUL_HTTP_ADDR: t.agents.join(', ').replaceAll('https://', ''),
      CONSUL_HTTP_SSL: 'true',
      CONSUL_HTTP_TOKEN_FILE: file(`\uFEFF${token}\r\n`),
      CONSUL_CAPATH: resolve(file(`\uFEFF${ca.replaceAll('\n', '\r')}`), '..'),
      CONSUL_NAMESPACE: t.env('SDK_NAMESPACE'),
    };
    assert.equal(await t.client({ ...unset, env }).kv.get(t.name), null);
    assert.ok(await t.client({ ...unset, env, namespace: 'default' }).kv.get(t.name));
    const jwt = bearerTokenFile(t.env('SDK_BEARER_FILE'));
    const login = { authMethod: t.env('SDK_AUTH_METHOD'), bearerToken: jwt, namespace: 'default' };
    const self = await t
      .client({ login, namespace: env.CONSUL_NAMESPACE })
      .request('GET', '/v1/acl/token/self');
    assert.match(self.text(), /"AuthMethod":"jwt"/);

    const host = new URL(t.env('SDK_HTTP_ADDRS').split(',')[0]!).hostname;
    for (const address of [host, `http://${host}/`]) {
      assert.ok(await t.client({ addresses: [address], retryFor: 0 }).kv.get(t.name));
    }
    // Port 8500 does not speak TLS.
    const secure = t.client({ addresses: [host], tls: {}, retryFor: 0 });
    await rejects(secure.kv.get(t.name), Unavailable, /wrong version number/);

    for (const address of [
      '',
      'unix:///a',
      'a b',
      'h:99999',
      `http://u:${token}@h`,
      'http://h?a',
    ]) {
      assert.throws(() => new Client({ addresses: [address] }), /^TypeError: address 1 must be/);
    }
    assert.throws(() => new Client({ addresses: [] }), TypeError);
    assert.throws(() => new Client({ token, login }), /either token or login/);
    assert.throws(
      () => new Client({ token: `${token}\n` }),
      /must be printable ASCII without spaces$/,
    );
    assert.throws(() => new Client({ env: { CONSUL_HTTP_TOKEN_FILE: file('') } }), /blank/);
    assert.throws(() => new Client({ timeout: Infinity }), RangeError);
    assert.throws(() => new Client({ env: { CONSUL_HTTP_SSL: 'yes' } }), /true or false/);
    const dead = t.client({ addresses: [t.env('SDK_DEAD_ADDR')], retryFor: 0 });
    const printed = [client, denied, await rejects(dead.kv.get(t.name), Unavailable)];
    assert.ok(!inspect(printed, { depth: null, showHidden: true }).includes(token));
  },

  async tls(t) {
    const put = (options: Parameters<Context['client']>[0]) =>
      t.client({ retryFor: 0, ...options }).kv.put(t.name, 'x');
    const read = (name: string) => readFileSync(t.env(name));
    await rejects(put({ tls: { ca: read('SDK_OTHER_CA') } }), Unavailable, /certificate/);
    const renewed = (ca: string) =>
      put({ addresses: [t.env('SDK_RENEWED_ADDR')], tls: { ca: read(ca) } });
    await renewed('SDK_RENEWED_CA');
    await rejects(renewed('SDK_EXPIRED_CA'), Unavailable, /expired/);
    await rejects(put({ env: {} }), Unavailable, /certificate/);
    await rejects(put({ tls: { serverName: 'wrong.consul' } }), Unavailable, /altnames/);
    const bearerToken = bearerTokenFile(t.env('SDK_BEARER_FILE'));
    const login = { authMethod: t.env('SDK_AUTH_METHOD'), bearerToken };
    for (const tls of [{ ca: read('SDK_OTHER_CA') }, { serverName: 'wrong.consul' }]) {
      const signal = AbortSignal.timeout(10_000);
      await rejects(t.client({ tls }).lock(t.name, { signal }), Unavailable, /certificate/);
      const candidate = t.client({ tls, login, token: undefined });
      await rejects(candidate.campaign(t.name, 'x', { signal }), Unavailable, /certificate/);
    }
    await put({ tls: { serverName: t.env('SDK_SERVER_NAME') } });
    await put({ env: { CONSUL_HTTP_SSL_VERIFY: 'false' } });

    const addresses = [t.env('SDK_MTLS_ADDR')];
    await rejects(put({ addresses }), Unavailable, /certificate required/);
    await put({ addresses, tls: { cert: read('SDK_CLIENT_CERT'), key: read('SDK_CLIENT_KEY') } });
    const [CONSUL_CLIENT_CERT, CONSUL_CLIENT_KEY] = [
      t.env('SDK_CLIENT_CERT'),
      t.env('SDK_CLIENT_KEY'),
    ];
    await put({ addresses, env: { ...process.env, CONSUL_CLIENT_CERT, CONSUL_CLIENT_KEY } });
    assert.throws(() => new Client({ tls: { ca: t.env('CONSUL_CACERT') } }), /must contain PEM/);
    assert.throws(() => new Client({ tls: { cert: read('SDK_CLIENT_CERT') } }), /together/);
  },

  async transport(t) {
    const silent = `https://${await listen(createTcpServer((socket) => socket.resume()))}`;
    await t.client({ addresses: [silent, ...t.agents] }).kv.put(t.name, 'after a connect timeout');

    const server = createServer(({ url, headers }, response) => {
      if (url !== '/base/v1/kv/large') return response.end(`${url} ${headers.authorization}`);
      const chunk = Buffer.alloc(1 << 20);
      for (let i = 0; i <= 256; i++) response.write(chunk);
      response.end();
    });
    const addresses = [`${await listen(server)}/base/`];
    const client = t.client({ addresses, env: { CONSUL_HTTP_AUTH: 'user' } });
    assert.equal((await client.request('GET', '/a')).text(), `/base/a Basic ${btoa('user:')}`);
    await rejects(client.kv.get('large'), KonsulError, /256 MiB/);
  },

  async close(t) {
    const program = `
      import { Client } from '@konsul/sdk';
      const client = new Client();
      const dead = new Client({ addresses: [process.env.SDK_DEAD_ADDR] });
      const options = { ttl: 600_000 };
      await client.lock('${t.name}', options);
      await client.register({ Name: '${t.name}', Address: '127.0.0.1' }, options);
      const pending = Promise.allSettled([
        client.lock('${t.name}', options),
        dead.lock('${t.name}'),
        ...Array.from({ length: 20 }, async (_, i) => {
          for await (const _ of (i ? client : dead).kv.watchKey('${t.name}'));
        }),
      ]);
      await new Promise((resolve) => setTimeout(resolve, 500));
      await Promise.all([client.close(), dead.close()]);
      const timers = process.getActiveResourcesInfo().filter((name) => name === 'Timeout');
      console.log(timers, (await pending).filter((each) => each.reason).length);`;
    const args = ['--input-type=module', '--eval', program];
    const output = await promisify(execFile)(process.execPath, args, { timeout: 25_000 });
    assert.equal(output.stdout, '[] 2\n');
    assert.match(output.stderr, /^konsul: a watch is not current; .*ECONNREFUSED.*\n$/);
    assert.equal(await t.client().leader(t.name), null);
  },
};

test('every shared scenario is implemented', () => {
  const shared: { id: string }[] = JSON.parse(readFileSync(process.env.SDK_SCENARIOS!, 'utf8'));
  assert.deepEqual(
    shared.filter(({ id }) => !(id in scenarios)),
    [],
  );
});

for (const [id, scenario] of Object.entries(scenarios)) {
  await test(id, { timeout: 90_000 }, () => new Context(process.env).run(scenario));
}
