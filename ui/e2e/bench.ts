// Measures the UI against the dataset of tests/bench/large_dataset.py. See ../README.md.
import { test, type Browser } from '@playwright/test';
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { REPOSITORY, until, userPath, type Agent } from './support/agent';
import { Sandbox } from './support/cluster';

const RUNS = Number(process.env.BENCH_RUNS ?? 7);
const TARGET = { ms: 1000, kB: 300 };

const rowsOf = (label: string) => `table[aria-label="${label}"] tbody a`;
const MATCH = '[aria-label="Search results"] a';

/** The selector matches the first useful content; ` >> ` enters a shadow root. */
const VIEWS: [name: string, path: string, selector: string][] = [
  ['Overview', 'overview', rowsOf('Failing services')],
  ['Services', 'services', rowsOf('Services')],
  ['Largest service', 'services/ads-api', rowsOf('Instances')],
  ['Nodes', 'nodes', rowsOf('Nodes')],
  ['KV root', 'kv/', 'main li a[href$="/kv/tenants/"]'],
  ['KV folder of 95,000 keys', 'kv/cache/', 'main li a[href$="/edit"]'],
  ['Key', 'kv/config/ads-api/features.json/edit', '[data-editor=Value] >> .cm-line span'],
  ['Search, common text', 'search?q=enterprise', MATCH],
  ['Search, last key only', 'search?q=tenant-0999/users/user-999', MATCH],
];

/** Runs in the page. Records when the frame that first shows the content has been painted. */
function observe(selector: string) {
  const [outer, inner] = selector.split(' >> ');
  requestAnimationFrame(function check() {
    const element = document.querySelector(outer!);
    const found = inner ? element?.shadowRoot?.querySelector(inner) : element;
    if (found) setTimeout(() => performance.mark('useful'));
    else requestAnimationFrame(check);
  });
}

/** One navigation in a new context, which has an empty cache. */
async function measure(browser: Browser, url: string, selector: string) {
  const context = await browser.newContext();
  const page = await context.newPage();
  const bodies: Promise<{ path: string; body: Buffer }>[] = [];
  const frames: number[] = [];
  page.on('requestfinished', (request) => {
    const path = new URL(request.url()).pathname;
    bodies.push(request.response().then(async (r) => ({ path, body: await r!.body() })));
  });
  page.on('websocket', (socket) =>
    socket.on('framereceived', ({ payload }) => frames.push(Buffer.byteLength(payload))),
  );
  await page.addInitScript(observe, selector);
  await page.goto(url, { waitUntil: 'commit' });
  const mark = await page.waitForFunction(
    () => performance.getEntriesByName('useful')[0]?.startTime,
    undefined,
    { polling: 100 },
  );
  const ms = (await mark.jsonValue())!;
  await page.waitForLoadState('networkidle'); // Bytes include what loads after the first content.
  page.removeAllListeners('requestfinished');
  const responses = await Promise.all(bodies);
  await context.close();

  const code = responses.filter(({ path }) => /\.(js|css)$/.test(path));
  const api = responses.filter(({ path }) => path.startsWith('/v1/'));
  return {
    ms,
    codeKB: code.reduce((sum, { body }) => sum + gzipSync(body).length, 0) / 1000,
    requests: api.length,
    largestKB: Math.max(...api.map(({ body }) => body.length), ...frames) / 1000,
  };
}

async function start(server: Agent) {
  await server.start();
  await until('a leader', () => server.get('/v1/catalog/node/large?consistent'));
}

/** BENCH_DATA keeps a data directory between runs. The server only ever uses a copy. */
async function prepare(server: Agent) {
  const kept = process.env.BENCH_DATA && userPath(process.env.BENCH_DATA);
  const copy = (from: string, to: string) =>
    execFileSync('cp', ['-a', '--sparse=always', from, to]);
  if (kept && existsSync(kept)) return void copy(kept, server.dataDir);
  await start(server);
  const script = join(REPOSITORY, 'tests/bench/large_dataset.py');
  execFileSync('python3', [script, `${server.host}:8500`], { stdio: 'inherit' });
  await server.kill('SIGTERM');
  if (kept) copy(server.dataDir, kept);
}

test('first useful view', async ({ browser }) => {
  if (!(Number.isInteger(RUNS) && RUNS > 0)) throw new Error('BENCH_RUNS must be 1 or more.');
  const sandbox = await Sandbox.open();
  try {
    const server = sandbox.add('large', ['-server', '-bootstrap-expect=1']);
    await prepare(server);
    await start(server);
    type Summary = Record<'Services' | 'Instances' | 'Nodes', { Total: number }>;
    const { Services, Instances, Nodes } = await server.get<Summary>('/v1/browse/summary');
    const { Keys } = await server.get<{ Keys: number }>('/v1/browse/kv-usage?prefix=');
    const load = () => loadavg()[0]!.toFixed(1);
    console.log(
      `${Services.Total} services, ${Instances.Total} instances, ${Nodes.Total} nodes, ${Keys} keys\n` +
        `Chromium ${browser.version()}, ${availableParallelism()} cores, load ${load()}, ${RUNS} runs\n` +
        `Targets: under ${TARGET.ms} ms and ${TARGET.kB} kB of JS and CSS\n\n` +
        '| View | Median, ms | Maximum, ms | After restart, ms | JS and CSS, kB gzipped ' +
        '| API requests | Largest response, kB | Load | Targets |\n' +
        '|---|--:|--:|--:|--:|--:|--:|--:|---|',
    );
    // The first page of a browser process also pays for its startup.
    await measure(browser, `${server.url}/ui/api`, 'main h1');
    for (const [name, path, selector] of VIEWS) {
      await server.kill('SIGTERM');
      await start(server);
      const run = () => measure(browser, `${server.url}/ui/dc1/${path}`, selector);
      const first = await run();
      const runs = [];
      for (let i = 0; i < RUNS; i++) runs.push(await run());
      const times = runs.map(({ ms }) => ms).sort((a, b) => a - b);
      const all = [first, ...runs];
      const max = (key: keyof typeof first) => Math.max(...all.map((result) => result[key]));
      const median = (times[(RUNS - 1) >> 1]! + times[RUNS >> 1]!) / 2;
      const figures = [median, times.at(-1)!, first.ms, max('codeKB'), max('requests')];
      const met = max('ms') < TARGET.ms && max('codeKB') < TARGET.kB;
      const cells = [name, ...figures.map(Math.round), max('largestKB').toFixed(1), load()];
      console.log(`| ${cells.join(' | ')} | ${met ? 'met' : 'missed'} |`);
    }
  } finally {
    await sandbox.close();
  }
});
