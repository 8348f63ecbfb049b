import { ExternalLink, SearchX } from 'lucide-preact';
import type { ComponentType } from 'preact';
import {
  Async,
  Card,
  Empty,
  FeatureDisabled,
  lazy,
  LinkButton,
  Notice,
  PageHeader,
  StatusBadge,
  Tabs,
  Tag,
  Tags,
} from '../../components';
import {
  apiPath,
  formatCount,
  hasFeature,
  href,
  plural,
  useAgent,
  useDc,
  usePaged,
} from '../../lib';
import { ServiceRejections } from '../mesh/Rejections';
import { Labels, useProfile } from '../portal/profile';
import { InstanceList } from './InstanceList';
import { dashboardUrl, SERVICES, serviceTone, type Service } from './model';
import { Counts } from './parts';

/** The tabs after Instances. */
const TABS: {
  id: string;
  label: string;
  feature?: string;
  View: ComponentType<{ service: string; kind?: string }>;
}[] = [
  { id: 'about', label: 'About', feature: 'portal', View: lazy(() => import('../portal/About')) },
  { id: 'intentions', label: 'Intentions', View: lazy(() => import('./Intentions')) },
  { id: 'upstreams', label: 'Upstreams', View: lazy(() => import('./Upstreams')) },
  { id: 'routing', label: 'Routing', View: lazy(() => import('./Routing')) },
  {
    id: 'dependencies',
    label: 'Dependencies',
    View: lazy(() => import('../dependencies/Dependencies')),
  },
  {
    id: 'timeline',
    label: 'Timeline',
    feature: 'timeline',
    View: lazy(() => import('./Timeline')),
  },
];

function Description({ service }: { service: Service }) {
  const { Name, Instances, Passing, Maintenance, Kind, Sidecars } = service;
  return (
    <div class="row catalog-description">
      <Counts of={service} />
      <span>
        {formatCount(Passing)} of {plural(Instances, 'instance')} passing
        {Maintenance > 0 && `, ${formatCount(Maintenance)} in maintenance`}
      </span>
      {Kind && <Tag>{Kind}</Tag>}
      {Sidecars && <Tag>{plural(Sidecars, 'sidecar')}</Tag>}
      <Tags tags={service.Tags} href={(tag) => href(['services', Name], { tag })} />
    </div>
  );
}

export function ServicePage({ name, tab }: { name: string; tab?: string }) {
  const found = usePaged<Service>(apiPath(SERVICES, { name }), { limit: 1 });
  const service = found.data?.[0];
  // Sidecars have no profile, and older servers lack the route.
  const profile = useProfile(name).data;
  const primaries = service?.Primaries ?? 0;
  const dashboard = dashboardUrl(useAgent().DashboardURLTemplates?.service, name, useDc());
  const shown = TABS.filter(({ feature }) => hasFeature(feature));
  const tabs = [
    {
      id: 'instances',
      label: 'Instances',
      href: href(['services', name]),
      count: service?.Instances,
    },
    ...shown.map(({ id, label }) => ({ id, label, href: href(['services', name, id]) })),
  ].filter(({ id }) => id !== 'about' || profile);
  const current = TABS.find(({ id }) => id === tab);
  const missing = (
    <Empty icon={SearchX} title={profile ? 'No instances' : 'Service not found'}>
      It has no registered instances, or your token cannot read them.
    </Empty>
  );
  return (
    <>
      <PageHeader
        title={service?.Name ?? name}
        crumbs={[{ label: 'Services', href: href(['services']) }]}
        badge={service && <StatusBadge status={serviceTone(service)} />}
        description={
          (service || profile) && (
            <>
              {service && <Description service={service} />}
              {profile && <Labels of={profile} />}
            </>
          )
        }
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
          Unless they are separate shards, their data can diverge. Konsul does not stop either of
          them. <a href={href(['services', name], { tag: 'primary' })}>Show the primaries</a>
        </Notice>
      )}
      <ServiceRejections service={name} />
      <Tabs label="Service" current={current?.id ?? 'instances'} tabs={tabs} />
      {current?.feature && !shown.includes(current) ? (
        <FeatureDisabled name={current.feature} />
      ) : current ? (
        <current.View service={name} kind={service?.Kind} />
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
