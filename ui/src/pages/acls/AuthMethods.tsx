import { LogIn, Plus, Trash2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { redirectUri } from '../../app/sso';
import {
  Async,
  Button,
  Card,
  Checkbox,
  Confirm,
  Empty,
  Form,
  LinkButton,
  Notice,
  PageHeader,
  Select,
  Table,
  Tag,
  TextArea,
  TextField,
  toast,
  type Column,
} from '../../components';
import {
  api,
  apiDuration,
  DEFAULT_NS,
  href,
  navigate,
  need,
  shortDuration,
  useAction,
  useLeaveGuard,
  useLive,
  useNs,
} from '../../lib';
import { BindingRules } from './BindingRules';
import { useCanWrite } from './checks';
import { Rows } from './Identities';
import { Header } from './Lists';
import { pageHref } from './model';
import {
  joinConfig,
  PROVIDERS,
  REDIRECTS,
  settingsOf,
  splitConfig,
  type Config,
  type Setting,
} from './providers';

interface AuthMethod {
  Name: string;
  Type: string;
  DisplayName?: string;
  Description?: string;
  MaxTokenTTL?: string;
  TokenLocality?: string;
  Config?: Config;
  NamespaceRules?: { Selector?: string; BindNamespace: string }[];
  ModifyIndex?: number;
}

const pathOf = (name: string) => `/v1/acl/auth-method${name && `/${encodeURIComponent(name)}`}`;
const methodHref = (name: string) => href(['acls', 'auth-methods', name, 'edit']);

const COLUMNS: Column<AuthMethod>[] = [
  {
    header: 'Name',
    cell: (method) => (
      <div class="acl-name">
        <a href={methodHref(method.Name)}>{method.Name}</a>
        <div class="muted small">{method.Description || method.DisplayName}</div>
      </div>
    ),
  },
  { header: 'Type', cell: (method) => <Tag>{method.Type}</Tag> },
  { header: 'Token scope', cell: (m) => (m.TokenLocality === 'global' ? 'Global' : 'Local') },
  {
    header: 'Token lifetime',
    cell: (method) => shortDuration(method.MaxTokenTTL ?? '') || 'Unlimited',
  },
];

/** The agent allows at most 1,000 auth methods, so this list is not paged. */
export function AuthMethods() {
  const methods = useLive<AuthMethod[]>('/v1/acl/auth-methods');
  const empty = (
    <Empty
      icon={LogIn}
      title="No auth methods"
      action={
        <LinkButton needs={need('acl:write')} href={pageHref('auth-methods', 'create')}>
          Add the first method
        </LinkButton>
      }
    >
      An auth method issues tokens to people through LDAP, OIDC, GitHub or SAML, and to workloads
      with a JWT or a Kubernetes service account.
    </Empty>
  );
  const create = useCanWrite() && (
    <LinkButton variant="primary" icon={Plus} href={pageHref('auth-methods', 'create')}>
      Create auth method
    </LinkButton>
  );
  return (
    <>
      <Header current="auth-methods" actions={create} />
      <Card flush>
        <Async resource={methods} empty={empty} requires="acl:read">
          {(rows) => (
            <Table label="Auth methods" columns={COLUMNS} rows={rows} rowKey={(m) => m.Name} />
          )}
        </Async>
      </Card>
    </>
  );
}

function SettingField({
  setting,
  ...control
}: {
  setting: Setting;
  value: string;
  onChange: (text: string) => void;
}) {
  const { label, hint, required, kind, options } = setting;
  const props = { label, hint, required, ...control };
  if (options) return <Select {...props} options={[{ value: '', label: 'Default' }, ...options]} />;
  if (kind === 'list' || kind === 'multiline') return <TextArea mono rows={2} {...props} />;
  return kind === 'secret' ? (
    <TextField type="password" autocomplete="new-password" {...props} />
  ) : (
    <TextField {...props} />
  );
}

const draftOf = (method: AuthMethod) => ({
  method: { ...method, MaxTokenTTL: shortDuration(method.MaxTokenTTL ?? '') } as AuthMethod,
  ...splitConfig(method.Type, method.Config),
});
type Draft = ReturnType<typeof draftOf>;

function blank(): Draft {
  const fields = { [REDIRECTS.key]: `${redirectUri()}\nhttp://localhost:8550/oidc/callback` };
  return { method: { Name: '', Type: 'oidc', MaxTokenTTL: '8h' }, fields, other: '' };
}

function MethodFields({
  draft,
  creating,
  onChange,
}: {
  draft: Draft;
  creating: boolean;
  onChange: (draft: Draft) => void;
}) {
  const { method, fields, other } = draft;
  const edit = (changes: Partial<AuthMethod>) =>
    onChange({ ...draft, method: { ...method, ...changes } });
  const field = (name: 'Name' | 'Type' | 'DisplayName' | 'Description' | 'MaxTokenTTL') => ({
    value: method[name] ?? '',
    onChange: (text: string) => edit({ [name]: text }),
  });
  const types = Object.entries(PROVIDERS).map(([value, { label }]) => ({ value, label }));
  return (
    <>
      {creating && (
        <TextField
          label="Name"
          required
          hint="Letters, digits, hyphens and underscores. Cannot be changed later."
          {...field('Name')}
        />
      )}
      {creating && <Select label="Type" options={types} {...field('Type')} />}
      <TextField label="Display name" hint="Shown in the login dialog." {...field('DisplayName')} />
      <TextField label="Description" {...field('Description')} />
      <TextField
        label="Token lifetime"
        hint="A duration such as 8h or 1d."
        {...field('MaxTokenTTL')}
      />
      <Checkbox
        label="Tokens are valid in all datacenters"
        checked={method.TokenLocality === 'global'}
        onChange={(on) => edit({ TokenLocality: on ? 'global' : 'local' })}
      />
      <h2 class="acl-group">Provider</h2>
      {settingsOf(method.Type).map((setting) => (
        <SettingField
          key={setting.key}
          setting={setting}
          value={fields[setting.key] ?? ''}
          onChange={(text) => onChange({ ...draft, fields: { ...fields, [setting.key]: text } })}
        />
      ))}
      <TextArea
        label="Other settings"
        mono
        hint="A JSON object with any other keys of Config, such as ClaimMappings."
        value={other}
        onChange={(text) => onChange({ ...draft, other: text })}
      />
      {useNs() === DEFAULT_NS && (
        <Rows
          title="Namespace rules"
          noun="namespace rule"
          hint="The first matching rule chooses the namespace of the token."
          items={method.NamespaceRules}
          blank={{ BindNamespace: '' }}
          onChange={(NamespaceRules) => edit({ NamespaceRules })}
        >
          {(rule, change) => (
            <>
              <TextField
                label="Selector"
                mono
                value={rule.Selector ?? ''}
                onChange={(Selector) => change({ Selector })}
              />
              <TextField
                label="Token namespace"
                mono
                required
                value={rule.BindNamespace}
                onChange={(BindNamespace) => change({ BindNamespace })}
              />
            </>
          )}
        </Rows>
      )}
    </>
  );
}

/** An empty `name` creates a method. */
export function AuthMethodPage({ name }: { name: string }) {
  const resource = useLive<AuthMethod>(name ? pathOf(name) : null);
  const stored = resource.data;
  const canWrite = useCanWrite();
  const [edited, setDraft] = useState<Draft>();
  const [deleting, setDeleting] = useState(false);
  const draft = edited ?? (name ? stored && draftOf(stored) : blank());
  useLeaveGuard(edited !== undefined);

  const save = useAction(async () => {
    const { method } = draft!;
    const json = {
      ...method,
      MaxTokenTTL: apiDuration(method.MaxTokenTTL ?? '') || undefined,
      Config: joinConfig(method.Type, draft!),
    };
    await api.put(pathOf(name), { json });
    toast.success(`${name ? 'Saved' : 'Created'} the auth method.`);
    if (!name) return navigate(methodHref(method.Name), { force: true, replace: true });
    resource.refresh();
    setDraft(undefined);
  });
  async function remove() {
    await api.delete(pathOf(name));
    toast.success('Deleted the auth method.');
    navigate(pageHref('auth-methods'), { force: true, replace: true });
  }

  const outdated =
    edited && stored && !save.busy && edited.method.ModifyIndex !== stored.ModifyIndex;
  const crumbs = [
    { label: 'Access control', href: pageHref('tokens') },
    { label: 'Auth methods', href: pageHref('auth-methods') },
  ];
  const actions = stored && canWrite && (
    <Button icon={Trash2} onClick={() => setDeleting(true)}>
      Delete
    </Button>
  );
  return (
    <>
      <PageHeader
        title={name || 'New auth method'}
        crumbs={crumbs}
        badge={stored && <Tag>{stored.Type}</Tag>}
        actions={actions}
      />
      {name && !stored && (
        <Card>
          <Async resource={resource} requires="acl:read">
            {() => null}
          </Async>
        </Card>
      )}
      {draft && (
        <div class="acl-layout">
          <Card>
            <Form onSubmit={save.run}>
              <fieldset class="acl-fields stack" disabled={canWrite === false}>
                <MethodFields draft={draft} creating={!name} onChange={setDraft} />
              </fieldset>
              {outdated && (
                <Notice tone="warning" title="Someone else changed this auth method.">
                  Saving overwrites that change. Revert to see it.
                </Notice>
              )}
              {save.error && (
                <Notice tone="critical" title="Not saved.">
                  {save.error}
                </Notice>
              )}
              {canWrite && (
                <div class="actions">
                  <Button disabled={!edited} onClick={() => setDraft(undefined)}>
                    Revert
                  </Button>
                  <Button type="submit" variant="primary" busy={save.busy} disabled={!edited}>
                    {name ? 'Save' : 'Create auth method'}
                  </Button>
                </div>
              )}
            </Form>
          </Card>
          {stored && <BindingRules method={name} canWrite={!!canWrite} />}
        </div>
      )}
      {deleting && (
        <Confirm
          title="Delete auth method"
          confirmLabel="Delete auth method"
          requireText={name}
          onConfirm={remove}
          onClose={() => setDeleting(false)}
        >
          This permanently deletes <strong>{name}</strong> with its binding rules, and revokes every
          token that it issued.
        </Confirm>
      )}
    </>
  );
}
