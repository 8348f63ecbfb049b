import { lazy, NotFound, PageHeader, Tabs } from '../../components';
import { href, useRoute } from '../../lib';
import { Budgets } from './Budgets';
import { Idle } from './Idle';

const TABS = [
  { id: '', label: 'Usage and cost', Page: lazy(() => import('./Summary')) },
  { id: 'budgets', label: 'Budgets and prices', Page: Budgets },
  { id: 'idle', label: 'Idle', Page: Idle },
];

export default function Usage() {
  const [current = ''] = useRoute().params;
  const Page = TABS.find(({ id }) => id === current)?.Page;
  if (!Page) return <NotFound />;
  const tabs = TABS.map(({ id, label }) => ({
    id,
    label,
    href: href(id ? ['usage', id] : ['usage']),
  }));
  return (
    <>
      <PageHeader
        title="Usage"
        description="Requests, storage and service instances in this datacenter, and what they cost."
      />
      <Tabs label="Usage views" current={current} tabs={tabs} />
      <Page />
    </>
  );
}
