import { useState } from 'preact/hooks';
import { Checkbox, Confirm, Notice, TextArea, TextField, toast } from '../../components';
import { api, apiPath, download } from '../../lib';
import { NAME, pathOf, type Row } from './model';

export interface DialogProps {
  /** Its Name is empty for a new segment. */
  row: Row;
  rows: Row[];
  onClose: () => void;
}

const NAME_HINT = 'Up to 64 lower-case letters, digits, hyphens and underscores.';

export function EditDialog({ row, rows, onClose }: DialogProps) {
  const [Name, setName] = useState(row.Name);
  const [Description, setDescription] = useState(row.Description);
  const [cidrs, setCidrs] = useState(row.CIDRs?.join('\n') ?? '');
  const [Discover, setDiscover] = useState(row.Discover ?? []);
  const choice = (name: string) => ({
    checked: Discover.includes(name),
    onChange: (on: boolean) =>
      setDiscover(on ? [...Discover, name] : Discover.filter((other) => other !== name)),
  });
  async function save() {
    if (!NAME.test(Name)) throw new Error(`Name: ${NAME_HINT}`);
    if (!row.Name && rows.some((other) => other.defined && other.Name === Name)) {
      throw new Error(`The segment ${Name} already exists.`);
    }
    await api.put(pathOf(Name), {
      json: { Name, Description, CIDRs: cidrs.split(/[\s,]+/).filter(Boolean), Discover },
    });
    toast.success(`Saved the segment ${Name}.`);
  }
  return (
    <Confirm
      title={row.Name ? `Edit ${row.Name}` : 'Create segment'}
      confirmLabel="Save segment"
      destructive={false}
      onConfirm={save}
      onClose={onClose}
    >
      <div class="stack">
        {!rows.some(({ defined }) => defined) && (
          <Notice tone="warning">
            With the first segment, discovery is restricted: each segment, including default, finds
            only itself and those that it lists.
          </Notice>
        )}
        {!row.Name && (
          <TextField label="Name" required hint={NAME_HINT} value={Name} onChange={setName} />
        )}
        <TextField label="Description" value={Description} onChange={setDescription} />
        <TextArea
          label="Address ranges"
          mono
          rows={3}
          placeholder="10.1.0.0/16"
          hint="One CIDR per line. Nodes and clients with these addresses belong to the segment."
          value={cidrs}
          onChange={setCidrs}
        />
        <fieldset class="segment-choices">
          <legend>May discover, besides itself</legend>
          <Checkbox label="All segments" {...choice('*')} />
          {!Discover.includes('*') &&
            rows
              .filter((other) => other.Name !== Name)
              .map((other) => (
                <Checkbox key={other.Name} label={other.Name} {...choice(other.Name)} />
              ))}
        </fieldset>
      </div>
    </Confirm>
  );
}

export function DeleteDialog({ row, rows, onClose }: DialogProps) {
  const last = rows.filter(({ defined }) => defined).length === 1;
  async function remove() {
    await api.delete(pathOf(row.Name));
    toast.success(`Deleted the segment ${row.Name}.`);
  }
  return (
    <Confirm
      title="Delete segment"
      confirmLabel="Delete segment"
      onConfirm={remove}
      onClose={onClose}
    >
      This deletes the address ranges and the policy of <strong>{row.Name}</strong>.{' '}
      {last
        ? 'It is the last segment, so discovery is no longer restricted.'
        : 'Nodes in its ranges move to the segment in their metadata, or to default.'}
    </Confirm>
  );
}

export function RulesDialog({ row, onClose }: DialogProps) {
  const [text, setText] = useState('');
  const node = text.trim();
  async function save() {
    const rules = await api.get<string>(
      apiPath('/v1/segments/nftables', node ? { node } : { segment: row.Name }),
      { as: 'text' },
    );
    download(`konsul-${(node || row.Name).replace(/[^\w-]+/g, '-')}.nft`, rules, 'text/plain');
  }
  return (
    <Confirm
      title="Download nftables rules"
      confirmLabel="Download"
      destructive={false}
      onConfirm={save}
      onClose={onClose}
    >
      <div class="stack">
        <p>
          The rules let only the segments that may discover <strong>{row.Name}</strong> connect to
          its registered service ports. Review them, and load them with <code>nft -f</code>.
        </p>
        <TextField
          label="Node"
          hint="Optional: the rules for one node instead of the segment."
          value={text}
          onChange={setText}
        />
      </div>
    </Confirm>
  );
}
