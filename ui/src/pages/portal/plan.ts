// Creates objects with the ownership records of `konsulctl apply` (docs/reference/resources.md).
// Each request names its scope and token, because the user may switch either during a run.
import { sha256 } from '@noble/hashes/sha2.js'; // crypto.subtle needs HTTPS.
import { bytesToHex } from '@noble/hashes/utils.js';
import { api, ApiError, apiPath, errorText, type Query } from '../../lib';
import { readKey, transact, type Scope } from '../kv/store';
import { toBase64, toUtf8 } from '../kv/value';
import { OWNERS, type Wanted } from './objects';
import { fail, isMap, utf8, type Fields } from './template';

export interface Step extends Wanted {
  scope: Scope;
  /** An earlier run created it. */
  exists: boolean;
  /** Of its ownership record; 0 if there is none. */
  recordIndex: number;
}

export interface Plan {
  owner: string;
  home: Scope;
  steps: Step[];
}

const STALE = 'It was changed after the plan was made.';

const recordKey = ({ type, name }: Wanted) => `${OWNERS}${type}/${bytesToHex(sha256(utf8(name)))}`;
const cas = (Key: string, text: string, Index = 0) => ({
  Verb: 'cas',
  Key,
  Index,
  Value: toBase64(utf8(text)),
});
const commit = async (scope: Scope, ...operations: object[]) =>
  (await transact(JSON.stringify(operations.map((KV) => ({ KV }))), scope)) ?? fail(STALE);
const find = <T = Fields>({ token, ...place }: Scope, path: string) =>
  api.find<T>(apiPath(path, place), { token });
const schemaPath = (prefix: string) => `/v1/schema?prefix=${encodeURIComponent(prefix)}`;

async function readRecord<T = Fields>(key: string, scope: Scope) {
  const entry = await readKey(key, scope);
  return [entry && (JSON.parse(toUtf8(entry.bytes) ?? '') as T), entry?.ModifyIndex ?? 0] as const;
}

/** The agent's PrimaryDatacenter does not follow a promotion, and may be another datacenter's. */
async function primaryOf(home: Scope, acls: boolean): Promise<string> {
  type Status = { SourceDatacenter?: string; Streams?: { Stream: string; Source: string }[] };
  const path = `/v1/${acls ? 'acl' : 'operator'}/replication`;
  const status = await find<Status>({ ...home, ns: 'default' }, path);
  const stream = status?.Streams?.find(({ Stream }) => Stream === 'acl');
  return stream?.Source || status?.SourceDatacenter || home.dc;
}

/** Null if the object does not exist. */
async function read({ type, name }: Wanted, scope: Scope): Promise<unknown> {
  if (type === 'key') return readKey(name, scope).then((key) => key && toUtf8(key.bytes));
  if (type === 'schema')
    return find(scope, schemaPath(name)).then((s) => s && JSON.parse(String(s.Schema)));
  const path = encodeURIComponent(name).replace('%2F', '/');
  return find(scope, `/v1/${type === 'policy' ? 'acl/policy/name' : 'config'}/${path}`);
}

/** Servers add fields to what they store, omit empty ones and sort intentions. */
function holds(live: unknown, wanted: unknown): boolean {
  if (Array.isArray(wanted)) {
    const items: unknown[] = Array.isArray(live) ? live : [];
    return items.length === wanted.length && wanted.every((w) => items.some((i) => holds(i, w)));
  }
  if (!isMap(wanted)) return live === wanted || (live == null && !wanted);
  return Object.entries(wanted).every(([key, w]) => holds(isMap(live) ? live[key] : null, w));
}

/** A policy needs no check-and-set: its name is unique. */
async function put({ type, name, value }: Wanted, { token, ...place }: Scope, query?: Query) {
  const conditional = `${type === 'schema' ? `${schemaPath(name)}&` : '/v1/config?'}cas=0`;
  const path = apiPath(type === 'policy' ? '/v1/acl/policy' : conditional, { ...place, ...query });
  if ((await api.put(path, { json: value, token })) === false) fail(STALE);
}

const naming =
  ({ type, name }: Wanted) =>
  (error: unknown) =>
    fail(`${type} "${name}": ${errorText(error)}`);

async function planStep(wanted: Wanted, scope: Scope, owner: string): Promise<Step> {
  const live = await read(wanted, scope);
  const [record, recordIndex] = await readRecord(recordKey(wanted), scope);
  const exists = live !== null;
  if (recordIndex && record?.Owner !== `konsulctl/${owner}`)
    fail(`It is owned by ${record?.Owner}.`);
  if (exists && !record) fail('It exists and has no owner.');
  if (exists && !(holds(live, wanted.value) && !!record?.Retain === wanted.retain))
    fail('It exists with other values, and the UI only creates objects.');
  if (!exists && wanted.type === 'schema') await put(wanted, scope, { 'dry-run': true });
  return { ...wanted, scope, exists, recordIndex };
}

/** Writes nothing. Throws at the first object that is in the way. */
export async function makePlan(
  objects: Wanted[],
  owner: string,
  home: Scope,
  acls: boolean,
): Promise<Plan> {
  const primary = { ...home, dc: await primaryOf(home, acls) };
  const steps: Step[] = [];
  for (const each of objects.filter(({ type }) => acls || type !== 'policy')) {
    const replicated = each.type === 'policy' || each.type === 'config';
    steps.push(await planStep(each, replicated ? primary : home, owner).catch(naming(each)));
  }
  return { owner, home, steps };
}

/** As in Consul, only the text tells a failure of the cluster from a refusal. */
const mayArrive = (error: unknown) =>
  error instanceof ApiError &&
  (error.status === 500
    ? /leader|deadline|timed out|outcome is unknown|connection|may or may not/.test(error.message)
    : error.status === 0 || error.status > 500);

async function createOne(step: Step, { owner, home }: Plan) {
  const { scope, name } = step;
  // konsulctl compares the text, so the order of the members matters.
  const record = JSON.stringify({
    Owner: `konsulctl/${owner}`,
    Name: name,
    Home: scope.dc === home.dc ? undefined : `${home.dc}/${home.ns}`,
    Retain: step.retain || undefined,
  });
  const claim = cas(recordKey(step), record, step.recordIndex);
  if (step.type === 'key') return commit(scope, claim, cas(name, String(step.value)));
  if ((await read(step, scope)) !== null) fail(STALE);
  // The record comes first, so that an interrupted run leaves no object without an owner.
  const Index = (await commit(scope, claim))[0]?.KV.ModifyIndex;
  await put(step, scope).catch(async (error: unknown) => {
    const live = await read(step, scope);
    if (live !== null && holds(live, step.value)) return;
    // Otherwise, a later apply could prune what someone else creates under this name.
    if (live !== null || !mayArrive(error))
      await commit(scope, { Verb: 'delete-cas', Key: claim.Key, Index });
    throw error;
  });
}

/** Stops at the first failure. A new plan then has the remaining steps. */
export async function create(plan: Plan) {
  const { owner, home, steps } = plan;
  const key = `${OWNERS}scopes/${owner}`;
  const [inventory, index] = await readRecord<{ Scopes?: Fields[] }>(key, home);
  const Scopes = inventory?.Scopes ?? [];
  for (const { scope } of steps) {
    const place = { Datacenter: scope.dc, Namespace: scope.ns };
    if (!Scopes.some((each) => holds(each, place))) Scopes.push(place);
  }
  await commit(home, cas(key, JSON.stringify({ Source: owner, Scopes }), index));
  for (const step of steps) if (!step.exists) await createOne(step, plan).catch(naming(step));
}
