import type { ComponentChildren } from 'preact';
import { useCan, useDecisions, type Need, type Needs } from '../lib/permissions';

/** Renders its children once the token is known to have the permissions. */
export function Can({ needs, children }: { needs: Needs; children: ComponentChildren }) {
  return useCan(needs) ? <>{children}</> : null;
}

/** The same if one of the permissions is enough. */
export function CanAny({ of, children }: { of: Need[]; children: ComponentChildren }) {
  return useDecisions(of).includes(true) ? <>{children}</> : null;
}
