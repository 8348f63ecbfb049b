import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Agent, ROOT_TOKEN, until } from './agent';

/** A loopback subnet and a scratch directory for agents. `close` removes everything in it. */
export class Sandbox {
  readonly directory = mkdtempSync(join(tmpdir(), 'konsul-e2e-'));
  readonly agents: Agent[] = [];

  private constructor(
    private readonly subnet: string,
    private readonly lock: Server,
  ) {}

  /** tests/cluster/harness.py uses 127.20 to 127.251. A listener reserves the subnet. */
  static async open() {
    for (let number = 1; number <= 250; number++) {
      const subnet = `127.253.${number}`;
      const lock = createServer().listen(8500, `${subnet}.254`).unref();
      try {
        await once(lock, 'listening');
        return new Sandbox(subnet, lock);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error;
      }
    }
    throw new Error('Port 8500 is in use in all of 127.253.0.0/16. Stop the agent on 0.0.0.0.');
  }

  /** A new agent, not yet started. */
  add(name: string, flags: string[], config: object = {}) {
    const host = `${this.subnet}.${this.agents.length + 1}`;
    this.agents.push(new Agent(name, host, join(this.directory, name), flags, config));
    return this.agents.at(-1)!;
  }

  async close() {
    await Promise.all(this.agents.map((agent) => agent.kill()));
    rmSync(this.directory, { recursive: true, force: true });
    this.lock.close();
  }
}

export const ACL = {
  enabled: true,
  default_policy: 'deny',
  tokens: { initial_management: ROOT_TOKEN, agent: ROOT_TOKEN },
};

/** Three servers and a client agent, with ACLs that deny by default. */
export class Cluster {
  readonly servers: Agent[] = [];
  readonly client: Agent;
  readonly chaosResults: string;

  constructor(sandbox: Sandbox) {
    for (const name of ['server-1', 'server-2', 'server-3']) {
      // Longer Raft timeouts keep the leader in place on a busy machine.
      const flags = ['-server', '-bootstrap-expect=3', '-raft-multiplier=5', ...this.joinFlags()];
      this.servers.push(sandbox.add(name, flags, { acl: ACL }));
    }
    this.chaosResults = join(sandbox.directory, 'chaos');
    const flags = [`-chaos-results-dir=${this.chaosResults}`, ...this.joinFlags()];
    this.client = sandbox.add('client-1', flags, { acl: ACL });
  }

  private joinFlags = () => this.servers.map(({ host }) => `-retry-join=${host}`);

  /** Starts the agents that are not running, and waits until all are healthy. */
  async start() {
    for (const agent of [...this.servers, this.client]) await agent.start();
    await this.leader();
    await until('four healthy agents', async () => {
      const checks = await this.client.get<{ CheckID: string }[]>('/v1/health/state/passing');
      return checks.filter(({ CheckID }) => CheckID === 'serfHealth').length === 4;
    });
    await until('three healthy voters', async () => {
      const path = '/v1/operator/autopilot/health';
      return (await this.client.get<{ FailureTolerance: number }>(path)).FailureTolerance === 1;
    });
  }

  /** Waits until the running servers agree on a running leader. */
  leader() {
    return until('a leader', async () => {
      const running = this.servers.filter((server) => server.running);
      const views = await Promise.all(running.map((server) => server.get('/v1/status/leader')));
      return running.find(({ host }) => views.every((view) => view === `${host}:8300`));
    });
  }
}
