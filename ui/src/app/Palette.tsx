import { Boxes, Server, TextSearch, type LucideIcon } from 'lucide-preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { Modal, StatusIcon } from '../components';
import { apiPath, hasFeature, href, navigate, useDebounced, usePaged } from '../lib';
import { useSections } from './sections';

interface Entry {
  label: string;
  kind: string;
  icon: LucideIcon;
  url: string;
  status?: string;
}

function useMatches<T>(path: string, q: string): T[] {
  const settled = useDebounced(q, 120);
  const options = { limit: 6, mode: 0, keepPrevious: false };
  const { data } = usePaged<T>(settled ? apiPath(path, { q: settled }) : null, options);
  return (settled === q && data) || [];
}

function useEntries(q: string): Entry[] {
  const services = useMatches<{ Name: string; Status: string }>(
    '/v1/browse/services?fold-sidecars',
    q,
  );
  const portalQuery = hasFeature('portal') ? q : '';
  const labelled = useMatches<{ Name: string }>('/v1/portal/services', portalQuery).filter(
    ({ Name }) => !services.some((each) => each.Name === Name),
  );
  const nodes = useMatches<{ Node: string; Status: string }>('/v1/browse/nodes', q);
  const pages = useSections().filter((s) =>
    `${s.label} ${s.id}`.toLowerCase().includes(q.toLowerCase()),
  );
  const search = { label: `Search keys for “${q}”`, kind: 'Key/Value', icon: TextSearch };
  return [
    ...pages.map(({ id, label, icon }) => ({ label, kind: 'Page', icon, url: href([id]) })),
    ...services.map(({ Name: label, Status: status }) => {
      return { label, status, kind: 'Service', icon: Boxes, url: href(['services', label]) };
    }),
    ...nodes.map(({ Node: label, Status: status }) => {
      return { label, status, kind: 'Node', icon: Server, url: href(['nodes', label]) };
    }),
    ...labelled.map(({ Name: label }) => {
      return { label, kind: 'Service', icon: Boxes, url: href(['services', label]) };
    }),
    ...(q ? [{ ...search, url: href(['search'], { q }) }] : []),
  ];
}

export function Palette({ onClose }: { onClose: () => void }) {
  const [text, setText] = useState('');
  // The selection is a URL, so that results that arrive later do not move it.
  const [selected, setSelected] = useState('');
  const entries = useEntries(text.trim());
  const active = Math.max(
    0,
    entries.findIndex(({ url }) => url === selected),
  );
  useLayoutEffect(() => {
    document.getElementById(`palette-${active}`)?.scrollIntoView({ block: 'nearest' });
  }, [active]);

  function onKeyDown(event: KeyboardEvent) {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step) setSelected(entries.at((active + step) % entries.length)!.url);
    else if (event.key === 'Enter' && !event.isComposing) navigate(entries[active]!.url);
    else return;
    event.preventDefault();
  }
  return (
    <Modal title="Go to" class="palette" onClose={onClose}>
      <input
        class="input"
        role="combobox"
        aria-label="Service, node or page"
        aria-expanded
        aria-controls="palette-list"
        aria-activedescendant={`palette-${active}`}
        placeholder="Service, node or page"
        autocomplete="off"
        spellcheck={false}
        value={text}
        onInput={(event) => {
          setText(event.currentTarget.value);
          setSelected('');
        }}
        onKeyDown={onKeyDown}
      />
      <ul id="palette-list" role="listbox" aria-label="Results">
        {entries.map(({ label, kind, icon: Icon, url, status }, i) => (
          <li
            key={url}
            id={`palette-${i}`}
            role="option"
            aria-selected={i === active}
            onClick={() => navigate(url)}
          >
            <Icon size={16} aria-hidden />
            <span class="grow truncate">{label}</span>
            {status && <StatusIcon status={status} size={14} />}
            <span class="muted small">{kind}</span>
          </li>
        ))}
      </ul>
    </Modal>
  );
}
