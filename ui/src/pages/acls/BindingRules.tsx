import { Link, Pencil, Plus, Trash2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import {
  Async,
  Button,
  Card,
  Confirm,
  Empty,
  Select,
  Table,
  TextField,
  toast,
  type Column,
} from '../../components';
import { api, apiPath, useLive } from '../../lib';

interface Rule {
  ID?: string;
  AuthMethod: string;
  Description?: string;
  Selector?: string;
  BindType: string;
  BindName: string;
}

const pathOf = ({ ID }: Rule) => `/v1/acl/binding-rule${ID ? `/${encodeURIComponent(ID)}` : ''}`;

function EditDialog({ rule, onClose }: { rule: Rule; onClose: () => void }) {
  const [value, setValue] = useState(rule);
  const field = (name: keyof Rule) => ({
    value: value[name] ?? '',
    onChange: (text: string) => setValue({ ...value, [name]: text }),
  });
  async function save() {
    await api.put(pathOf(rule), { json: value });
    toast.success('Saved the binding rule.');
  }
  return (
    <Confirm
      title={rule.ID ? 'Edit binding rule' : 'Add binding rule'}
      confirmLabel="Save rule"
      destructive={false}
      onConfirm={save}
      onClose={onClose}
    >
      <div class="stack">
        <TextField
          label="Selector"
          mono
          placeholder='"admins" in list.groups'
          hint="If empty, the rule matches every login."
          {...field('Selector')}
        />
        <Select
          label="Grants a"
          options={[...new Set(['role', 'policy', 'service', 'node', rule.BindType])]}
          {...field('BindType')}
        />
        <TextField
          label="Named"
          required
          mono
          hint="May contain claims, such as ${value.team}."
          {...field('BindName')}
        />
        <TextField label="Description" {...field('Description')} />
      </div>
    </Confirm>
  );
}

function DeleteDialog({ rule, onClose }: { rule: Rule; onClose: () => void }) {
  return (
    <Confirm
      title="Delete binding rule"
      confirmLabel="Delete rule"
      onConfirm={() => api.delete(pathOf(rule))}
      onClose={onClose}
    >
      New logins no longer get the {rule.BindType} <strong>{rule.BindName}</strong> from this rule.
    </Confirm>
  );
}

export function BindingRules({ method, canWrite }: { method: string; canWrite: boolean }) {
  const rules = useLive<Rule[]>(apiPath('/v1/acl/binding-rules', { authmethod: method }));
  const [open, setOpen] = useState<[typeof EditDialog, Rule]>();
  const columns: Column<Rule>[] = [
    {
      header: 'Selector',
      cell: (rule) => (rule.Selector ? <span class="mono">{rule.Selector}</span> : 'Every login'),
    },
    { header: 'Grants', cell: (rule) => `${rule.BindType} ${rule.BindName}` },
    {
      header: 'Actions',
      hideHeader: true,
      align: 'right',
      cell: (rule) =>
        canWrite && (
          <span class="button-group">
            <Button
              small
              variant="ghost"
              icon={Pencil}
              label={`Edit the rule for ${rule.BindName}`}
              onClick={() => setOpen([EditDialog, rule])}
            />
            <Button
              small
              variant="ghost"
              icon={Trash2}
              label={`Delete the rule for ${rule.BindName}`}
              onClick={() => setOpen([DeleteDialog, rule])}
            />
          </span>
        ),
    },
  ];
  const add = canWrite && (
    <Button
      small
      icon={Plus}
      onClick={() => setOpen([EditDialog, { AuthMethod: method, BindType: 'role', BindName: '' }])}
    >
      Add rule
    </Button>
  );
  const empty = (
    <Empty icon={Link} title="No binding rules">
      A login needs a matching rule, or a role assigned to the user or to one of the user's groups.
    </Empty>
  );
  const [Dialog, rule] = open ?? [];
  return (
    <Card
      title="Binding rules"
      description="Grant permissions from the claims of a login."
      actions={add}
      flush
    >
      <Async resource={rules} empty={empty}>
        {(rows) => (
          <Table label="Binding rules" columns={columns} rows={rows} rowKey={(each) => each.ID!} />
        )}
      </Async>
      {Dialog && <Dialog rule={rule!} onClose={() => setOpen(undefined)} />}
    </Card>
  );
}
