import { LifeBuoy } from 'lucide-preact';
import { Card, Empty, Notice, Stat, type Tone } from '../../components';
import { apiPath, useDc, usePolled } from '../../lib';
import { POLL_MS, type DrStatus, type Role, type Stream } from './model';
import { lagOf, stateOf } from './Streams';

const ROLES: Record<string, string | undefined> = {
  primary: 'Primary',
  standby: 'Standby',
  witness: 'Witness',
  promoting: 'Promoting',
  demoted: 'Demoted',
};

const useDr = (dc: string | null) =>
  usePolled<DrStatus>(dc && apiPath('/v1/operator/dr', { dc }), POLL_MS);

/** The disaster recovery pair that the selected datacenter belongs to. */
export function Recovery({ pair, streams }: { pair: Role; streams: Stream[] }) {
  const dc = useDc();
  const own = useDr(dc);
  // Only the standby knows its lag.
  const standby = useDr(dc === pair.Standby ? null : pair.Standby);
  const reported =
    dc === pair.Standby ? streams.find(({ Stream }) => Stream === 'dr') : standby.data?.Replication;
  const stream = standby.error ? undefined : reported;
  let state: [Tone | undefined, string] = stream
    ? stateOf(stream)
    : [undefined, standby.loading ? 'Loading' : 'No stream'];
  if (standby.error) {
    state = standby.error.forbidden
      ? [undefined, `Requires operator:read in ${pair.Standby}`]
      : ['critical', `Cannot query ${pair.Standby}`];
  }
  const status = own.data;
  const access =
    status?.Role === 'witness'
      ? 'Votes on failover'
      : status?.Writable
        ? 'Accepts writes'
        : 'Read-only';
  return (
    <section class="stack" aria-label="Disaster recovery">
      {pair.Pending && (
        <Notice tone="warning" title="A promotion is in progress.">
          Neither {pair.Previous} nor {pair.Primary} accepts writes until it completes.
        </Notice>
      )}
      {pair.Forced && (
        <Notice title={`${pair.Primary} was promoted without draining ${pair.Previous}.`}>
          Writes that had not been replicated are listed as lost writes in {pair.Previous} after it
          reconnects.
        </Notice>
      )}
      <div class="stats">
        <Stat
          label={`DR role of ${dc}`}
          value={status ? (ROLES[status.Role] ?? status.Role) : '–'}
          detail={status && access}
        />
        <Stat
          label="Primary → standby"
          value={`${pair.Primary} → ${pair.Standby}`}
          detail={`Epoch ${pair.Epoch}`}
        />
        <Stat
          label="Standby lag"
          value={stream ? lagOf(stream) : '–'}
          tone={state[0]}
          detail={state[1]}
        />
        <Stat
          label="Failover"
          value={pair.Automatic ? 'Automatic' : 'Manual'}
          detail={[
            pair.Automatic && `After ${pair.FailoverAfter}`,
            pair.Witness ? `Witness: ${pair.Witness}` : 'No witness',
          ]
            .filter(Boolean)
            .join(' · ')}
        />
      </div>
    </section>
  );
}

export function NoRecovery() {
  return (
    <Card title="Disaster recovery" flush>
      <Empty icon={LifeBuoy} title={`${useDc()} is not part of a DR pair`}>
        Create one with <code>konsulctl dr setup</code>.
      </Empty>
    </Card>
  );
}
