import { useState } from 'preact/hooks';
import {
  Async,
  Button,
  Card,
  Form,
  KeyValues,
  Meter,
  Notice,
  PageHeader,
  StatusBadge,
  TextArea,
  TextField,
  toast,
} from '../../components';
import {
  api,
  apiPath,
  DEFAULT_NS,
  formatBytes,
  hasFeature,
  href,
  navigate,
  useAction,
  useAgent,
  useLeaveGuard,
  useLive,
  usePolled,
} from '../../lib';
import { useCanWrite } from '../acls/checks';
import { Rows } from '../acls/Identities';
import { trafficItems, type Traffic } from '../acls/Limits';
import { Picker } from '../acls/Picker';
import { Actions } from './Actions';
import { NameField, quotaBody, QuotaFields } from './Fields';
import { namespaceHref, pathOf, STORED, UNLIMITED, useStored, type Namespace } from './model';

type Draft = Namespace & { entries: { key: string; value: string }[] };

const draftOf = (space: Namespace): Draft => ({
  ...space,
  entries: Object.entries(space.Meta ?? {}).map(([key, value]) => ({ key, value })),
});

function Fields({
  draft,
  creating,
  onChange,
}: {
  draft: Draft;
  creating: boolean;
  onChange: (fields: Partial<Draft>) => void;
}) {
  const defaults = (kind: 'policies' | 'roles', field: 'PolicyDefaults' | 'RoleDefaults') => (
    <Picker
      kind={kind}
      title={`Default ${kind} of every token`}
      ns={DEFAULT_NS}
      links={draft.ACLs?.[field] ?? []}
      onChange={(links) => onChange({ ACLs: { ...draft.ACLs, [field]: links } })}
    />
  );
  return (
    <>
      {creating && <NameField value={draft.Name} onChange={(Name) => onChange({ Name })} />}
      <TextArea
        label="Description"
        rows={2}
        value={draft.Description}
        onChange={(Description) => onChange({ Description })}
      />
      <QuotaFields
        value={draft.Quota}
        storage={draft.Name !== DEFAULT_NS}
        onChange={(Quota) => onChange({ Quota })}
      />
      {useAgent().ACLsEnabled && (
        <>
          {defaults('policies', 'PolicyDefaults')}
          {defaults('roles', 'RoleDefaults')}
        </>
      )}
      <Rows
        title="Metadata"
        noun="entry"
        hint="For example, the owner or a cost center."
        items={draft.entries}
        blank={{ key: '', value: '' }}
        onChange={(entries) => onChange({ entries })}
      >
        {(entry, change) => (
          <>
            <TextField label="Key" required value={entry.key} onChange={(key) => change({ key })} />
            <TextField label="Value" value={entry.value} onChange={(value) => change({ value })} />
          </>
        )}
      </Rows>
    </>
  );
}

function Use({ space: { Name: ns, Quota } }: { space: Namespace }) {
  const stored = useStored(ns, 5000);
  const traffic = usePolled<Traffic & { Server: string }>(apiPath('/v1/quota', { ns }), 5000);
  const links = Object.entries({
    services: 'Services',
    kv: 'Key/Value',
    acls: 'Access control',
    ...(hasFeature('metering') && { usage: 'Usage' }),
  });
  return (
    <div class="stack">
      <Card title="Storage" description="In this datacenter.">
        <Async resource={stored} requires="operator:read">
          {(used) => (
            <KeyValues
              items={STORED.map((name) => [
                name === 'Bytes' ? 'Size' : name,
                <Meter
                  used={used[name]}
                  limit={Quota[name]}
                  format={name === 'Bytes' ? formatBytes : undefined}
                />,
              ])}
            />
          )}
        </Async>
        <div class="row namespace-links">
          {links.map(([section, label]) => (
            <a key={section} href={href([section], undefined, { ns })}>
              {label}
            </a>
          ))}
        </div>
      </Card>
      <Card title="Traffic" description={traffic.data && `On the server ${traffic.data.Server}.`}>
        <Async resource={traffic} requires="operator:read">
          {(data) => <KeyValues items={trafficItems(data)} />}
        </Async>
      </Card>
    </div>
  );
}

/** An empty `name` creates a namespace. */
export function NamespacePage({ name }: { name: string }) {
  const resource = useLive<Namespace>(name ? pathOf(name) : null);
  const stored = resource.data;
  const canWrite = useCanWrite('operator');
  const [edited, setDraft] = useState<Draft>();
  const initial = name ? stored : { Name: '', Description: '', Quota: UNLIMITED };
  const draft = edited ?? (initial && draftOf(initial));
  useLeaveGuard(edited !== undefined);

  const save = useAction(async () => {
    const { Name, Description, ACLs, Quota, entries } = draft!;
    const Meta = Object.fromEntries(entries.map(({ key, value }) => [key, value]));
    if (Object.keys(Meta).length < entries.length)
      throw new Error('Two metadata entries have the same key.');
    // Without Suspended, which the agent then keeps.
    const saved = await api.put<Namespace>(pathOf(name), {
      json: { Name, Description, ACLs, Meta, Quota: quotaBody(Quota) },
    });
    toast.success(`${name ? 'Saved' : 'Created'} the namespace ${saved.Name}.`);
    if (!name) return navigate(namespaceHref(saved.Name), { force: true, replace: true });
    resource.refresh();
    setDraft(undefined);
  });

  const outdated = edited && stored && !save.busy && edited.ModifyIndex !== stored.ModifyIndex;
  return (
    <>
      <PageHeader
        title={name || 'New namespace'}
        crumbs={[{ label: 'Namespaces', href: href(['namespaces']) }]}
        badge={stored?.Suspended && <StatusBadge status="warning">Suspended</StatusBadge>}
        actions={stored && canWrite && name !== DEFAULT_NS && <Actions space={stored} />}
      />
      {name && !stored && (
        <Card>
          <Async resource={resource}>{() => null}</Async>
        </Card>
      )}
      {draft && canWrite === false && (
        <Notice title="Read-only.">
          Changes require <code>operator:write</code>.
        </Notice>
      )}
      {draft && (
        <div class="acl-layout">
          <Card>
            <Form onSubmit={save.run}>
              <fieldset class="acl-fields stack" disabled={canWrite === false}>
                <Fields
                  draft={draft}
                  creating={!name}
                  onChange={(fields) => setDraft({ ...draft, ...fields })}
                />
              </fieldset>
              {outdated && (
                <Notice
                  tone="warning"
                  title="This namespace has changed since you started editing."
                >
                  Saving overwrites the fields above. Revert to see their current values.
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
                    {name ? 'Save' : 'Create namespace'}
                  </Button>
                </div>
              )}
            </Form>
          </Card>
          {stored && <Use space={stored} />}
        </div>
      )}
    </>
  );
}
