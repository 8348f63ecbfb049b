// The permissions of the current token. They only decide what is shown: the agent enforces them.
import { useLayoutEffect } from 'preact/hooks';
import { api, ApiError, apiPath, withScope } from './api';
import { useDebounced } from './hooks';
import { currentNs, useNs } from './router';
import { homeNs, useAgent, useToken } from './session';
import { Store, useStore } from './store';

const CLUSTER_WIDE = ['operator', 'agent', 'mesh', 'peering'] as const;
type Resource =
  | (typeof CLUSTER_WIDE)[number]
  | 'acl'
  | 'event'
  | 'intention'
  | 'key'
  | 'node'
  | 'service'
  | 'session';

export interface Need {
  permission: `${Resource}:${'read' | 'write' | 'write-any'}` | 'key:write-prefix';
  /** The key, or the name of the service, node or event. */
  name: string;
  /** The default is the selected namespace. */
  ns?: string;
}

/** All of these are needed. */
export type Needs = Need | Need[];

export const need = (permission: Need['permission'], name = '', ns?: string): Need => ({
  permission,
  name,
  ns,
});

const AUTHORIZE = '/v1/internal/acl/authorize';
const MAX_BATCH = 64;
const MAX_CACHED = 5000;
const MAX_AGE_MS = 30_000;
const TIMEOUT_MS = 5000;

interface Question {
  key: string;
  need: Need;
  token: string;
  path: string;
  /** The route in the token's own namespace. */
  homePath: string;
}

const cache = new Map<string, { allowed?: boolean; asked: number }>();
const version = new Store(0);
let queue: Question[] = [];

export function resetPermissions(): void {
  cache.clear();
  queue = [];
}

async function post(path: string, questions: Question[]): Promise<boolean[]> {
  const json = questions.map(({ need: { permission, name } }) => {
    const [Resource, Access] = permission.split(':');
    return { Resource, Segment: name, Access };
  });
  const controller = new AbortController();
  const timer = setTimeout(() => controller.abort(), TIMEOUT_MS);
  const options = { json, token: questions[0]!.token, signal: controller.signal, local: true };
  try {
    return (await api.post<{ Allow: boolean }[]>(path, options)).map(({ Allow }) => Allow);
  } finally {
    clearTimeout(timer);
  }
}

const isClusterWide = ({ need }: Question) =>
  CLUSTER_WIDE.some((resource) => need.permission.startsWith(`${resource}:`));

/** Without a decision, a permission counts as granted. */
async function decide(questions: Question[]): Promise<boolean[]> {
  const { path, homePath } = questions[0]!;
  try {
    return await post(path, questions);
  } catch (error) {
    if (!(error instanceof ApiError && error.message.includes('no permissions in namespace')))
      return [];
    // The token may still have cluster-wide permissions, and can always query its own namespace.
    const atHome = await post(homePath, questions).catch((): boolean[] => []);
    return questions.map((each, i) => isClusterWide(each) && (atHome[i] ?? true));
  }
}

/** Sends the questions of one rendering together. */
function flush() {
  const batches = new Map<string, Question[]>();
  for (const question of queue.splice(0)) {
    const scope = JSON.stringify([question.token, question.path]);
    batches.set(scope, [...(batches.get(scope) ?? []), question]);
  }
  for (const all of batches.values()) {
    while (all.length > 0) {
      const batch = all.splice(0, MAX_BATCH);
      const entries = batch.map(({ key }) => cache.get(key));
      void decide(batch).then((decisions) => {
        entries.forEach((entry, i) => entry && (entry.allowed = decisions[i] ?? true));
        version.set(version.get() + 1);
      });
    }
  }
}

function ask(question: Question) {
  const entry = cache.get(question.key) ?? { asked: -Infinity };
  if (Date.now() - entry.asked < MAX_AGE_MS) return;
  entry.asked = Date.now();
  // The map is ordered by the time of the last request, so the oldest entry is evicted.
  cache.delete(question.key);
  cache.set(question.key, entry);
  if (cache.size > MAX_CACHED) cache.delete(cache.keys().next().value!);
  if (queue.push(question) === 1) queueMicrotask(flush);
}

/** One decision for each need; undefined while it loads. Renewed by renderings after 30 s. */
export function useDecisions(needs: Need[]): (boolean | undefined)[] {
  const token = useToken();
  const { ACLsEnabled } = useAgent();
  useNs(); // The route selects the datacenter and namespace.
  useStore(version);
  const pathIn = (ns?: string) => withScope(apiPath(AUTHORIZE, { ns: ns !== currentNs() && ns }));
  const questions = (ACLsEnabled ? needs : []).map((need): Question => {
    const path = pathIn(need.ns);
    const key = JSON.stringify([token, path, need.permission, need.name]);
    return { key, need, token, path, homePath: pathIn(homeNs.get()) };
  });
  useLayoutEffect(() => questions.forEach(ask));
  return ACLsEnabled ? questions.map(({ key }) => cache.get(key)?.allowed) : needs.map(() => true);
}

/** Undefined while the permissions load. */
export function useCan(needs: Needs): boolean | undefined {
  const decisions = useDecisions([needs].flat());
  return decisions.includes(false) ? false : decisions.includes(undefined) ? undefined : true;
}

/** Names the first permission that the token is known to lack. The needs may follow typing. */
export function useDenial(needs: Needs = []): string | undefined {
  const wanted = JSON.stringify([needs].flat());
  const settled = useDebounced(wanted);
  const asked = JSON.parse(settled) as Need[];
  const missing = asked[useDecisions(asked).indexOf(false)];
  if (!missing || settled !== wanted) return undefined;
  const { permission, name } = missing;
  return `Your token lacks ${permission.replace('-prefix', '')}${name && ` on "${name}"`}.`;
}
