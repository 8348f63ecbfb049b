import { useState } from 'preact/hooks';
import { CodeBlock, Confirm, Segmented, TextField, toast } from '../../components';
import { api, apiPath, useDebounced, useNs, usePaged } from '../../lib';
import { nameText, type MeshName } from '../mesh/name';
import type { Service } from '../services/model';
import { actionText, endsOf, exactPath, jwtText, nameOf, writeNeed, type Intention } from './model';
import { NEW_PERMISSION, Permissions } from './Permissions';
import { ProtocolOffer, useIsTcp } from './Protocol';

export interface DialogProps {
  /** As it was when the dialog opened; undefined for a new one. */
  intention?: Intention;
  /** The initial destination of a new one. */
  service?: string;
  onClose: () => void;
}

const MODES = [
  { value: 'allow', label: 'Allow', tone: 'passing' },
  { value: 'deny', label: 'Deny', tone: 'critical' },
  { value: 'l7', label: 'HTTP permissions', tone: 'info' },
] as const;

/** A service name, with suggestions from the catalog. */
export function ServiceField(props: {
  label: string;
  value: string;
  hint?: string;
  placeholder?: string;
  onChange: (value: string) => void;
}) {
  const q = useDebounced(props.value);
  const path = q && q !== '*' ? apiPath('/v1/browse/services', { q, sort: 'name' }) : null;
  const found = usePaged<Service>(path, { limit: 10, mode: 0 }).data;
  const list = `intention-${props.label}`;
  return (
    <div>
      <TextField required list={list} {...props} />
      <datalist id={list}>
        {found
          ?.filter(({ Kind }) => Kind !== 'connect-proxy')
          .map(({ Name }) => (
            <option key={Name} value={Name} />
          ))}
      </datalist>
    </div>
  );
}

type Names = Record<'source' | 'destination' | 'ns' | 'peer', string>;

function NameFields({ value, onChange }: { value: Names; onChange: (value: Names) => void }) {
  const bind = (key: keyof Names) => ({
    value: value[key],
    onChange: (text: string) => onChange({ ...value, [key]: text }),
  });
  const ns = useNs();
  return (
    <div class="columns">
      <div class="stack">
        <ServiceField label="Source" hint="A service name, or * for all." {...bind('source')} />
        <div class="field-grid">
          <TextField label="Source namespace" placeholder={ns} {...bind('ns')} />
          <TextField label="Source peer" placeholder="This cluster" {...bind('peer')} />
        </div>
      </div>
      <ServiceField
        label="Destination"
        hint={`A service in the namespace ${ns}, or * for all.`}
        {...bind('destination')}
      />
    </div>
  );
}

const toEnds = (names: Names, ns: string): [MeshName, MeshName] => [
  { name: names.source.trim(), ns: names.ns.trim() || ns, peer: names.peer.trim() },
  { name: names.destination.trim(), ns },
];

function Stored({ intention: { Action, Permissions, Description } }: { intention: Intention }) {
  const text = JSON.stringify({ Action, Description, Permissions }, null, 2);
  return (
    <div>
      <strong>Stored version</strong>
      <CodeBlock label="Stored version" text={text} />
    </div>
  );
}

export function EditDialog({ intention, service = '', onClose }: DialogProps) {
  const ns = useNs();
  const [names, setNames] = useState({ source: '', destination: service, ns: '', peer: '' });
  const [mode, setMode] = useState<(typeof MODES)[number]['value']>(
    intention ? (intention.Action ?? 'l7') : 'allow',
  );
  const [permissions, setPermissions] = useState(intention?.Permissions ?? [NEW_PERMISSION]);
  const [Description, setDescription] = useState(intention?.Description ?? '');
  const [seen, setSeen] = useState<{ path: string; current: Intention | null }>();
  const [from, to] = intention ? endsOf(intention) : toEnds(names, ns);
  const tcp = useIsTcp(mode === 'l7' ? to : null);
  const path = exactPath(from, to);
  // Overwriting is confirmed only for the names and the version that the user has seen.
  const conflict = seen?.path === path ? seen : undefined;

  async function save() {
    if (!from.name || !to.name) throw new Error('Enter a source and a destination.');
    const base = conflict ? conflict.current : intention;
    const json = {
      Description,
      ...(mode === 'l7' ? { Permissions: permissions } : { Action: mode }),
    };
    if (await api.put<boolean>(exactPath(from, to, base?.Hash ?? '0'), { json })) {
      return toast.success(`Saved the intention from ${nameText(from)} to ${nameText(to)}.`);
    }
    const current = await api.find<Intention>(path);
    setSeen({ path, current });
    if (!current)
      throw new Error('Not saved: the intention was deleted. Save again to recreate it.');
    throw new Error(
      `Not saved: the intention ${base ? 'was changed' : 'already exists'} (${actionText(current)}). Overwrite it, or cancel to keep it.`,
    );
  }
  return (
    <Confirm
      wide
      title={intention ? `Edit ${nameOf(intention)}` : 'Create intention'}
      confirmLabel={conflict?.current ? 'Overwrite' : 'Save intention'}
      destructive={!!conflict?.current}
      disabled={tcp}
      needs={to.name ? writeNeed(to) : []}
      onConfirm={save}
      onClose={onClose}
    >
      <div class="stack">
        {!intention && <NameFields value={names} onChange={setNames} />}
        {intention?.JWT && <p>{jwtText(intention.JWT)}</p>}
        <TextField label="Description" value={Description} onChange={setDescription} />
        <div>
          <Segmented label="Decision" options={MODES} value={mode} onChange={setMode} />
        </div>
        {tcp && <ProtocolOffer {...to} />}
        {mode === 'l7' && <Permissions value={permissions} onChange={setPermissions} />}
        {conflict?.current && <Stored intention={conflict.current} />}
      </div>
    </Confirm>
  );
}

export function DeleteDialog({ intention, onClose }: DialogProps) {
  const [shown, setShown] = useState(intention!);
  const ends = endsOf(shown);
  async function remove() {
    if (!(await api.delete<boolean>(exactPath(...ends, shown.Hash)))) {
      const current = await api.find<Intention>(exactPath(...ends));
      if (current) {
        setShown(current);
        throw new Error('Not deleted: the intention was changed. Review it, and delete it again.');
      }
    }
    toast.success(`Deleted the intention from ${nameOf(shown)}.`);
  }
  return (
    <Confirm
      title="Delete intention"
      confirmLabel="Delete intention"
      onConfirm={remove}
      onClose={onClose}
    >
      <div class="stack">
        <p>
          This deletes the intention from <strong>{nameOf(shown)}</strong> ({actionText(shown)}).
          The next matching intention, or the default policy, then decides.
        </p>
        {shown !== intention && <Stored intention={shown} />}
      </div>
    </Confirm>
  );
}
