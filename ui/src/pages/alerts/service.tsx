// The service pattern of alert rules, silences and remediation policies.
import { apiPath, currentNs, DEFAULT_NS, need, useDebounced, usePaged } from '../../lib';

/** Without a pattern, an object concerns the whole cluster or namespace. */
export const patternNeed = (pattern = '', ns = currentNs()) =>
  pattern.trim() === '' && ns === DEFAULT_NS
    ? need('operator:write')
    : need('service:write', pattern.trim().replace(/\*$/, ''), ns);

/** Warns about a misspelt name, which the agent accepts because the service may register later. */
export function ServiceHint({ pattern, children }: { pattern: unknown; children: string }) {
  const name = useDebounced(String(pattern ?? '').trim());
  const path = name && !name.endsWith('*') ? apiPath('/v1/browse/services', { name }) : null;
  const { data } = usePaged(path, { limit: 1, mode: 0, keepPrevious: false });
  if (data?.length !== 0) return <>{children}</>;
  return <strong>No service named {name} is registered, or your token cannot read it.</strong>;
}
