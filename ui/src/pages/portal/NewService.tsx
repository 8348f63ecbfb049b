import { useMemo, useState } from 'preact/hooks';
import { stringify } from 'yaml';
import {
  Button,
  Card,
  CodeBlock,
  Confirm,
  Failure,
  Form,
  Notice,
  PageHeader,
  Select,
  Tag,
  TextField,
  toast,
} from '../../components';
import {
  errorText,
  fromBase64,
  href,
  navigate,
  plural,
  useAction,
  useAgent,
  useDc,
  useFetch,
  useLeaveGuard,
  useNs,
  useToken,
} from '../../lib';
import type { RawEntry } from '../kv/store';
import { toUtf8 } from '../kv/value';
import { namespaceFlag, shellQuote } from '../services/writes';
import { objectsOf } from './objects';
import { create, makePlan, type Plan } from './plan';
import {
  BUILT_IN,
  fail,
  parseTemplate,
  render,
  violation,
  type Given,
  type Parameter,
} from './template';
import './portal.css';

const PUBLISHED = 'konsul/templates/';

function useTemplates() {
  const { data, error } = useFetch<RawEntry[]>(`/v1/kv/${PUBLISHED}?recurse`);
  return useMemo(() => {
    const templates = new Map(BUILT_IN.map((each) => [each.name, each]));
    const skipped =
      error && ![403, 404].includes(error.status) ? [`${PUBLISHED}: ${error.message}`] : [];
    for (const { Key, Value } of data ?? []) {
      try {
        const each = parseTemplate(toUtf8(fromBase64(Value ?? '')) ?? '');
        if (Key !== PUBLISHED + each.name) fail('It has another name.');
        if (templates.has(each.name)) fail('A built-in template has this name.');
        templates.set(each.name, each);
      } catch (problem) {
        if (Key !== PUBLISHED) skipped.push(`${Key}: ${errorText(problem)}`);
      }
    }
    return { templates, skipped };
  }, [data, error]);
}

function Input(props: { of: Parameter; text?: string; onChange: (text: string) => void }) {
  const { of, text, onChange } = props;
  const problem = text !== undefined && violation(of, text);
  const required = of.default === undefined;
  const field = {
    label: of.name + (of.default === '' ? ' (optional)' : ''),
    hint: of.description,
    error: problem ? `Must be ${problem}.` : undefined,
    value: text ?? of.default ?? '',
    ...{ required, onChange },
  };
  if (!of.choices) return <TextField {...field} />;
  return <Select {...field} options={required ? ['', ...of.choices] : of.choices} />;
}

function Steps({ plan }: { plan: Plan }) {
  return (
    <div class="portal-plan">
      {!useAgent().ACLsEnabled && <Notice>ACLs are disabled, so policies are left out.</Notice>}
      {plan.steps.map(({ type, name, value, scope, exists }) => (
        <details key={type + name} open={!exists}>
          <summary>
            <Tag>{exists ? 'Exists' : 'Create'}</Tag> {type} <strong>{name}</strong> in {scope.dc}/
            {scope.ns}
          </summary>
          {value !== '' && (
            <CodeBlock
              label={`${type} ${name}`}
              text={type === 'key' ? String(value) : stringify(value)}
            />
          )}
        </details>
      ))}
    </div>
  );
}

export default function NewService() {
  const { ACLsEnabled } = useAgent();
  const home = { dc: useDc().toLowerCase(), ns: useNs(), token: useToken() };
  const { templates, skipped } = useTemplates();
  const [template, setTemplate] = useState(templates.get('web-service')!);
  const [given, setGiven] = useState<Given>(new Map());
  const [plan, setPlan] = useState<Plan>();
  useLeaveGuard(given.size > 0);

  const creation = useAction(create);
  const planning = useAction(async () => {
    creation.reset();
    const objects = objectsOf(render(template, given));
    setPlan(await makePlan(objects, `${template.name}.${given.get('name')}`, home, ACLsEnabled));
  });
  async function confirm(approved: Plan) {
    const page = location.href;
    if (!(await creation.run(approved))) return;
    toast.success(`Created ${approved.owner}.`);
    if (location.href === page)
      navigate(href(['portal'], { q: given.get('name') }), { force: true });
  }

  const missing = plan?.steps.filter(({ exists }) => !exists).length ?? 0;
  const command = [
    `konsulctl new -datacenter=${shellQuote(home.dc)}${namespaceFlag()} ${template.name}`,
    ...template.parameters
      .filter(({ name }) => given.has(name))
      .map(({ name }) => `${name}=${shellQuote(given.get(name)!)}`),
  ].join(' ');
  return (
    <>
      <PageHeader
        title="New service"
        crumbs={[{ label: 'Portal', href: href(['portal']) }]}
        description="Creates a service's configuration from a template, with your token."
      />
      {skipped.map((text) => (
        <Notice key={text} tone="warning">
          Skipped {text}
        </Notice>
      ))}
      <Card class="portal-form">
        <Form onSubmit={planning.run}>
          <Select
            label="Template"
            hint={template.description}
            options={[...templates.keys()]}
            value={template.name}
            onChange={(name) => (planning.reset(), setTemplate(templates.get(name)!))}
          />
          {template.parameters.map((p) => (
            <Input
              key={p.name}
              of={p}
              text={given.get(p.name)}
              onChange={(text) => setGiven((old) => new Map(old).set(p.name, text))}
            />
          ))}
          <Failure title="Nothing was changed." error={planning.error} />
          <Failure title="Not finished. Show the plan again to continue." error={creation.error} />
          <p class="muted small">
            This command does the same, and also handles updates and every kind of resource:
          </p>
          <CodeBlock label="command" text={command} />
          <div class="actions">
            <Button type="submit" variant="primary" busy={planning.busy || creation.busy}>
              Show plan
            </Button>
          </div>
        </Form>
      </Card>
      {plan && (
        <Confirm
          wide
          title={`Plan for ${plan.owner}`}
          confirmLabel={missing ? `Create ${plural(missing, 'object')}` : 'Nothing to create'}
          destructive={false}
          disabled={!missing}
          onConfirm={() => confirm(plan)}
          onClose={() => setPlan(undefined)}
        >
          <Steps plan={plan} />
        </Confirm>
      )}
    </>
  );
}
