import { useState } from 'preact/hooks';
import { CodeBlock, Confirm, Segmented, TextField, toast } from '../../components';
import { api, ApiError, apiPath, useDebounced, usePaged } from '../../lib';
import type { Service } from '../services/model';
import { actionText, exactPath, nameOf, type Intention } from './model';
import { NEW_PERMISSION, Permissions } from './Permissions';

export interface DialogProps {
  /** As it was when the dialog opened; undefined for a new one. */
  intention?: Intention;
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

/** Null if there is none. */
const readCurrent = (path: string) =>
  api.get<Intention>(path).catch((error: unknown) => {
    if (error instanceof ApiError && error.status === 404) return null;
    throw error;
  });

function Stored({ intention: { Action, Permissions, Description } }: { intention: Intention }) {
  const text = JSON.stringify({ Action, Description, Permissions }, null, 2);
  return (
    <div>
      <strong>Stored version</strong>
      <CodeBlock label="Stored version" text={text} />
    </div>
  );
}

export function EditDialog({ intention, onClose }: DialogProps) {
  const [source, setSource] = useState(intention?.SourceName ?? '');
  const [destination, setDestination] = useState(intention?.DestinationName ?? '');
  const [mode, setMode] = useState<(typeof MODES)[number]['value']>(
    intention ? (intention.Action ?? 'l7') : 'allow',
  );
  const [permissions, setPermissions] = useState(intention?.Permissions ?? [NEW_PERMISSION]);
  const [Description, setDescription] = useState(intention?.Description ?? '');
  const [seen, setSeen] = useState<{ path: string; current: Intention | null }>();
  const [from, to] = intention ? [source, destination] : [source.trim(), destination.trim()];
  const path = exactPath(from, to);
  // Overwriting is confirmed only for the names and the version that the user has seen.
  const conflict = seen?.path === path ? seen : undefined;

  async function save() {
    if (!from || !to) throw new Error('Enter a source and a destination.');
    const base = conflict ? conflict.current : intention;
    const json = {
      Description,
      ...(mode === 'l7' ? { Permissions: permissions } : { Action: mode }),
    };
    if (await api.put<boolean>(exactPath(from, to, base?.Hash ?? '0'), { json })) {
      return toast.success(`Saved the intention from ${from} to ${to}.`);
    }
    const current = await readCurrent(path);
    setSeen({ path, current });
    if (!current)
      throw new Error('Not saved: the intention was deleted. Save again to recreate it.');
    throw new Error(
      `Not saved: the intention ${base ? 'was changed' : 'already exists'} (${actionText(current)}). Overwrite it, or cancel to keep it.`,
    );
  }
  const hint = 'A service name, or * for all.';
  return (
    <Confirm
      wide
      title={intention ? `Edit ${nameOf(intention)}` : 'Create intention'}
      confirmLabel={conflict?.current ? 'Overwrite' : 'Save intention'}
      destructive={!!conflict?.current}
      onConfirm={save}
      onClose={onClose}
    >
      <div class="stack">
        {!intention && (
          <div class="columns">
            <ServiceField label="Source" hint={hint} value={source} onChange={setSource} />
            <ServiceField
              label="Destination"
              hint={hint}
              value={destination}
              onChange={setDestination}
            />
          </div>
        )}
        <TextField label="Description" value={Description} onChange={setDescription} />
        <div>
          <Segmented label="Decision" options={MODES} value={mode} onChange={setMode} />
        </div>
        {mode === 'l7' && <Permissions value={permissions} onChange={setPermissions} />}
        {conflict?.current && <Stored intention={conflict.current} />}
      </div>
    </Confirm>
  );
}

export function DeleteDialog({ intention, onClose }: DialogProps) {
  const [shown, setShown] = useState(intention!);
  const { SourceName, DestinationName, Hash } = shown;
  async function remove() {
    if (!(await api.delete<boolean>(exactPath(SourceName, DestinationName, Hash)))) {
      const current = await readCurrent(exactPath(SourceName, DestinationName));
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
