import { ExternalLink, X } from 'lucide-preact';
import { useId, useState } from 'preact/hooks';
import { Button, TextField } from '../../components';
import { apiPath, useDebounced, usePaged } from '../../lib';
import { idOf, KINDS, nameOf, pageHref, type AclObject, type Link } from './model';

const SHOWN = 8;

interface Props {
  kind: 'policies' | 'roles';
  links: Link[];
  onChange: (links: Link[]) => void;
  title?: string;
  /** The namespace to search; the default is the selected one. */
  ns?: string;
  /** An ID that is not offered. */
  except?: string;
}

/** The linked policies or roles, and a combobox that searches for more on the agent. */
export function Picker({ kind, links, onChange, ns, except, title = KINDS[kind].title }: Props) {
  const { noun } = KINDS[kind];
  const id = useId();
  const [text, setText] = useState('');
  const [open, setOpen] = useState(false);
  const [position, setPosition] = useState(0);
  const q = useDebounced(text.trim());
  const found = usePaged<AclObject>(open ? apiPath(`/v1/browse/${kind}`, { q, ns }) : null, {
    limit: SHOWN + links.length,
    mode: 0,
  });
  const unlinked = (found.data ?? []).filter(
    ({ ID }) => ID !== except && !links.some((link) => link.ID === ID),
  );
  const options = unlinked.slice(0, SHOWN);
  const active = Math.min(position, options.length - 1);
  const settled = q === text.trim() && !found.loading;

  function search(next: string) {
    setText(next);
    setPosition(0);
    setOpen(true);
  }

  function add(object: AclObject) {
    onChange([...links, { ID: idOf(object), Name: nameOf(object) }]);
    search('');
    setOpen(false);
  }

  function onKeyDown(event: KeyboardEvent) {
    if (event.key === 'ArrowDown' || event.key === 'ArrowUp') {
      setPosition(open ? Math.max(0, active + (event.key === 'ArrowDown' ? 1 : -1)) : 0);
      setOpen(true);
    } else if (event.key === 'Enter') {
      // The results of an earlier search could grant the wrong permissions.
      if (settled && options[active]) add(options[active]);
    } else if (event.key === 'Escape') {
      setOpen(false);
    } else {
      return;
    }
    event.preventDefault();
  }

  const more = found.next || unlinked.length > SHOWN;
  const note = !settled
    ? 'Searching…'
    : (found.error?.message ??
      (options.length === 0 ? `No other ${kind} match.` : more && 'Type to narrow the results.'));
  return (
    <div class="acl-group" role="group" aria-label={title}>
      <div class="row spread">
        <h2 class="acl-label">{title}</h2>
        {/* A new tab keeps the draft; with an opener, it inherits the login. */}
        <a
          class="acl-new small"
          href={pageHref(kind, 'create', {}, ns)}
          target="_blank"
          rel="opener"
        >
          New {noun} <ExternalLink size={12} role="img" aria-label="(opens in a new tab)" />
        </a>
      </div>
      {links.length > 0 && (
        <ul class="acl-links">
          {links.map((link) => (
            <li key={link.ID}>
              <a href={pageHref(kind, link.ID, {}, ns)}>{link.Name}</a>
              <Button
                variant="ghost"
                small
                icon={X}
                label={`Remove ${noun} ${link.Name}`}
                onClick={() => onChange(links.filter((other) => other !== link))}
              />
            </li>
          ))}
        </ul>
      )}
      <div class="acl-picker">
        <TextField
          label={`Add ${noun}`}
          hideLabel
          placeholder={`Search for a ${noun} to add`}
          role="combobox"
          aria-autocomplete="list"
          aria-expanded={options.length > 0}
          aria-controls={id}
          aria-activedescendant={active < 0 ? undefined : `${id}-${active}`}
          value={text}
          onChange={search}
          onClick={() => setOpen(true)}
          onBlur={() => setOpen(false)}
          onKeyDown={onKeyDown}
        />
        <div class="acl-popup" hidden={!open} onMouseDown={(event) => event.preventDefault()}>
          <div id={id} role="listbox" aria-label={`Matching ${kind}`} hidden={active < 0}>
            {options.map((option, i) => (
              <div
                key={option.ID}
                id={`${id}-${i}`}
                role="option"
                class="truncate"
                aria-selected={i === active}
                onClick={() => add(option)}
              >
                <strong>{option.Name}</strong> <span class="muted small">{option.Description}</span>
              </div>
            ))}
          </div>
          <div aria-live="polite">{open && note && <p class="muted small">{note}</p>}</div>
        </div>
      </div>
    </div>
  );
}
