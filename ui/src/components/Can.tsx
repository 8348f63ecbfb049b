import type { ComponentChildren } from 'preact';
import { useCan, type Needs } from '../lib/permissions';

/** Renders its children once the token is known to have the permissions. */
export function Can({ needs, children }: { needs: Needs; children: ComponentChildren }) {
  return useCan(needs) ? <>{children}</> : null;
}
