import { Globe } from 'lucide-preact';
import { Async, Card, Empty, Notice, PageHeader } from '../../components';
import { useDc, usePolled, type Resource } from '../../lib';
import { Conflicts } from './Conflicts';
import { Datacenters } from './Datacenters';
import './federation.css';
import { POLL_MS, type Replication } from './model';
import { NoRecovery, Recovery } from './Recovery';
import { Rules, Streams } from './Streams';

function SingleDatacenter() {
  return (
    <Card>
      <Empty icon={Globe} title={`${useDc()} is not federated`}>
        Federation adds service discovery across datacenters, KV replication and disaster recovery.
        To join another datacenter, run <code class="nowrap">konsulctl join -wan ADDRESS</code> with
        one of its servers.
      </Empty>
    </Card>
  );
}

function Details({ status }: { status: Resource<Replication> }) {
  const dc = useDc();
  // The last known lag would look healthy while the datacenter is down, so it is not shown.
  const resource = status.error?.unreachable ? { ...status, data: undefined } : status;
  const content = (
    <Async resource={resource} requires="operator:read">
      {({ DR, Streams: streams, Conflicts: count }) => (
        <>
          {DR && <Recovery pair={DR} streams={streams} />}
          <Streams streams={streams} />
          {/* The members of a DR pair cannot have KV rules. */}
          {DR?.Primary !== dc && DR?.Standby !== dc && <Rules />}
          <Conflicts count={count} />
          {!DR && <NoRecovery />}
        </>
      )}
    </Async>
  );
  return resource.data ? content : <Card flush>{content}</Card>;
}

export default function Federation() {
  const dc = useDc();
  const names = usePolled<string[]>('/v1/catalog/datacenters', 10_000);
  const status = usePolled<Replication>('/v1/operator/replication', POLL_MS);
  const { data } = status;
  // Streams and roles outlive a datacenter that has left the federation.
  const replicates = data && (data.DR || data.Streams.length > 0 || data.Conflicts > 0);
  const single = names.data?.length === 1 && names.data[0] === dc && !replicates;
  return (
    <>
      <PageHeader
        title="Federation"
        description="Datacenters, replication and disaster recovery."
      />
      {data?.SplitBrain.map((message) => (
        <Notice key={message} tone="critical" title="Split brain.">
          {message}
        </Notice>
      ))}
      <Datacenters names={names} aclPrimary={data?.Primary?.Primary} />
      {single ? (
        <SingleDatacenter />
      ) : (
        !names.loading && (
          <>
            <h2 class="federation-heading">Replication in {dc}</h2>
            <Details status={status} />
          </>
        )
      )}
    </>
  );
}
