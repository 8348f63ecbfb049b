import { Boxes, Layers, Server, type LucideIcon } from 'lucide-preact';
import { PageHeader, Stat } from '../../components';
import { hasFeature, href, plural, useAgent, useDc, useLive, useToken } from '../../lib';
import { FiringAlerts } from '../alerts/Firing';
import { ReadOnlyNotice } from '../federation/ReadOnlyNotice';
import { Counts } from '../services/parts';
import { LeaderStat, Servers, ToleranceStat, useAutopilot, usePeers } from './Cluster';
import { failing, FailingNodes, FailingServices, type Totals } from './Failing';
import { useLeader } from './leader';
import './overview.css';

type Summary = Record<'Services' | 'Instances' | 'Nodes', Totals>;

function headline(summary: Summary | undefined, dc: string): string {
  const services = summary ? failing(summary.Services) : 0;
  const nodes = summary ? failing(summary.Nodes) : 0;
  if (services + nodes === 0) return `Health of services, nodes and servers in ${dc}.`;
  const parts = [services && plural(services, 'service'), nodes && plural(nodes, 'node')];
  const verb = services + nodes === 1 ? 'needs' : 'need';
  return `${parts.filter(Boolean).join(' and ')} ${verb} attention in ${dc}.`;
}

export default function Overview() {
  const summary = useLive<Summary>('/v1/browse/summary?fold-sidecars');
  const cluster = { leader: useLeader(), peers: usePeers(), autopilot: useAutopilot() };
  const acls = useAgent().ACLsEnabled;
  const anonymous = useToken() === '' && acls;
  const count = (label: keyof Summary, icon: LucideIcon, section?: string) => {
    const totals = summary.data?.[label];
    if (anonymous && totals?.Total === 0) {
      return <Stat label={label} icon={icon} value="–" detail="Hidden until you log in" />;
    }
    return (
      <Stat
        label={label}
        icon={icon}
        value={totals?.Total ?? '–'}
        detail={totals ? <Counts of={totals} /> : summary.error && 'Unavailable'}
        href={section && href([section])}
      />
    );
  };
  return (
    <>
      <PageHeader title="Overview" description={headline(summary.data, useDc())} />
      <ReadOnlyNotice />
      {hasFeature('alerts') && <FiringAlerts />}
      <FailingServices totals={summary.data?.Services} />
      <FailingNodes totals={summary.data?.Nodes} />
      <div class="stats">
        {count('Services', Boxes, 'services')}
        {count('Instances', Layers)}
        {count('Nodes', Server, 'nodes')}
        <LeaderStat {...cluster} />
        <ToleranceStat {...cluster} />
      </div>
      <Servers {...cluster} />
    </>
  );
}
