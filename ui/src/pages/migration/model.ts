import { useLayoutEffect } from 'preact/hooks';
import { need, useCan, useDc, useFetch, useToken, type Resource } from '../../lib';
import { Store, useStore } from '../../lib/store';

export const PATH = '/v1/operator/migration';

/** `Names` may be only the first few of `Count`. */
export interface Sample {
  Count: number;
  Names: string[] | null;
}

export interface Migration {
  Phase: 'none' | 'forwarding' | 'preparing' | 'holding' | 'cut-over';
  Consul: { Servers: string[] | null };
  BridgeActive: boolean;
  /** `Lag` is in nanoseconds. `NextStep` is empty before the first report. */
  Report: { OnConsul: Sample; OnKonsul: Sample; Problems: Sample; Lag: number; NextStep: string };
}

/** The last response, for the datacenter and token in `scope`. */
export const lastSeen = new Store<{ scope: string; migrating: boolean } | undefined>(undefined);

const useScope = () => JSON.stringify([useDc(), useToken()]);

/** Records a response for the navigation. 403, and 404 from older servers, mean no migration. */
export function useRecord({ data, error }: Resource<Migration>): void {
  const scope = useScope();
  const settled = !!data || error?.transient === false;
  const migrating = !!data && data.Phase !== 'none';
  useLayoutEffect(() => {
    if (settled) lastSeen.set({ scope, migrating });
  }, [scope, settled, migrating]);
}

/** Sends one request after each change of the datacenter or token, and none without permission. */
export function useMigrating(): boolean {
  const seen = useStore(lastSeen);
  const known = useScope() === seen?.scope;
  const allowed = useCan(need('operator:read'));
  useRecord(useFetch<Migration>(allowed && !known ? PATH : null));
  return known && seen.migrating;
}
