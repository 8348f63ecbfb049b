// The entry point for Node.js. It adds TLS options and defaults from the environment.
import { X509Certificate } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { checkServerIdentity, createSecureContext, type ConnectionOptions } from 'node:tls';
import { Client as BaseClient, type ClientOptions } from './client.js';
import { withPort } from './http.js';
import type { LoginOptions } from './login.js';
import { NodeTransport } from './node-transport.js';

export * from './index.js';

/** Certificates and keys are PEM contents, not file names. */
export interface TLSOptions {
  /** The CAs to trust instead of the system's. */
  ca?: string | Uint8Array;
  /** The client certificate. */
  cert?: string | Uint8Array;
  key?: string | Uint8Array;
  /** The name expected in the agents' certificates. Default: the host of each address. */
  serverName?: string;
  /** `false` accepts any certificate. */
  verify?: boolean;
}

export interface NodeClientOptions extends ClientOptions {
  tls?: TLSOptions;
  /** The variables that supply defaults. Default: `process.env`; `{}` ignores the environment. */
  env?: Record<string, string | undefined>;
}

/** A client with TLS options. Unset options come from the variables that `konsulctl` reads. */
export class Client extends BaseClient {
  constructor(options: NodeClientOptions = {}) {
    const env = new Environment(options.env ?? process.env);
    const scheme = env.flag('HTTP_SSL') || options.tls ? 'https://' : '';
    const addresses = options.addresses ?? (env.get('HTTP_ADDR') ?? '127.0.0.1:8500').split(',');
    if (!Array.isArray(addresses)) throw new TypeError('addresses must be an array');
    const auth = env.get('HTTP_AUTH');
    super(
      {
        ...options,
        addresses: addresses.map((each) => (each.includes('://') ? '' : scheme) + withPort(each)),
        token: options.token ?? (options.login ? undefined : env.token()),
        namespace: options.namespace ?? env.get('NAMESPACE'),
        basicAuth: options.basicAuth ?? (!auth || auth.includes(':') ? auth : `${auth}:`),
      },
      new NodeTransport(connectionOptions(options.tls ?? {}, env)),
    );
  }
}

/** Returns a `bearerToken` function that reads the file for every login. */
export function bearerTokenFile(path: string): LoginOptions['bearerToken'] {
  return async (signal) => (await readFile(path, { encoding: 'utf8', signal })).trim();
}

class Environment {
  constructor(private readonly variables: Record<string, string | undefined>) {}

  get(name: string): string | undefined {
    return this.variables[`KONSUL_${name}`] || this.variables[`CONSUL_${name}`] || undefined;
  }

  flag(name: string): boolean | undefined {
    const value = this.get(name);
    if (value === undefined) return undefined;
    if (/^(1|t|true|0|f|false)$/i.test(value)) return /^[1t]/i.test(value);
    throw new TypeError(`KONSUL_${name} or CONSUL_${name} must be true or false`);
  }

  file(name: string): string | undefined {
    const path = this.get(name);
    return path && readFileSync(path, 'utf8');
  }

  token(): string | undefined {
    const token = this.get('HTTP_TOKEN') ?? this.file('HTTP_TOKEN_FILE');
    if (token?.trim() === '') throw new TypeError('the token variable or token file is blank');
    return token?.trim();
  }

  authorities(): string | undefined {
    const directory = this.get('CAPATH');
    if (this.get('CACERT') || !directory) return this.file('CACERT');
    return readdirSync(directory)
      .map((name) => join(directory, name))
      .filter((path) => statSync(path).isFile())
      .map((path) => readFileSync(path, 'utf8'))
      .join('\n');
  }
}

function hasExpired(pem: string): boolean {
  try {
    return new X509Certificate(pem).validToDate < new Date();
  } catch {
    return false; // Node.js ignores a damaged certificate.
  }
}

/** OpenSSL would prefer an expired CA to the renewed one that an agent sends. */
function withoutExpired(pem: string): string {
  const block = /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g;
  const current = pem.replace(block, (each) => (hasExpired(each) ? '' : each));
  // Without any CA, Node.js would trust the system's.
  return current.includes('-----BEGIN ') ? current : pem;
}

function connectionOptions(tls: TLSOptions, env: Environment): ConnectionOptions {
  const pem = (name: string, content: string | Uint8Array | undefined) => {
    if (content === undefined) return undefined;
    const text = Buffer.from(content).toString().replaceAll('\uFEFF', '').replace(/\r\n?/g, '\n');
    // Node.js silently ignores a CA that is not PEM.
    if (!text.includes('-----BEGIN ')) throw new TypeError(`the TLS ${name} must contain PEM data`);
    return text;
  };
  const ca = pem('CA', tls.ca ?? env.authorities());
  const cert = pem('certificate', tls.cert ?? env.file('CLIENT_CERT'));
  const key = pem('key', tls.key ?? env.file('CLIENT_KEY'));
  if (!cert !== !key) throw new TypeError('a client certificate and its key must be set together');
  const name = tls.serverName ?? env.get('TLS_SERVER_NAME');
  // As for konsulctl, an intermediate in the CA file is a trust anchor.
  const context = { ca: ca && withoutExpired(ca), cert, key, allowPartialTrustChain: true };
  return {
    secureContext: createSecureContext(context),
    rejectUnauthorized: tls.verify ?? env.flag('HTTP_SSL_VERIFY') ?? true,
    ...(name && !isIP(name) && { servername: name }),
    ...(name && { checkServerIdentity: (_, peer) => checkServerIdentity(name, peer) }),
  };
}
