import { Search, type LucideIcon } from 'lucide-preact';
import type { ComponentChildren, JSX } from 'preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { cx } from '../lib/format';
import { StatusIcon, type Tone } from './Status';

interface FieldProps {
  label: string;
  hideLabel?: boolean;
  hint?: ComponentChildren;
  error?: string;
}

interface ControlProps {
  id: string;
  'aria-describedby'?: string;
  'aria-invalid'?: boolean;
}

/** Connects a label, hint and error to any control. */
export function Field(
  props: FieldProps & { children: (control: ControlProps) => ComponentChildren },
) {
  const { label, hideLabel, hint, error, children } = props;
  const id = useId();
  const note = error || hint ? `${id}-note` : undefined;
  return (
    <div class="field">
      <label for={id} class={hideLabel ? 'sr-only' : undefined}>
        {label}
      </label>
      {children({ id, 'aria-describedby': note, 'aria-invalid': error ? true : undefined })}
      {note && (
        <div id={note} class={error ? 'field-error' : 'muted small'} aria-live="polite">
          {error || hint}
        </div>
      )}
    </div>
  );
}

type Props<Tag extends 'input' | 'textarea' | 'select', Extra> = FieldProps &
  Extra & { value: string; onChange: (value: string) => void } & Omit<
    JSX.IntrinsicElements[Tag],
    'value' | 'onChange' | 'label' | 'ref'
  >;

export function TextField(props: Props<'input', { mono?: boolean; list?: string }>) {
  const { label, hideLabel, hint, error, mono, onChange, ...rest } = props;
  return (
    <Field {...{ label, hideLabel, hint, error }}>
      {(control) => (
        <input
          class={cx('input', mono && 'mono')}
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
          {...control}
          {...(rest as JSX.IntrinsicElements['input'])}
          onInput={(event) => onChange(event.currentTarget.value)}
        />
      )}
    </Field>
  );
}

/** A quantity that is not negative. 0 is shown as the placeholder. */
export function NumberField(
  props: FieldProps & {
    value: number;
    onChange: (value: number) => void;
    step?: 'any';
    placeholder?: string;
    disabled?: boolean;
  },
) {
  // The text is kept while it means the value, so that "0.0" can be typed on the way to "0.05".
  const [text, setText] = useState('');
  const shown = Number(text) === props.value ? text : String(props.value || '');
  const change = (next: string) => {
    setText(next);
    props.onChange(Number(next));
  };
  return (
    <TextField
      type="number"
      min={0}
      max={Number.MAX_SAFE_INTEGER}
      {...props}
      value={shown}
      onChange={change}
    />
  );
}

export function TextArea(props: Props<'textarea', { mono?: boolean }>) {
  const { label, hideLabel, hint, error, mono, onChange, ...rest } = props;
  return (
    <Field {...{ label, hideLabel, hint, error }}>
      {(control) => (
        <textarea
          class={cx('input', mono && 'mono')}
          rows={4}
          spellcheck={false}
          {...control}
          {...rest}
          onInput={(event) => onChange(event.currentTarget.value)}
        />
      )}
    </Field>
  );
}

export interface Option<T extends string = string> {
  value: T;
  label: string;
}

export function Select(props: Props<'select', { options: readonly (Option | string)[] }>) {
  const { label, hideLabel, hint, error, options, onChange, ...rest } = props;
  return (
    <Field {...{ label, hideLabel, hint, error }}>
      {(control) => (
        <select
          class="input"
          {...control}
          {...(rest as JSX.IntrinsicElements['select'])}
          onChange={({ currentTarget }) => {
            const chosen = currentTarget.value;
            currentTarget.value = props.value; // The owner may refuse the change.
            onChange(chosen);
          }}
        >
          {options
            .map((o) => (typeof o === 'string' ? { value: o, label: o } : o))
            .map((o) => (
              <option key={o.value} value={o.value}>
                {o.label}
              </option>
            ))}
        </select>
      )}
    </Field>
  );
}

interface CheckboxProps {
  label: ComponentChildren;
  checked: boolean;
  onChange: (checked: boolean) => void;
  disabled?: boolean;
}

export function Checkbox({ label, onChange, ...rest }: CheckboxProps) {
  return (
    <label class="checkbox">
      <input type="checkbox" {...rest} onChange={(e) => onChange(e.currentTarget.checked)} />
      <span>{label}</span>
    </label>
  );
}

/** A form that is handled by script; the CSP forbids native submission. */
export function Form(props: { onSubmit: () => void; class?: string; children: ComponentChildren }) {
  const submit = (event: Event) => {
    event.preventDefault();
    props.onSubmit();
  };
  return (
    <form class={props.class ?? 'stack'} onSubmit={submit}>
      {props.children}
    </form>
  );
}

interface SearchProps {
  label: string;
  value: string;
  onChange: (value: string) => void;
  placeholder?: string;
}

/** Reports changes after a pause in typing, or on Enter. The `/` key focuses it. */
export function SearchInput({ label, value, onChange, placeholder = label }: SearchProps) {
  const [text, setText] = useState(value);
  const timer = useRef<ReturnType<typeof setTimeout>>(undefined);
  const latest = useRef(onChange);
  latest.current = onChange;
  useLayoutEffect(() => {
    setText(value);
    return () => clearTimeout(timer.current);
  }, [value]);

  function report(next: string, delay: number) {
    setText(next);
    clearTimeout(timer.current);
    timer.current = setTimeout(() => latest.current(next), delay);
  }
  return (
    <div class="search">
      <Search size={15} aria-hidden />
      <input
        class="input"
        type="search"
        aria-label={label}
        placeholder={placeholder}
        spellcheck={false}
        value={text}
        onInput={(event) => report(event.currentTarget.value, 200)}
        onKeyDown={(event) => event.key === 'Enter' && report(text, 0)}
      />
    </div>
  );
}

interface SegmentedProps<T extends string> {
  label: string;
  value: string;
  onChange: (value: T) => void;
  options: readonly (Option<T> & { icon?: LucideIcon; tone?: Tone })[];
  iconsOnly?: boolean;
}

/** A choice among a few options, such as a time range. */
export function Segmented<T extends string>(props: SegmentedProps<T>) {
  return (
    <div class="segmented" role="group" aria-label={props.label}>
      {props.options.map(({ value, label, icon: Icon, tone }) => (
        <button
          key={value}
          type="button"
          aria-pressed={value === props.value}
          title={props.iconsOnly ? label : undefined}
          onClick={() => props.onChange(value)}
        >
          {Icon && <Icon size={15} aria-hidden />}
          {tone && <StatusIcon status={tone} size={14} decorative />}
          <span class={props.iconsOnly ? 'sr-only' : undefined}>{label}</span>
        </button>
      ))}
    </div>
  );
}

const STATUSES = [
  { value: '', label: 'All' },
  { value: 'critical', label: 'Critical', tone: 'critical' },
  { value: 'warning', label: 'Warning', tone: 'warning' },
  { value: 'passing', label: 'Passing', tone: 'passing' },
] as const;

export function StatusFilter(props: { value: string; onChange: (value: string) => void }) {
  return <Segmented label="Filter by status" options={STATUSES} {...props} />;
}

export function FilterBar({ children }: { children: ComponentChildren }) {
  return <div class="filter-bar">{children}</div>;
}
