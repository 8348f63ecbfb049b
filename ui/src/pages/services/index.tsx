import { NotFound } from '../../components';
import { useRoute } from '../../lib';
import { InstancePage } from './InstancePage';
import { ServiceList } from './ServiceList';
import { ServicePage } from './ServicePage';

// The names of Consul's tabs are accepted too, so that bookmarks keep working.
export default function Services() {
  const [name, tab, node, id] = useRoute().params;
  if (name === undefined) return <ServiceList />;
  if (name === '' || node === '' || id === '') return <NotFound />;
  if (node === undefined || tab === 'intentions') {
    return <ServicePage key={name} name={name} tab={tab === 'topology' ? 'dependencies' : tab} />;
  }
  if (tab !== 'instances' || id === undefined) return <NotFound />;
  return <InstancePage key={JSON.stringify([name, node, id])} service={name} node={node} id={id} />;
}
