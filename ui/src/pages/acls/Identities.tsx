import { Plus, X } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { Button, Select, TextField } from '../../components';
import { DEFAULT_NS, useDc, useFetch, useNs } from '../../lib';
import type { AclObject, TemplatedPolicy } from './model';

export function Datacenters(props: {
  label: string;
  hint?: string;
  item: { Datacenters?: string[] | null };
  onChange: (fields: { Datacenters: string[] }) => void;
}) {
  return (
    <TextField
      label={props.label}
      hint={props.hint}
      placeholder="All datacenters"
      value={props.item.Datacenters?.join(',') ?? ''}
      onChange={(text) => props.onChange({ Datacenters: text ? text.split(',') : [] })}
    />
  );
}

interface RowsProps<T> {
  title: string;
  noun: string;
  hint: string;
  items: T[] | undefined;
  blank: T;
  onChange: (items: T[]) => void;
  children: (item: T, change: (fields: Partial<T>) => void) => ComponentChildren;
}

export function Rows<T>({
  title,
  noun,
  hint,
  items = [],
  blank,
  onChange,
  children,
}: RowsProps<T>) {
  return (
    <div class="acl-group" role="group" aria-label={title}>
      <div class="acl-value">
        <div class="grow">
          <h2 class="acl-label">{title}</h2>
          <p class="muted small">{hint}</p>
        </div>
        <Button small icon={Plus} label={`Add ${noun}`} onClick={() => onChange([...items, blank])}>
          Add
        </Button>
      </div>
      {items.map((item, i) => (
        <div key={i} class="acl-row" role="group" aria-label={`${noun} ${i + 1}`}>
          {children(item, (fields) =>
            onChange(items.map((old, at) => (at === i ? { ...old, ...fields } : old))),
          )}
          <Button
            variant="ghost"
            icon={X}
            label={`Remove ${noun} ${i + 1}`}
            onClick={() => onChange(items.filter((_, at) => at !== i))}
          />
        </div>
      ))}
    </div>
  );
}

export function Identities(props: { value: AclObject; onChange: (fields: AclObject) => void }) {
  const { value, onChange } = props;
  const dc = useDc();
  const hasNodes = useNs() === DEFAULT_NS;
  // A template has a schema if it takes a name.
  const templates =
    useFetch<Record<string, { Schema: string }>>('/v1/acl/templated-policies').data ?? {};
  return (
    <>
      <Rows
        title="Service identities"
        noun="service identity"
        hint="Register one service, and discover all services and nodes."
        items={value.ServiceIdentities}
        blank={{ ServiceName: '' }}
        onChange={(ServiceIdentities) => onChange({ ServiceIdentities })}
      >
        {(item, change) => (
          <>
            <TextField
              label="Service name"
              required
              value={item.ServiceName}
              onChange={(ServiceName) => change({ ServiceName })}
            />
            <Datacenters label="Datacenters" item={item} onChange={change} />
          </>
        )}
      </Rows>
      {hasNodes && (
        <Rows
          title="Node identities"
          noun="node identity"
          hint="Register one node, and discover all services."
          items={value.NodeIdentities}
          blank={{ NodeName: '', Datacenter: dc }}
          onChange={(NodeIdentities) => onChange({ NodeIdentities })}
        >
          {(item, change) => (
            <>
              <TextField
                label="Node name"
                required
                value={item.NodeName}
                onChange={(NodeName) => change({ NodeName })}
              />
              <TextField
                label="Datacenter"
                required
                value={item.Datacenter}
                onChange={(Datacenter) => change({ Datacenter })}
              />
            </>
          )}
        </Rows>
      )}
      <Rows<TemplatedPolicy>
        title="Templated policies"
        noun="templated policy"
        hint="Predefined rules for common uses, such as DNS."
        items={value.TemplatedPolicies}
        blank={{ TemplateName: 'builtin/dns' }}
        onChange={(TemplatedPolicies) => onChange({ TemplatedPolicies })}
      >
        {(item, change) => (
          <>
            <Select
              label="Template"
              value={item.TemplateName}
              options={[...new Set([...Object.keys(templates), item.TemplateName])]}
              onChange={(TemplateName) => change({ TemplateName, TemplateVariables: undefined })}
            />
            {templates[item.TemplateName]?.Schema && (
              <TextField
                label="Name variable"
                required
                value={item.TemplateVariables?.Name ?? ''}
                onChange={(Name) => change({ TemplateVariables: { Name } })}
              />
            )}
            <Datacenters label="Datacenters" item={item} onChange={change} />
          </>
        )}
      </Rows>
    </>
  );
}
