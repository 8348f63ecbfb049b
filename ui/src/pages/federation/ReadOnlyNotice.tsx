import { Notice } from '../../components';
import { useDc, useFetch } from '../../lib';
import type { DrStatus } from './model';

/** Renders nothing unless the datacenter is a read-only member of a DR pair. Needs operator:read. */
export function ReadOnlyNotice() {
  const dc = useDc();
  const status = useFetch<DrStatus>('/v1/operator/dr').data;
  if (!status?.State || status.Writable || status.Role === 'witness') return null;
  return (
    <Notice tone="warning" title={`${dc} is a read-only disaster recovery standby.`}>
      To change replicated data, select the datacenter {status.State.Primary}.
    </Notice>
  );
}
