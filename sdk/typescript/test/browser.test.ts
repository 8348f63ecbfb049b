// Runs the portable scenarios and the browser example in Chromium, bundled by esbuild.
import { build } from 'esbuild';
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { after, test } from 'node:test';
import { chromium, type Page } from 'playwright-core';
import { portable } from './portable.js';
import { Context } from './support.js';

declare const bundle: typeof import('./portable.js');

async function bundled(entry: string, globalName?: string): Promise<string> {
  const format = globalName ? 'iife' : 'esm';
  const options = { entryPoints: [entry], bundle: true, globalName };
  return (await build({ ...options, format, write: false, platform: 'browser' })).outputFiles[0]!
    .text;
}

const env = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => /^(CONSUL|SDK)_/.test(name)),
);
const agents = new Context(env).env('SDK_HTTP_ADDRS').split(',');
const files: Record<string, string> = {
  '/': '<!doctype html><script src="/bundle.js"></script>',
  '/bundle.js': await bundled('test/portable.js', 'bundle'),
  '/example': readFileSync('examples/browser.html', 'utf8'),
  '/browser.js': await bundled('examples/browser.ts'),
};

// Serves the pages, and is a reverse proxy from /N/ to agent N, and from /konsul/ to agent 0.
let dropped = 0;
const server = createServer((incoming, outgoing) => {
  const { url = '', method, headers } = incoming;
  const [, agent, path] = /^\/(\d|konsul)(\/.*)/.exec(url) ?? [];
  outgoing.setHeader('Connection', 'close');
  if (!path) {
    outgoing.setHeader('Content-Type', url.endsWith('.js') ? 'text/javascript' : 'text/html');
    return void outgoing.end(files[url]);
  }
  const upstream = request(agents[Number(agent) || 0] + path, { method, headers }, (response) => {
    if (path.includes('drop?cas')) return void (dropped++, response.resume(), outgoing.destroy());
    const kept = Object.entries(response.headers).filter(([name]) => !/^(access-|conn)/.test(name));
    response.pipe(outgoing.writeHead(response.statusCode!, Object.fromEntries(kept)));
  });
  incoming.pipe(upstream.on('error', () => outgoing.headersSent || outgoing.writeHead(502).end()));
  outgoing.on('close', () => upstream.destroy());
});
await once(server.listen(0, '127.0.0.1'), 'listening');
const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM,
  args: [
    '--disable-gpu',
    // These take a second of CPU time in every new window.
    '--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup,InitialWebUI',
  ],
});
const page: Page = await browser.newPage({ ignoreHTTPSErrors: true }); // the cluster's CA is private
const uncaught: Error[] = [];
page.on('pageerror', (error) => uncaught.push(error));
after(async () => {
  await browser.close();
  server.close();
});

// Registered together, so that `after` runs last. They run one at a time.
for (const id of Object.keys(portable)) {
  void test(id, { timeout: 90_000 }, async () => {
    await page.goto(origin);
    await page.evaluate(({ id, env }) => new bundle.Context(env).run(bundle.portable[id]!), {
      id,
      env,
    });
    assert.deepEqual(uncaught.splice(0), []);
  });
}

void test('behind a reverse proxy', () =>
  new Context(env).run(async (t) => {
    await page.goto(origin);
    await t.control('stop', { agent: 0 });
    const error = await page.evaluate(
      async ({ key, token }) => {
        const client = new bundle.Client({ addresses: ['/0', '/1', '/2'], token });
        await client.kv.get(key); // waits for a leader
        const other = new bundle.Client({ addresses: ['/0', '/1', '/2'], token });
        await other.kv.put(key, 'after a 502');
        return other.kv.cas(`${key}/drop`, 'x', 0n).catch((error: Error) => error.name);
      },
      { key: t.name, token: t.env('CONSUL_HTTP_TOKEN') },
    );
    // Without keep-alive connections, Chromium does not resend the write.
    assert.deepEqual([error, dropped], ['OutcomeUnknown', 1]);
    assert.deepEqual(await t.client().kv.keys(t.name), [t.name, `${t.name}/drop`]);
  }));

void test('example', () =>
  new Context(env).run(async (t) => {
    await page.goto(`${origin}/example`);
    await page.getByLabel('Token').fill(t.env('CONSUL_HTTP_TOKEN'));
    await page.getByRole('button').click();
    await t.client().kv.put('example/banner', `<b>${t.name}</b>`);
    await page.getByText(`<b>${t.name}</b>`).waitFor();
  }));
