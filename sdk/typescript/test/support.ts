// Helpers for scenarios that run both in Node.js and in a browser, against tests/sdk/cluster.py.
import { Client, type NodeClientOptions, type Watch, type WatchEvent } from '@konsul/sdk';

export type Scenarios = Record<string, (t: Context) => Promise<void>>;

export const inBrowser = typeof document !== 'undefined';
export const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

const show = (value: unknown) =>
  JSON.stringify(value, (_, item) => (typeof item === 'bigint' ? `${item}n` : item));

export function check(condition: unknown, message: string): asserts condition {
  if (!condition) throw new Error(`expected: ${message}`);
}

export function equal(actual: unknown, expected: unknown): void {
  check(show(actual) === show(expected), `${show(expected)}, got ${show(actual)}`);
}

export async function rejects<E>(
  promise: Promise<unknown>,
  type: new (...args: never[]) => E,
  pattern = /./,
): Promise<E> {
  const error = await promise.then(
    () => 'success',
    (error: unknown) => error,
  );
  check(error instanceof type && pattern.test(`${error}`), `${type.name} ${pattern}, got ${error}`);
  return error;
}

export async function until(message: string, condition: () => unknown): Promise<void> {
  const deadline = performance.now() + 30_000;
  while (!(await condition())) {
    check(performance.now() < deadline, message);
    await sleep(25);
  }
}

/** Consumes a watch in the background. */
export function collect<T>(watch: Watch<T>): { events: WatchEvent<T>[]; done: Promise<void> } {
  const events: WatchEvent<T>[] = [];
  const done = (async () => {
    for await (const event of watch) events.push(event);
  })();
  done.catch(() => {});
  return { events, done };
}

export function increasing(values: bigint[]): void {
  const ordered = values.every((value, i) => i === 0 || value > values[i - 1]!);
  check(ordered, `increasing values, got ${values}`);
}

interface Fault {
  action: 'drop' | 'hang' | 'respond';
  agent?: number;
  match?: string;
  count?: number;
  status?: number;
  body?: string;
  headers?: Record<string, string>;
}

export class Context {
  readonly #clients: Client[] = [];
  readonly #variables: Record<string, string | undefined>;
  /** A unique key prefix or service name. */
  readonly name = `ts-${Math.random().toString(36).slice(2)}`;
  readonly agents: string[];
  readonly proxies: string[];

  constructor(variables: Record<string, string | undefined>) {
    this.#variables = variables;
    this.agents = this.env('CONSUL_HTTP_ADDR').split(',');
    this.proxies = this.env('SDK_PROXY_ADDRS').split(',');
  }

  async run(scenario: Scenarios[string]): Promise<void> {
    await this.control('reset');
    try {
      await scenario(this);
    } finally {
      await this.control('heal');
      await Promise.all(this.#clients.map((client) => client.close()));
    }
  }

  env(name: string): string {
    const value = this.#variables[name];
    check(value, `the variable ${name}; run the test under tests/sdk/cluster.py`);
    return value;
  }

  client(options: NodeClientOptions = {}): Client {
    const token = options.login ? undefined : this.env('CONSUL_HTTP_TOKEN');
    const client = new Client({ addresses: this.agents, token, ...options });
    this.#clients.push(client);
    return client;
  }

  proxied(options: NodeClientOptions = {}): Client {
    return this.client({ addresses: this.proxies, ...options });
  }

  /** The servers, starting with the Raft leader. */
  async leaderFirst(): Promise<string[]> {
    const { agent } = await this.control<{ agent: number }>('leader');
    return [...this.agents.slice(agent), ...this.agents.slice(0, agent)];
  }

  async control<T>(name: string, body: object = {}): Promise<T> {
    const init = { method: 'POST', body: JSON.stringify(body) };
    const response = await fetch(`${this.env('SDK_CONTROL')}/${name}`, init);
    const text = await response.text();
    check(response.ok, text);
    return JSON.parse(text) as T;
  }

  async fault(fault: Fault): Promise<void> {
    const cors = { 'Access-Control-Allow-Origin': '*', 'Access-Control-Expose-Headers': '*' };
    await this.control('fault', { ...fault, headers: { ...cors, ...fault.headers } });
  }

  /** The requests that the proxies have seen. */
  async requests(match: string) {
    type Log = { requests: { agent: number; request: string; token: string }[] };
    return (await this.control<Log>('requests', { match })).requests;
  }
}
