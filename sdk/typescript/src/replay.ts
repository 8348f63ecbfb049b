// Confirms the locks of a transaction whose response may be that of an earlier attempt. The
// Idempotent-Replayed header is not relied on: servers of version 1.0 and CORS can leave it out.
import { stringify } from 'lossless-json';
import { text, toBytes } from './encoding.js';
import type { APIResponse, RequestOptions } from './request.js';
import type { Schemas } from './schemas.js';

/** The API ignores the case of field names. */
function field(object: unknown, name: string): unknown {
  return Object.entries(object ?? {}).find(([key]) => key.toLowerCase() === name)?.[1];
}

/** A `check-session` for each lock that a committed transaction has acquired and not given up. */
export function lockChecks({ json, body }: RequestOptions): object[] {
  const ops = JSON.parse(stringify(json) ?? text(toBytes(body ?? 'null'))) as unknown[] | null;
  const sessions = new Map<string, string>();
  let Namespace = '';
  for (const each of ops ?? []) {
    const read = (name: string) => (field(field(each, 'kv'), name) ?? '') as string;
    const [verb, key] = [read('verb'), read('key')];
    Namespace ||= read('namespace');
    if (verb === 'lock') sessions.set(key, read('session'));
    else if (['unlock', 'delete', 'delete-cas'].includes(verb)) sessions.delete(key);
    else if (verb === 'delete-tree') {
      for (const name of sessions.keys()) if (name.startsWith(key)) sessions.delete(name);
    }
  }
  return [...sessions].map(([Key, Session]) => ({
    KV: { Verb: 'check-session', Key, Session, Namespace },
  }));
}

function acquisitions(response: APIResponse): Map<string | undefined, string> {
  const results = response.json<Schemas['TxnReply']>().Results ?? [];
  return new Map(results.map(({ KV }) => [KV?.Key, `${KV?.CreateIndex} ${KV?.LockIndex}`]));
}

/** False also if a session has acquired its key again, because it then has another fencing token. */
export function stillHeld(write: APIResponse, check: APIResponse): boolean {
  const reported = acquisitions(write);
  const same = [...acquisitions(check)].every(([key, now]) => (reported.get(key) ?? now) === now);
  return check.status === 200 && same;
}
