// Form controls that are described by a list of fields, and their conversion to and from JSON.
import { Plus, X } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { apiDuration, shortDuration } from '../lib/duration';
import { Button } from './Button';
import { Checkbox, Select, TextArea, TextField } from './Form';

/** An object of the API, or its draft, in which numbers, durations and lists are text. */
export type Values = Record<string, unknown>;

export interface FieldSpec {
  /** The member of the object. */
  name: string;
  label: string;
  /** The default is one line of text. A `list` has one item on each line. */
  kind?: 'number' | 'duration' | 'list' | 'multiline' | 'secret' | 'checkbox';
  options?: readonly string[];
  /** Makes the field a list of objects with these fields. `label` names one of them. */
  rows?: { fields: FieldList; initial: Values };
  hint?: ComponentChildren;
  placeholder?: string;
  /** A required checkbox must be checked. */
  required?: boolean;
  readOnly?: boolean;
  /** The field does not apply to the draft, so it is neither shown nor sent. */
  omit?: boolean;
}

export type FieldList = (draft: Values) => FieldSpec[];

const rowsOf = (value: unknown) => (value ?? []) as Values[];

export function toDraft(fields: FieldList, object: Values): Values {
  const draft = { ...object };
  for (const { name, kind, rows } of fields(object)) {
    const value = object[name];
    if (value == null) continue;
    if (rows) draft[name] = rowsOf(value).map((row) => toDraft(rows.fields, row));
    else if (kind === 'list') draft[name] = (value as string[]).join('\n');
    else if (kind === 'duration') draft[name] = shortDuration(String(value));
    else if (kind === 'number') draft[name] = String(value);
  }
  return draft;
}

/** An empty number or duration is left out, which selects the agent's default. */
function parse({ label, kind, rows, required }: FieldSpec, value: unknown): unknown {
  if (rows) return rowsOf(value).map((row) => fromDraft(rows.fields, row));
  if (kind === 'checkbox') {
    if (required && !value) throw new Error(`Confirm "${label}", or fill in the field above it.`);
    return Boolean(value);
  }
  const text = String(value ?? '').trim();
  if (required && !text) throw new Error(`${label} is required.`);
  if (kind === 'list') return text ? text.split(/\s*\n\s*/) : [];
  if (kind === 'duration') return apiDuration(text) || undefined;
  if (kind !== 'number') return text;
  if (!/^\d{0,15}$/.test(text)) throw new Error(`${label} must be a whole number.`);
  return text ? Number(text) : undefined;
}

/** Keeps the members that have no field. Throws if a value is not valid. */
export function fromDraft(fields: FieldList, draft: Values): Values {
  const object = { ...draft };
  for (const field of fields(draft)) {
    object[field.name] = field.omit ? undefined : parse(field, draft[field.name]);
  }
  return object;
}

interface ControlProps {
  field: FieldSpec;
  value: unknown;
  onChange: (value: unknown) => void;
}

function Rows({ field: { label, rows }, value, onChange }: ControlProps) {
  const all = rowsOf(value);
  const noun = label.toLowerCase();
  return (
    <>
      {all.map((row, i) => (
        <fieldset key={i} class="field-row">
          <legend>
            {label} {i + 1}
          </legend>
          <div class="field-grid grow">
            <Fields
              fields={rows!.fields}
              draft={row}
              onChange={(next) => onChange(all.map((old, j) => (i === j ? next : old)))}
            />
          </div>
          <Button
            variant="ghost"
            small
            icon={X}
            label={`Remove ${noun} ${i + 1}`}
            onClick={() => onChange(all.filter((_, j) => i !== j))}
          />
        </fieldset>
      ))}
      <div>
        <Button small icon={Plus} onClick={() => onChange([...all, rows!.initial])}>
          Add {noun}
        </Button>
      </div>
    </>
  );
}

function Control({ field, value, onChange }: ControlProps) {
  const { label, kind, hint, options, placeholder, readOnly, required } = field;
  if (field.rows) return <Rows {...{ field, value, onChange }} />;
  if (kind === 'checkbox') return <Checkbox label={label} checked={!!value} onChange={onChange} />;
  const text = String(value ?? '');
  const common = { label, hint, value: text, onChange, 'aria-required': required };
  // A stored value stays selectable even if this version of the UI does not know it.
  if (options) return <Select {...common} options={[...new Set([...options, text])]} />;
  const typed = { ...common, placeholder, readOnly };
  if (kind === 'list' || kind === 'multiline') return <TextArea mono rows={2} {...typed} />;
  if (kind === 'secret')
    return <TextField type="password" autocomplete="new-password" {...typed} />;
  return <TextField inputMode={kind === 'number' ? 'numeric' : undefined} {...typed} />;
}

interface FieldsProps {
  fields: FieldList;
  draft: Values;
  onChange: (draft: Values) => void;
}

export function Fields({ fields, draft, onChange }: FieldsProps) {
  return (
    <>
      {fields(draft)
        .filter(({ omit }) => !omit)
        .map((field) => (
          <Control
            key={field.name}
            field={field}
            value={draft[field.name]}
            onChange={(value) => onChange({ ...draft, [field.name]: value })}
          />
        ))}
    </>
  );
}
