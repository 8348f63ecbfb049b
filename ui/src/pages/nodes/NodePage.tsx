import { SearchX } from 'lucide-preact';
import { Async, Card, Empty, KeyValues, Notice, PageHeader, StatusBadge } from '../../components';
import {
  api,
  apiPath,
  formatCount,
  href,
  need,
  plural,
  useAgent,
  useDc,
  useLive,
  usePaged,
  type Page,
} from '../../lib';
import { ChecksCard } from '../services/Checks';
import { DeregisterButton } from '../services/Deregister';
import { InstanceList } from '../services/InstanceList';
import { MaintenanceButton, MaintenanceNotices } from '../services/Maintenance';
import { AGENT_CHECK, sameName, toneOf, type Node } from '../services/model';
import { Copyable, MetaCard } from '../services/parts';
import { RoundTrip } from './RoundTrip';
import { Sessions } from './Sessions';

function Consequences({ node }: { node: Node }) {
  const path = apiPath('/v1/browse/sessions', { node: node.Node, limit: 100 });
  const { data } = useLive<Page<unknown>>(path);
  const sessions = data
    ? `${data.Next && 'at least '}${plural(data.Items.length, 'session')}`
    : 'all sessions';
  const alive = node.Checks.some((c) => c.CheckID === AGENT_CHECK && c.Status === 'passing');
  return (
    <>
      <p>
        This removes <strong>{node.Node}</strong> from the catalog, together with:
      </p>
      <ul class="catalog-reasons">
        <li>{plural(node.Services, 'service instance')} and all service checks</li>
        <li>{plural(node.Checks.length, 'node check')}</li>
        <li>
          {sessions}
          {data?.Items.length !== 0 && '; locked keys are released or deleted'}
        </li>
      </ul>
      {useAgent().ACLsEnabled && (
        <p class="muted">Instances and sessions that your token cannot read are removed too.</p>
      )}
      {node.Agent && (
        <Notice tone="warning">
          {alive ? 'The agent is running and will' : 'If the agent is still a member, it will'}{' '}
          register the node again. To remove it permanently, run{' '}
          {alive ? (
            <>
              <code>konsulctl leave</code> on the node.
            </>
          ) : (
            <>
              <code>konsulctl force-leave</code> with the node's name.
            </>
          )}
        </Notice>
      )}
    </>
  );
}

function Details({ node }: { node: Node }) {
  const agent = useAgent();
  const sameDc = useDc() === agent.Datacenter;
  const self = sameDc && sameName(node.Node, agent.Node);
  const rtt = <RoundTrip from={agent.Node} to={node.Node} />;
  return (
    <Card title="Details">
      <KeyValues
        items={[
          ['Address', <Copyable text={node.Address} label="address" />],
          ['ID', <Copyable text={node.ID} label="node ID" />],
          ['Agent', self ? 'Serves this UI' : node.Agent ? 'Yes' : 'None (external node)'],
          ['Instances', formatCount(node.Services)],
          node.Agent && sameDc && !self && ['Round trip', rtt],
        ]}
      />
    </Card>
  );
}

const metaHref = (key: string, value: string) =>
  href(['nodes'], { 'node-meta': `${key}:${value}` });

export function NodePage({ name }: { name: string }) {
  const found = usePaged<Node>(apiPath('/v1/browse/nodes', { name }), { limit: 1 });
  const node = found.data?.[0];
  const missing = (
    <Card flush>
      <Empty icon={SearchX} title="Node not found">
        It is not registered, or your token cannot read it.
      </Empty>
    </Card>
  );
  const actions = node && (
    <>
      <MaintenanceButton
        needs={need('node:write', node.Node)}
        target={{ node: node.Node, address: node.Address, checks: node.Checks }}
        onDone={found.refresh}
      />
      <DeregisterButton
        needs={need('node:write', node.Node)}
        noun="node"
        name={node.Node}
        deregister={() => api.put('/v1/catalog/deregister', { json: { Node: node.Node } })}
        parent={href(['nodes'])}
        requireText={node.Services > 0 ? node.Node : undefined}
      >
        <Consequences node={node} />
      </DeregisterButton>
    </>
  );
  return (
    <>
      <PageHeader
        title={node?.Node ?? name}
        crumbs={[{ label: 'Nodes', href: href(['nodes']) }]}
        badge={node && <StatusBadge status={toneOf(node)} />}
        actions={actions}
      />
      <Async resource={found} empty={missing} requires="node:read">
        {() => (
          <>
            <MaintenanceNotices checks={node!.Checks} />
            <div class="catalog-split">
              <div class="stack">
                <ChecksCard checks={node!.Checks} />
                <Sessions node={name} />
              </div>
              <div class="stack">
                <Details node={node!} />
                <MetaCard meta={node!.Meta} href={metaHref} />
              </div>
            </div>
            <h2>Service instances</h2>
            <InstanceList node={name} />
          </>
        )}
      </Async>
    </>
  );
}
