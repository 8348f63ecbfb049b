import { ChevronRight, Keyboard, Monitor, Moon, Sun } from 'lucide-preact';
import { useId } from 'preact/hooks';
import { Button, Segmented } from '../components';
import { href, useAgent, useRoute } from '../lib';
import { useStore } from '../lib/store';
import { setTheme, themeChoice } from '../lib/theme';
import mark from './mark.svg';
import { GROUPS, useSections } from './sections';
import type { Overlay } from './Shortcuts';

const THEMES = [
  { value: 'light', label: 'Light theme', icon: Sun },
  { value: 'dark', label: 'Dark theme', icon: Moon },
  { value: 'system', label: 'System theme', icon: Monitor },
] as const;

interface Props {
  open: (overlay: Overlay) => void;
}

export function Brand() {
  return (
    <span class="brand">
      <img src={mark} alt="" width={26} height={26} />
      Konsul
    </span>
  );
}

export function Navigation({ open }: Props) {
  // Key search is a view of Key/Value.
  const route = useRoute();
  const section = route.section === 'search' ? 'kv' : route.section;
  const usable = useSections();
  const accordion = useId();
  const agent = useAgent();
  const theme = useStore(themeChoice);
  return (
    <>
      <nav class="nav" aria-label="Main">
        {Object.entries(GROUPS).map(([group, sections]) => {
          const links = sections
            .filter((each) => usable.includes(each) && each.id !== 'search')
            .map(({ id, label, icon: Icon }) => (
              <a key={id} href={href([id])} aria-current={id === section ? 'page' : undefined}>
                <Icon size={16} aria-hidden />
                {label}
              </a>
            ));
          if (!group || links.length === 0) return links;
          const current = sections.some(({ id }) => id === section);
          // The key reopens the current group after a navigation.
          return (
            <details key={`${group}/${section}`} name={accordion} open={current}>
              <summary>
                <ChevronRight size={16} aria-hidden />
                {group}
              </summary>
              {links}
            </details>
          );
        })}
      </nav>
      <div class="nav-footer">
        <div class="row spread">
          <Segmented label="Theme" options={THEMES} value={theme} onChange={setTheme} iconsOnly />
          <Button
            variant="ghost"
            icon={Keyboard}
            label="Keyboard shortcuts"
            onClick={() => open('help')}
          />
        </div>
        <div class="muted small truncate" title={`${agent.Node}, version ${agent.Version}`}>
          {agent.Node} · {agent.Version}
        </div>
      </div>
    </>
  );
}

export function Sidebar({ open }: Props) {
  return (
    <aside class="sidebar" aria-label="Sidebar">
      <a class="sidebar-home" href={href(['overview'])}>
        <Brand />
      </a>
      <Navigation open={open} />
    </aside>
  );
}
