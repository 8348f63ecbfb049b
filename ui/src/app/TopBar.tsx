import { Menu, Search } from 'lucide-preact';
import { Button, Select } from '../components';
import { href, navigate, useAgent, useDc, usePolled, useRoute } from '../lib';
import { ConnectionIndicator, type Connection } from './Connection';
import { Account } from './Login';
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

export function TopBar(props: { connection: Connection; open: (overlay: Overlay) => void }) {
  const { connection, open } = props;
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
      <Button class="jump" icon={Search} onClick={() => open('palette')}>
        <span class="wide-only grow">Go to a service, node or page</span>
        <kbd aria-hidden>{MODIFIER} K</kbd>
      </Button>
      <span class="grow" />
      <ConnectionIndicator connection={connection} />
      <Account />
    </header>
  );
}
