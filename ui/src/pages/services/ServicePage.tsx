import { ExternalLink, SearchX } from 'lucide-preact';
import {
  Async,
  Card,
  Empty,
  lazy,
  LinkButton,
  Notice,
  PageHeader,
  StatusBadge,
  Tabs,
  Tag,
  Tags,
} from '../../components';
import { apiPath, formatCount, href, plural, useAgent, useDc, usePaged } from '../../lib';
import { ServiceRejections } from '../mesh/Rejections';
import { InstanceList } from './InstanceList';
import { dashboardUrl, serviceTone, type Service } from './model';
import { Counts } from './parts';

const Dependencies = lazy(() => import('../dependencies/Dependencies'));
const Timeline = lazy(() => import('./Timeline'));

type Tab = 'instances' | 'dependencies' | 'timeline';

function Description({ service }: { service: Service }) {
  const { Name, Instances, Passing, Maintenance, Kind } = service;
  return (
    <div class="row catalog-description">
      <Counts of={service} />
      <span>
        {formatCount(Passing)} of {plural(Instances, 'instance')} passing
        {Maintenance > 0 && `, ${formatCount(Maintenance)} in maintenance`}
      </span>
      {Kind && <Tag>{Kind}</Tag>}
      <Tags tags={service.Tags} href={(tag) => href(['services', Name], { tag })} />
    </div>
  );
}

export function ServicePage({ name, tab }: { name: string; tab: Tab }) {
  const found = usePaged<Service>(apiPath('/v1/browse/services', { name }), { limit: 1 });
  const service = found.data?.[0];
  const primaries = service?.Primaries ?? 0;
  const dashboard = dashboardUrl(useAgent().DashboardURLTemplates?.service, name, useDc());
  const tabs = [
    {
      id: 'instances',
      label: 'Instances',
      href: href(['services', name]),
      count: service?.Instances,
    },
    { id: 'dependencies', label: 'Dependencies', href: href(['services', name, 'dependencies']) },
    { id: 'timeline', label: 'Timeline', href: href(['services', name, 'timeline']) },
  ];
  const missing = (
    <Empty icon={SearchX} title="Service not found">
      It has no registered instances, or your token cannot read them.
    </Empty>
  );
  return (
    <>
      <PageHeader
        title={service?.Name ?? name}
        crumbs={[{ label: 'Services', href: href(['services']) }]}
        badge={service && <StatusBadge status={serviceTone(service)} />}
        description={service && <Description service={service} />}
        actions={
          dashboard && (
            <LinkButton external href={dashboard} icon={ExternalLink}>
              Open dashboard
            </LinkButton>
          )
        }
      />
      {primaries > 1 && (
        <Notice tone="warning" title={`${formatCount(primaries)} instances are primary.`}>
          Unless they are shards, their data can diverge. Konsul does not stop either of them.{' '}
          <a href={href(['services', name], { tag: 'primary' })}>Show the primaries</a>
        </Notice>
      )}
      <ServiceRejections service={name} />
      <Tabs label="Service" current={tab} tabs={tabs} />
      {tab === 'dependencies' ? (
        <Dependencies service={name} />
      ) : tab === 'timeline' ? (
        <Timeline service={name} />
      ) : found.data?.length === 0 ? (
        <Card flush>
          <Async resource={found} empty={missing}>
            {() => null}
          </Async>
        </Card>
      ) : (
        <InstanceList service={name} />
      )}
    </>
  );
}
