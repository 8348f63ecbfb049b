import { SearchX } from 'lucide-preact';
import {
  Async,
  Card,
  Empty,
  KeyValues,
  PageHeader,
  RelativeTime,
  StatusBadge,
  Tags,
} from '../../components';
import { apiPath, href, need, usePaged } from '../../lib';
import { ChecksCard } from './Checks';
import { DeregisterInstance } from './Deregister';
import { Explain } from './Explain';
import { MaintenanceButton, MaintenanceNotices } from './Maintenance';
import {
  addressOf,
  allChecks,
  hostPort,
  INSTANCES,
  roleOf,
  sourceOf,
  staleSince,
  toneOf,
  type Instance,
} from './model';
import { Copyable, MetaCard } from './parts';
import { targetOf } from './writes';

function Details({ instance }: { instance: Instance }) {
  const { Node, Service, Sidecar } = instance;
  const { Weights, Tags: tags } = Service;
  const proxied = Service.Proxy?.DestinationServiceName;
  const tagged = Object.entries(Service.TaggedAddresses ?? {}).map(
    ([name, { Address, Port }]) =>
      [name, <Copyable text={hostPort(Address, Port)} label={`${name} address`} />] as const,
  );
  const ports = Service.Ports?.map((p) => `${p.Name} ${p.Port}${p.Default ? ' (default)' : ''}`);
  const tagHref = (tag: string) => href(['services', Service.Service], { tag });
  return (
    <Card title="Details">
      <KeyValues
        items={[
          ['Service', <a href={href(['services', Service.Service])}>{Service.Service}</a>],
          ['Node', <a href={href(['nodes', Node.Node])}>{Node.Node}</a>],
          ['Address', <Copyable text={addressOf(instance)} label="address" />],
          ...tagged,
          !!ports && ['Ports', ports.join(', ')],
          !!roleOf(instance) && ['Role', roleOf(instance)],
          !!sourceOf(instance) && ['Source', sourceOf(instance)],
          !!staleSince(instance) && ['Stale since', <RelativeTime time={staleSince(instance)} />],
          ['Tags', tags?.length ? <Tags tags={tags} href={tagHref} /> : ''],
          Weights && ['Weights', `${Weights.Passing} passing, ${Weights.Warning} warning`],
          !!Service.Kind && ['Kind', Service.Kind],
          Sidecar && [
            'Sidecar',
            <a href={href(['services', Sidecar.Service, 'instances', Node.Node, Sidecar.ID])}>
              {Sidecar.ID}
            </a>,
          ],
          !!proxied && ['Proxy for', <a href={href(['services', proxied])}>{proxied}</a>],
        ]}
      />
    </Card>
  );
}

export function InstancePage(props: { service: string; node: string; id: string }) {
  const { service, node, id } = props;
  const path = apiPath(INSTANCES, { service, node, id });
  const found = usePaged<Instance>(path, { limit: 1 });
  const instance = found.data?.[0];
  const missing = (
    <>
      <Card flush>
        <Empty icon={SearchX} title="Instance not found">
          It is not registered, or your token cannot read its service and node.
        </Empty>
      </Card>
      <Explain {...props} />
    </>
  );
  return (
    <>
      <PageHeader
        title={id}
        crumbs={[
          { label: 'Services', href: href(['services']) },
          { label: service, href: href(['services', service]) },
        ]}
        badge={instance && <StatusBadge status={toneOf(instance)} />}
        description={`Instance of ${service} on ${node}`}
        actions={
          // The leader manages the servers' own instances.
          instance &&
          instance.Service.ID !== 'consul' && (
            <>
              <MaintenanceButton
                needs={need('service:write', service)}
                target={targetOf(instance)}
                onDone={found.refresh}
              />
              <DeregisterInstance instance={instance} />
            </>
          )
        }
      />
      <Async resource={found} empty={missing} requires="service:read">
        {() => (
          <>
            <MaintenanceNotices checks={instance!.Checks} node={node} />
            <div class="catalog-split">
              <div class="stack">
                <ChecksCard checks={allChecks(instance!)} />
                <Explain {...props} />
              </div>
              <div class="stack">
                <Details instance={instance!} />
                <MetaCard meta={instance!.Service.Meta} />
              </div>
            </div>
          </>
        )}
      </Async>
    </>
  );
}
