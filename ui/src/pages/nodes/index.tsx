import { NotFound } from '../../components';
import { useRoute } from '../../lib';
import { NodeList } from './NodeList';
import { NodePage } from './NodePage';

export default function Nodes() {
  const [name] = useRoute().params;
  if (name === undefined) return <NodeList />;
  return name ? <NodePage key={name} name={name} /> : <NotFound />;
}
