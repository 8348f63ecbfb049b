import { NotFound } from '../../components';
import { useRoute } from '../../lib';
import '../acls/acls.css';
import { NAME } from './model';
import { NamespaceList } from './NamespaceList';
import { NamespacePage } from './NamespacePage';
import './namespaces.css';
import { Onboard } from './Onboard';

export default function Namespaces() {
  const [name, ...rest] = useRoute().params;
  if (name === undefined) return <NamespaceList />;
  // No namespace's name contains an underscore.
  if (name === '_onboard') return <Onboard />;
  if (name === '_create') return <NamespacePage key="" name="" />;
  return NAME.test(name) && rest.length === 0 ? (
    <NamespacePage key={name} name={name} />
  ) : (
    <NotFound />
  );
}
