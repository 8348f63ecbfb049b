import {
  ChevronDown,
  ChevronRight,
  FileText,
  Folder,
  FolderOpen,
  Lock,
  Trash2,
} from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { Async, Button, Pager } from '../../components';
import { apiPath, formatBytes, href, kvHref, need, usePaged } from '../../lib';
import { DeleteFolderDialog, DeleteKeyDialog, type Doomed } from './DeleteDialogs';
import { isAmbiguous, showName } from './keys';
import { KeyLink } from './parts';

interface Item extends Doomed {
  Folder: boolean;
}

interface LevelProps {
  prefix: string;
  depth: number;
  onDelete: (item: Item) => void;
}

function Row({ item, prefix, depth, onDelete }: LevelProps & { item: Item }) {
  const [open, setOpen] = useState(false);
  const name = showName(item.Key.slice(prefix.length));
  const full = showName(item.Key);
  const usable = !isAmbiguous(item.Key);
  const Icon = item.Folder ? (open ? FolderOpen : Folder) : FileText;
  return (
    <li>
      <div class="kv-row" style={{ '--depth': depth }}>
        {item.Folder && usable ? (
          <Button
            variant="ghost"
            small
            icon={open ? ChevronDown : ChevronRight}
            label={`Expand ${full}`}
            aria-expanded={open}
            tabIndex={-1}
            onClick={() => setOpen(!open)}
          />
        ) : (
          <span />
        )}
        <Icon size={16} aria-hidden class={item.Folder ? 'kv-folder' : 'muted'} />
        <span class="row">
          <KeyLink name={item.Key} href={item.Folder ? kvHref(item.Key) : undefined}>
            {name || <i class="muted">(this folder's own key)</i>}
          </KeyLink>
          {item.Session && (
            <a
              class="badge tone-info"
              href={href(['sessions', item.Session])}
              aria-label={`Locked: session that holds ${full}`}
            >
              <Lock size={12} aria-hidden />
              Locked
            </a>
          )}
        </span>
        <span class="muted small nowrap">{!item.Folder && formatBytes(item.Size)}</span>
        {usable && (
          <Button
            variant="ghost"
            small
            icon={Trash2}
            label={`Delete ${full}`}
            needs={need(item.Folder ? 'key:write-prefix' : 'key:write', item.Key)}
            onClick={() => onDelete(item)}
          />
        )}
      </div>
      {open && (
        <Level
          prefix={item.Key}
          depth={depth + 1}
          onDelete={onDelete}
          empty={
            <p class="kv-note muted small" style={{ '--depth': depth + 1 }}>
              Empty folder
            </p>
          }
        />
      )}
    </li>
  );
}

/** One page of one folder. */
function Level({ empty, ...level }: LevelProps & { empty: ComponentChildren }) {
  const { prefix, depth } = level;
  const paged = usePaged<Item>(apiPath('/v1/browse/kv', { prefix }), { limit: depth ? 25 : 100 });
  // The empty key that only marks a folder is not content.
  const data = paged.data?.filter((item) => item.Key !== prefix || item.Size > 0 || item.Session);
  const label = prefix ? `Keys in ${showName(prefix)}` : 'Keys';
  return (
    <>
      <Async
        resource={{ ...paged, data }}
        empty={empty}
        noun={depth === 0 && 'keys'}
        requires="key:read"
        skeletonRows={depth ? 1 : 6}
      >
        {(items) => (
          <ul aria-label={label}>
            {items.map((item, i) => (
              <Row key={isAmbiguous(item.Key) ? `\ufffd${i}` : item.Key} item={item} {...level} />
            ))}
          </ul>
        )}
      </Async>
      <Pager paged={paged} label={depth ? `Pages of ${showName(prefix)}` : undefined} />
    </>
  );
}

const NAME_LINK = '.kv-row .kv-name > a';

/** Arrow keys move between rows, and expand and collapse folders. */
function onKeyDown(event: KeyboardEvent) {
  const row = (event.target as Element).closest('.kv-row');
  if (!row || event.altKey || event.ctrlKey || event.metaKey) return;
  const links = [...(event.currentTarget as Element).querySelectorAll<HTMLElement>(NAME_LINK)];
  const at = links.findIndex((link) => row.contains(link));
  const toggle = row.querySelector<HTMLElement>('[aria-expanded]');
  const open = toggle?.getAttribute('aria-expanded') === 'true';
  const parent = row.parentElement!.parentElement!.closest('li');
  const actions: Record<string, () => void> = {
    ArrowDown: () => links[at + 1]?.focus(),
    ArrowUp: () => links[at - 1]?.focus(),
    Home: () => links[0]?.focus(),
    End: () => links.at(-1)?.focus(),
    ArrowRight: () => (open ? links[at + 1]?.focus() : toggle?.click()),
    ArrowLeft: () =>
      open ? toggle.click() : parent?.querySelector<HTMLElement>(NAME_LINK)?.focus(),
  };
  if (!actions[event.key]) return;
  event.preventDefault();
  actions[event.key]!();
}

/** The contents of a folder. Subfolders are loaded when they are expanded. */
export function Tree({ prefix, empty }: { prefix: string; empty: ComponentChildren }) {
  const [doomed, setDoomed] = useState<Item>();
  const close = () => setDoomed(undefined);
  return (
    <>
      <div class="kv-tree" onKeyDown={onKeyDown}>
        <Level prefix={prefix} depth={0} onDelete={setDoomed} empty={empty} />
      </div>
      {doomed?.Folder === true && <DeleteFolderDialog prefix={doomed.Key} onClose={close} />}
      {doomed?.Folder === false && <DeleteKeyDialog entry={doomed} onClose={close} />}
    </>
  );
}
