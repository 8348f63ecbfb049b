import { readStorage, Store, useStore, writeStorage } from './store';

/** The response of GET /v1/agent/ui. */
export interface AgentInfo {
  Node: string;
  Datacenter: string;
  PrimaryDatacenter: string;
  Server: boolean;
  Version: string;
  ACLsEnabled: boolean;
  DashboardURLTemplates: Record<string, string> | null;
  ChaosResults: boolean;
  /** Older agents omit this. */
  DisabledFeatures?: string[];
}

export const agentInfo = new Store<AgentInfo | undefined>(undefined);

/** The agent that serves the UI. Pages are rendered only after it is known. */
export const useAgent = () => useStore(agentInfo)!;

/** False if `disable_features` lists the feature. No name stands for a core feature. */
export const hasFeature = (name = '') => !agentInfo.get()?.DisabledFeatures?.includes(name);

const KEY = 'konsul.token';

/** The ACL token's secret, or '' when logged out. */
export const token = new Store(
  readStorage('sessionStorage', KEY) ?? readStorage('localStorage', KEY) ?? '',
);
export const useToken = () => useStore(token);

export const DEFAULT_NS = 'default';

/** The token's own namespace. The agent uses it for requests that name none. */
export const homeNs = new Store(DEFAULT_NS);

/** Keeps the secret for this tab only, unless `remember` is set. '' logs out. */
export function setToken(secret: string, remember = false, home = DEFAULT_NS): void {
  writeStorage('sessionStorage', KEY, secret && !remember ? secret : null);
  writeStorage('localStorage', KEY, secret && remember ? secret : null);
  homeNs.set(home);
  token.set(secret);
}

// Logging out of a remembered login also logs out the other tabs that use it.
addEventListener('storage', (event) => {
  if (event.key === KEY && event.oldValue === token.get()) token.set(event.newValue ?? '');
});

export const loginOpen = new Store(false);
export const openLogin = () => loginOpen.set(true);
