// One konsul process, and a client for its HTTP API.
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

export const REPOSITORY = fileURLToPath(new URL('../../..', import.meta.url));
export const ROOT_TOKEN = 'e2e00000-0000-4000-8000-000000000001';
const DEADLINE_MS = 60_000;

// npm runs scripts in ui/, but relative paths are meant from where it was called.
export const userPath = (path: string) => resolve(process.env.INIT_CWD ?? '.', path);

const { KONSUL_BIN, KONSUL_UI_DIR } = process.env;
const PROGRAM = join(
  KONSUL_BIN ? userPath(KONSUL_BIN) : join(REPOSITORY, 'build/dev/bin'),
  'konsul',
);
const UI_FLAG = KONSUL_UI_DIR ? `-ui-dir=${userPath(KONSUL_UI_DIR)}` : '-ui';
// The agent would read these variables as settings.
const ENV = Object.fromEntries(Object.entries(process.env).filter(([k]) => !/^[KC]ONSUL_/.test(k)));

/** Polls until `probe` returns a truthy value, and returns that. An exception means "not yet". */
export async function until<T>(what: string, probe: () => Promise<T>): Promise<NonNullable<T>> {
  const deadline = Date.now() + DEADLINE_MS;
  for (let cause: unknown; ; await delay(25)) {
    const result = await probe().catch((error: unknown) => void (cause = error));
    if (result) return result;
    if (Date.now() > deadline) throw new Error(`Timed out waiting for ${what}.`, { cause });
  }
}

export interface Entry {
  Key: string;
  Value: string | null;
  ModifyIndex: number;
}

export class Agent {
  readonly url: string;
  readonly dataDir: string;
  private child?: ChildProcess;

  constructor(
    readonly name: string,
    readonly host: string,
    private readonly home: string,
    private readonly flags: string[],
    config: object,
  ) {
    this.url = `http://${host}:8500`;
    this.dataDir = join(home, 'data');
    mkdirSync(home, { recursive: true });
    writeFileSync(join(home, 'config.json'), JSON.stringify(config));
  }

  get running() {
    return this.child?.exitCode === null && this.child.signalCode === null;
  }

  /** Starts the process, unless it is running, and waits for its HTTP listener. */
  async start() {
    if (this.running) return this;
    if (!existsSync(PROGRAM)) throw new Error(`${PROGRAM} is missing. Build it or set KONSUL_BIN.`);
    const args = [
      ...['agent', UI_FLAG, `-node=${this.name}`, `-bind=${this.host}`, `-client=${this.host}`],
      ...[`-data-dir=${this.dataDir}`, `-config-file=${this.home}/config.json`, ...this.flags],
    ];
    const log = openSync(join(this.home, 'log'), 'a');
    // With --pdeathsig, the agent ends even if this process is killed.
    this.child = spawn('setpriv', ['--pdeathsig', 'KILL', PROGRAM, ...args], {
      env: ENV,
      stdio: ['ignore', log, log],
    });
    closeSync(log);
    await once(this.child, 'spawn');
    await until(`${this.name} to listen`, async () => !this.running || this.get('/v1/agent/ui'));
    if (!this.running) throw new Error(`${this.name} exited:\n${this.log()}`);
    return this;
  }

  async kill(signal: NodeJS.Signals = 'SIGKILL') {
    if (!this.running) return;
    this.child!.kill(signal);
    await once(this.child!, 'exit');
  }

  /** Runs konsulctl with the management token, and returns all that it printed. */
  ctl(...args: string[]) {
    const env = { ...ENV, KONSUL_HTTP_ADDR: this.url, KONSUL_HTTP_TOKEN: ROOT_TOKEN };
    const run = spawnSync(`${PROGRAM}ctl`, args, { env, encoding: 'utf8', timeout: DEADLINE_MS });
    if (run.error) throw run.error;
    return run.stdout + run.stderr;
  }

  log = () => readFileSync(join(this.home, 'log'), { encoding: 'utf8', flag: 'a+' });

  /** Sends a request with the management token. Throws unless the status is 200. */
  async call<T>(method: string, path: string, json?: unknown): Promise<T> {
    const response = await fetch(this.url + path, {
      method,
      headers: { 'X-Consul-Token': ROOT_TOKEN },
      body: json === undefined ? undefined : JSON.stringify(json),
      signal: AbortSignal.timeout(DEADLINE_MS),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
    return (text && JSON.parse(text)) as T;
  }

  get = <T>(path: string) => this.call<T>('GET', path);
  put = <T>(path: string, json?: unknown) => this.call<T>('PUT', path, json);

  // KV goes through /v1/txn, because fetch normalises dot segments in a path.
  private async txn(operations: object[]) {
    const body = operations.map((KV) => ({ KV }));
    const { Results } = await this.put<{ Results: { KV: Entry }[] | null }>('/v1/txn', body);
    return (Results ?? []).map(({ KV }) => KV);
  }

  /** Writes keys in one transaction and returns its index. */
  async write(values: Record<string, string | Buffer>) {
    const operations = Object.entries(values).map(([Key, value]) => {
      return { Verb: 'set', Key, Value: Buffer.from(value).toString('base64') };
    });
    return (await this.txn(operations))[0]!.ModifyIndex;
  }

  /** The keys below a prefix, with their values. */
  async tree(prefix: string, encoding: BufferEncoding = 'utf8') {
    const entries = await this.txn([{ Verb: 'get-tree', Key: prefix }]);
    return Object.fromEntries(
      entries.map(({ Key, Value }) => [Key, Buffer.from(Value ?? '', 'base64').toString(encoding)]),
    );
  }

  /** Creates a token with a policy of the same name. */
  async createToken(name: string, rules: string) {
    const { ID } = await this.put<{ ID: string }>('/v1/acl/policy', { Name: name, Rules: rules });
    const token = { Description: name, Policies: [{ ID }] };
    return this.put<{ AccessorID: string; SecretID: string }>('/v1/acl/token', token);
  }
}
