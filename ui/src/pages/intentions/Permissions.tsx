import { ArrowDown, ArrowUp, Plus, Trash2 } from 'lucide-preact';
import { Button, Checkbox, Select, TextField } from '../../components';
import {
  HEADER_MATCHES,
  jwtText,
  PATH_MATCHES,
  type Action,
  type HeaderMatch,
  type HttpMatch,
  type Permission,
} from './model';

const METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS', 'CONNECT', 'TRACE'];
const PATH_OPTIONS = [
  { value: '', label: 'Any path' },
  ...PATH_MATCHES.map((value) => ({ value, label: value.replace('Path', '') })),
];

export const NEW_PERMISSION: Permission = { Action: 'allow', HTTP: { PathPrefix: '/' } };

interface Props<T> {
  value: T;
  onChange: (value: T) => void;
}

const replaced = <T,>(all: T[], at: number, item: T) =>
  all.map((old, i) => (i === at ? item : old));
const without = <T,>(all: T[], at: number) => all.filter((_, i) => i !== at);

function HeaderFields(props: Props<HeaderMatch> & { label: string; onRemove: () => void }) {
  const { value, onChange, label } = props;
  const { Name, Invert, IgnoreCase } = value;
  const match = HEADER_MATCHES.find((key) => key in value);
  const text = match ? value[match]! : '';
  const setMatch = (key: string) =>
    onChange({
      Name,
      Invert,
      IgnoreCase: IgnoreCase && key !== 'Present' && key !== 'Regex',
      [key]: key === 'Present' || text,
    });
  return (
    <div class="stack intention-header" role="group" aria-label={label}>
      <div class="field-grid">
        <TextField
          label="Header"
          mono
          required
          value={Name}
          onChange={(Name) => onChange({ ...value, Name })}
        />
        <Select
          label="Header match"
          options={[...HEADER_MATCHES, 'Present']}
          value={match ?? 'Present'}
          onChange={setMatch}
        />
        {match && (
          <TextField
            label="Value"
            mono
            required
            value={text}
            onChange={(next) => onChange({ ...value, [match]: next })}
          />
        )}
      </div>
      <div class="row">
        <Checkbox
          label="Invert"
          checked={!!Invert}
          onChange={(Invert) => onChange({ ...value, Invert })}
        />
        {match && match !== 'Regex' && (
          <Checkbox
            label="Ignore case"
            checked={!!IgnoreCase}
            onChange={(IgnoreCase) => onChange({ ...value, IgnoreCase })}
          />
        )}
        <span class="grow" />
        <Button
          small
          variant="ghost"
          icon={Trash2}
          label={`Remove ${label}`}
          onClick={props.onRemove}
        />
      </div>
    </div>
  );
}

function PermissionFields({ value, onChange }: Props<Permission>) {
  const { HTTP = {} } = value;
  const { Methods = [], Header = [] } = HTTP;
  const set = (changes: HttpMatch) => onChange({ ...value, HTTP: { ...HTTP, ...changes } });
  const match = PATH_MATCHES.find((key) => key in HTTP);
  const path = match ? HTTP[match]! : '/';
  return (
    <>
      <div class="field-grid">
        <Select
          label="Action"
          options={['allow', 'deny']}
          value={value.Action}
          onChange={(action) => onChange({ ...value, Action: action as Action })}
        />
        <Select
          label="Path match"
          options={PATH_OPTIONS}
          value={match ?? ''}
          onChange={(key) =>
            onChange({ ...value, HTTP: { Methods, Header, ...(key && { [key]: path }) } })
          }
        />
        {match && (
          <TextField
            label="Path"
            mono
            required
            value={path}
            onChange={(next) => set({ [match]: next })}
          />
        )}
      </div>
      <div role="group" aria-label="Methods">
        <div class="muted small">Methods (all if none is selected)</div>
        <div class="row">
          {METHODS.map((method) => (
            <Checkbox
              key={method}
              label={method}
              checked={Methods.includes(method)}
              onChange={(on) =>
                set({ Methods: on ? [...Methods, method] : Methods.filter((m) => m !== method) })
              }
            />
          ))}
        </div>
      </div>
      {Header.map((header, i) => (
        <HeaderFields
          key={i}
          label={`header ${i + 1}`}
          value={header}
          onChange={(next) => set({ Header: replaced(Header, i, next) })}
          onRemove={() => set({ Header: without(Header, i) })}
        />
      ))}
      <div>
        <Button
          small
          icon={Plus}
          onClick={() => set({ Header: [...Header, { Name: '', Exact: '' }] })}
        >
          Add header
        </Button>
      </div>
    </>
  );
}

/** The ordered permissions of an L7 intention. There is always at least one. */
export function Permissions({ value, onChange }: Props<Permission[]>) {
  const swap = (a: number, b: number) =>
    onChange(replaced(replaced(value, a, value[b]!), b, value[a]!));
  return (
    <>
      <p class="muted small">
        The first matching permission decides. A request that matches none gets the default policy,
        not the next intention. The destination needs Envoy: the built-in proxy denies these
        connections.
      </p>
      {value.map((permission, i) => {
        const name = `permission ${i + 1}`;
        return (
          <div key={i} class="stack intention-permission" role="group" aria-label={name}>
            <div class="row">
              <strong class="grow">Permission {i + 1}</strong>
              <Button
                small
                variant="ghost"
                icon={ArrowUp}
                label={`Move ${name} up`}
                disabled={i === 0}
                onClick={() => swap(i, i - 1)}
              />
              <Button
                small
                variant="ghost"
                icon={ArrowDown}
                label={`Move ${name} down`}
                disabled={i === value.length - 1}
                onClick={() => swap(i, i + 1)}
              />
              <Button
                small
                variant="ghost"
                icon={Trash2}
                label={`Remove ${name}`}
                disabled={value.length === 1}
                onClick={() => onChange(without(value, i))}
              />
            </div>
            {permission.JWT && <p class="small">{jwtText(permission.JWT)}</p>}
            <PermissionFields
              value={permission}
              onChange={(next) => onChange(replaced(value, i, next))}
            />
          </div>
        );
      })}
      <div>
        <Button icon={Plus} onClick={() => onChange([...value, NEW_PERMISSION])}>
          Add permission
        </Button>
      </div>
    </>
  );
}
