import { usePaged, usePolled } from '../../lib';
import { addressOf, type Instance } from '../services/model';

export const POLL_MS = 2000;

/** The leader, from routes that need no operator:read. `address` is '' if there is none. */
export function useLeader() {
  const { data, error } = usePolled<string>('/v1/status/leader', POLL_MS);
  const servers = usePaged<Instance>('/v1/browse/instances?service=consul');
  const address = error?.noLeader ? '' : data;
  const name = servers.data?.find((server) => addressOf(server) === address)?.Node.Node;
  return { address, name, error };
}
