import { Menu, Search } from 'lucide-preact';
import { useLayoutEffect } from 'preact/hooks';
import { Button, Select } from '../components';
import {
  DEFAULT_NS,
  href,
  navigate,
  nsParam,
  setQuery,
  useAgent,
  useDc,
  useLive,
  useNs,
  usePolled,
  useRoute,
  useToken,
} from '../lib';
import { homeNs } from '../lib/session';
import { ConnectionIndicator, type Connection } from './Connection';
import { Account, useSelf } from './Login';
import { MODIFIER, type Overlay } from './Shortcuts';

function DatacenterSwitcher() {
  const dc = useDc();
  const agent = useAgent();
  const { section } = useRoute();
  const known = usePolled<string[]>('/v1/catalog/datacenters', 30_000, { local: true }).data ?? [];
  const options = [...new Set([agent.Datacenter, dc, ...known])].sort().map((name) => ({
    value: name,
    label: known.length > 1 && name === agent.Datacenter ? `${name} (local)` : name,
  }));
  // A service or key may not exist in the other datacenter, so only the section is kept.
  const target = section === 'api' ? 'overview' : section;
  return (
    <Select
      label="Datacenter"
      value={dc}
      options={options}
      onChange={(name) => navigate(href([target], undefined, { dc: name }))}
    />
  );
}

function NamespaceSwitcher({ known }: { known: string[] }) {
  const ns = useNs();
  const route = useRoute();
  // A copied URL must select the same namespace for another token.
  useLayoutEffect(() => {
    if (route.section && !route.query.get('ns') && nsParam(ns)) setQuery({ ns });
  }, [route, ns]);
  const names = [...new Set([homeNs.get(), ns, ...known])].filter((name) => name !== DEFAULT_NS);
  if (names.length === 0) return null;
  // An ACL list exists in every namespace, unlike the objects on it.
  const target = [route.section, ...route.params.slice(0, route.section === 'acls' ? 1 : 0)];
  return (
    <Select
      label="Namespace"
      value={ns}
      options={[DEFAULT_NS, ...names.sort()]}
      onChange={(name) => navigate(href(target, undefined, { ns: name }))}
    />
  );
}

export function TopBar(props: { connection: Connection; open: (overlay: Overlay) => void }) {
  const { connection, open } = props;
  const known = useLive<{ Name: string }[]>('/v1/namespaces').data?.map(({ Name }) => Name) ?? [];
  // Without a login, the agent's default token may belong to a namespace.
  const self = useSelf(useToken() !== '' || known.length > 1);
  const home = self.data && (self.data.Namespace ?? DEFAULT_NS);
  useLayoutEffect(() => void (home && homeNs.set(home)), [home, self.data]);
  return (
    <header class="topbar">
      <Button
        class="menu-button"
        variant="ghost"
        icon={Menu}
        label="Menu"
        onClick={() => open('menu')}
      />
      <DatacenterSwitcher />
      <NamespaceSwitcher known={known} />
      <Button class="jump" icon={Search} onClick={() => open('palette')}>
        <span class="wide-only grow">Go to a service, node or page</span>
        <kbd aria-hidden>{MODIFIER} K</kbd>
      </Button>
      <span class="grow" />
      <ConnectionIndicator connection={connection} />
      <Account self={self} />
    </header>
  );
}
