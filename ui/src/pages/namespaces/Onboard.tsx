import { useState } from 'preact/hooks';
import {
  Button,
  Card,
  Checkbox,
  Form,
  KeyValues,
  LinkButton,
  Notice,
  PageHeader,
  Select,
  TextArea,
  TextField,
} from '../../components';
import {
  apiPath,
  DEFAULT_NS,
  href,
  need,
  useAction,
  useAgent,
  useDenial,
  useFetch,
} from '../../lib';
import { Secret } from '../acls/Details';
import type { AclObject } from '../acls/model';
import { NameField, quotaBody, QuotaFields } from './Fields';
import { NAME, NAME_HINT, namespaceHref, UNLIMITED } from './model';
import { onboard } from './onboarding';

export function Onboard() {
  const { ACLsEnabled } = useAgent();
  const methods =
    useFetch<{ Name: string }[]>(
      ACLsEnabled ? apiPath('/v1/acl/auth-methods', { ns: DEFAULT_NS }) : null,
    ).data?.map(({ Name }) => Name) ?? [];
  const [form, setForm] = useState({
    name: '',
    description: '',
    quota: UNLIMITED,
    method: '',
    groups: '',
    token: false,
    ttl: '',
  });
  const [steps, setSteps] = useState<string[]>([]);
  const [done, setDone] = useState<{ token?: AclObject }>();
  const field = <K extends keyof typeof form>(name: K) => ({
    value: form[name],
    onChange: (value: (typeof form)[K]) => setForm({ ...form, [name]: value }),
  });
  const denial = useDenial(need('operator:write'));
  const run = useAction(async () => {
    if (!NAME.test(form.name)) throw new Error(`Name: ${NAME_HINT}`);
    if (form.name === DEFAULT_NS) throw new Error('Choose a name other than "default".');
    const groups = form.method
      ? form.groups
          .split('\n')
          .map((group) => group.trim())
          .filter(Boolean)
      : [];
    const team = { ...form, quota: quotaBody(form.quota), groups, ttl: form.ttl.trim() };
    setSteps([]);
    setDone({
      token: await onboard(team, ACLsEnabled, (step) => setSteps((old) => [...old, step])),
    });
  });

  const progress = steps.length > 0 && (
    <ul class="namespace-steps" aria-label="Completed steps">
      {steps.map((step, i) => (
        <li key={i}>{step}</li>
      ))}
    </ul>
  );
  return (
    <>
      <PageHeader
        title="Onboard a team"
        crumbs={[{ label: 'Namespaces', href: href(['namespaces']) }]}
        description="Sets up a namespace with quotas, an administrator role and a group mapping. Repeating it changes only what differs."
      />
      <Card class="namespace-form">
        {done ? (
          <>
            <Notice tone="passing" title={`The namespace ${form.name} is ready.`} />
            {progress}
            {done.token && (
              <KeyValues
                items={[['Administrator token', <Secret secret={done.token.SecretID!} />]]}
              />
            )}
            <div class="actions">
              <LinkButton variant="primary" href={namespaceHref(form.name)}>
                Open {form.name}
              </LinkButton>
            </div>
          </>
        ) : (
          <Form onSubmit={run.run}>
            <NameField {...field('name')} />
            <TextField label="Description" {...field('description')} />
            <QuotaFields {...field('quota')} />
            {ACLsEnabled ? (
              <div class="acl-group" role="group" aria-label="Administrators">
                <div>
                  <h2 class="acl-label">Administrators</h2>
                  <p class="muted small">
                    They get the role admin, which manages everything in the namespace except its
                    quotas.
                  </p>
                </div>
                <Select
                  label="Auth method"
                  options={[{ value: '', label: 'No group mapping' }, ...methods]}
                  {...field('method')}
                />
                {form.method && (
                  <TextArea
                    label="Groups"
                    required
                    rows={2}
                    hint="One per line, as the auth method reports them."
                    {...field('groups')}
                  />
                )}
                <Checkbox
                  label="Create an administrator token"
                  checked={form.token}
                  onChange={field('token').onChange}
                />
                {form.token && (
                  <TextField
                    label="Token expires after"
                    hint="A duration such as 12h or 30d. If empty, the token never expires."
                    {...field('ttl')}
                  />
                )}
              </div>
            ) : (
              <Notice tone="warning">ACLs are disabled, so anyone can use the namespace.</Notice>
            )}
            {progress}
            {run.error && (
              <Notice tone="critical" title="Not finished.">
                <p>{run.error}</p>
                <p>It is safe to submit the form again.</p>
              </Notice>
            )}
            {denial && <Notice tone="warning">{denial}</Notice>}
            <div class="actions">
              <LinkButton href={href(['namespaces'])}>Cancel</LinkButton>
              <Button type="submit" variant="primary" busy={run.busy} disabled={!!denial}>
                Onboard team
              </Button>
            </div>
          </Form>
        )}
      </Card>
    </>
  );
}
