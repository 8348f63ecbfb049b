// Creates, edits and deletes the named objects of a list, always with check-and-set.
import { Pencil, Plus, Trash2 } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { api, apiPath } from '../lib/api';
import type { Resource } from '../lib/hooks';
import type { Need, Needs } from '../lib/permissions';
import { Button } from './Button';
import { CanAny } from './Can';
import { Fields, fromDraft, toDraft, type FieldList, type Values } from './Fields';
import { Confirm } from './Modal';
import type { Column } from './Table';
import { toast } from './Toast';

interface Named {
  Name: string;
  /** 0 for a built-in object, which can be edited but not deleted. */
  ModifyIndex: number;
}

export interface ObjectKind<T> {
  noun: string;
  /** The route, without the name. */
  path: string;
  /** The fields after the name. `stored` is undefined for a new object. */
  fields: (draft: Values, stored?: T) => ReturnType<FieldList>;
  initial: Values;
  /** Members that the agent computes, or that only the form uses. */
  unsent?: string[];
  /** The permissions for any object of this kind. */
  needs?: Needs;
  /** Creating any object needs one of these, besides `needs`. */
  createdWith?: Need[];
  /** The permissions for one object or draft, if they depend on it. */
  needsFor?: (object: Partial<T>) => Needs;
  /** Shown above the fields of a stored object. */
  editNote?: (stored: T) => ComponentChildren;
  /** States the effects of deleting. */
  deleteNote: (stored: T) => ComponentChildren;
}

const NAME = /^(?!\.\.?$)[a-z0-9_.-]+$/;

const pathOf = <T,>(kind: ObjectKind<T>, name: string, cas: number) =>
  apiPath(`${kind.path}/${encodeURIComponent(name)}`, { cas });

const needsOf = <T,>(kind: ObjectKind<T>, object: Partial<T>) =>
  [kind.needs ?? [], kind.needsFor?.(object) ?? []].flat();

interface FormProps<T> {
  kind: ObjectKind<T>;
  stored?: T;
  /** Built-in objects are not stored, so check-and-set does not protect them. */
  taken: string[];
  onSaved: (name: string) => void;
  onClose: () => void;
}

function ObjectForm<T extends Named>({ kind, stored, taken, onSaved, onClose }: FormProps<T>) {
  const { noun } = kind;
  const fields: FieldList = (values) => [
    { name: 'Name', label: 'Name', required: true, readOnly: !!stored },
    ...kind.fields(values, stored),
  ];
  const [draft, setDraft] = useState(() => toDraft(fields, (stored ?? kind.initial) as Values));
  async function save() {
    const json = fromDraft(fields, draft);
    const name = json.Name as string;
    if (!NAME.test(name)) throw new Error('Name: use lower-case letters, digits and hyphens.');
    for (const member of ['Name', 'CreateIndex', 'ModifyIndex', ...(kind.unsent ?? [])])
      delete json[member];
    const path = pathOf(kind, name, stored?.ModifyIndex ?? 0);
    if ((!stored && taken.includes(name)) || !(await api.put<boolean>(path, { json }))) {
      throw new Error(
        stored
          ? `Not saved: the ${noun} was changed or deleted meanwhile. Cancel, and review it.`
          : `The ${noun} ${name} already exists and was not changed. Choose another name.`,
      );
    }
    toast.success(`${stored ? 'Saved' : 'Created'} the ${noun} ${name}.`);
    onSaved(name);
  }
  return (
    <Confirm
      title={`${stored ? 'Edit' : 'Create'} ${noun}`}
      confirmLabel={stored ? 'Save' : 'Create'}
      destructive={false}
      needs={needsOf(kind, draft as Partial<T>)}
      onConfirm={save}
      onClose={onClose}
    >
      <div class="stack">
        {stored && kind.editNote?.(stored)}
        <Fields fields={fields} draft={draft} onChange={setDraft} />
      </div>
    </Confirm>
  );
}

function DeleteDialog<T extends Named>(props: {
  kind: ObjectKind<T>;
  stored: T;
  onClose: () => void;
}) {
  const { kind, stored, onClose } = props;
  async function remove() {
    if (!(await api.delete<boolean>(pathOf(kind, stored.Name, stored.ModifyIndex))))
      throw new Error(`The ${kind.noun} was changed or deleted meanwhile. Cancel, and review it.`);
    toast.success(`Deleted the ${kind.noun} ${stored.Name}.`);
  }
  return (
    <Confirm
      title={`Delete ${kind.noun}`}
      confirmLabel="Delete"
      onConfirm={remove}
      onClose={onClose}
    >
      This deletes the {kind.noun} <strong>{stored.Name}</strong>. {kind.deleteNote(stored)}
    </Confirm>
  );
}

interface EditorOptions<T> {
  /** Further buttons of a row. */
  buttons?: (row: T) => ComponentChildren;
  onCreated?: (name: string) => void;
}

/** The buttons, the column of row actions and the dialog for a list. Render all of them. */
export function useObjectEditor<T extends Named>(
  kind: ObjectKind<T>,
  list: Resource<T[]>,
  { buttons, onCreated }: EditorOptions<T> = {},
) {
  // A copy of the row, so that polling cannot advance the index that the draft is saved with.
  const [open, setOpen] = useState<{ stored?: T; deleting?: boolean }>();
  function close() {
    setOpen(undefined);
    list.refresh();
  }
  const createButton = (variant?: 'primary') => {
    const button = list.data !== undefined && (
      <Button
        small={!variant}
        variant={variant}
        icon={Plus}
        needs={kind.needs}
        onClick={() => setOpen({})}
      >
        Create {kind.noun}
      </Button>
    );
    return kind.createdWith ? <CanAny of={kind.createdWith}>{button}</CanAny> : button;
  };
  const rowButton = (stored: T, deleting: boolean) => (
    <Button
      small
      variant="ghost"
      icon={deleting ? Trash2 : Pencil}
      label={`${deleting ? 'Delete' : 'Edit'} ${kind.noun} ${stored.Name}`}
      needs={needsOf(kind, stored)}
      onClick={() => setOpen({ stored, deleting })}
    />
  );
  const column: Column<T> = {
    header: 'Actions',
    hideHeader: true,
    align: 'right',
    cell: (row) => (
      <span class="button-group">
        {buttons?.(row)}
        {rowButton(row, false)}
        {row.ModifyIndex !== 0 && rowButton(row, true)}
      </span>
    ),
  };
  const dialog = open?.deleting ? (
    <DeleteDialog kind={kind} stored={open.stored!} onClose={close} />
  ) : (
    open && (
      <ObjectForm
        kind={kind}
        stored={open.stored}
        taken={list.data?.map(({ Name }) => Name) ?? []}
        onSaved={(name) => open.stored || onCreated?.(name)}
        onClose={close}
      />
    )
  );
  return {
    /** For the card's header. An empty list has `createFirst` instead. */
    create: (!!list.data?.length || list.filtered) && createButton(),
    createFirst: createButton('primary'),
    column,
    dialog,
  };
}
