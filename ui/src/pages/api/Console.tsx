import { Play, Square } from 'lucide-preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import {
  Button,
  Card,
  Checkbox,
  CodeBlock,
  Confirm,
  Editor,
  Field,
  Form,
  Notice,
  Select,
  TextArea,
  TextField,
} from '../../components';
import {
  apiPath,
  errorText,
  formatBytes,
  plural,
  useAgent,
  useFetch,
  useToken,
  withNs,
} from '../../lib';
import { send, type Exchange } from './exchange';
import { Disclosure, typeName } from './Reference';
import { bodyType, curl, fieldOf, isList, prepare, type Prepared } from './request';
import { ResponseView } from './ResponseView';
import { exampleText, isCommon, resolve, type Operation, type Parameter } from './spec';
import { Text } from './Text';

function Input(props: { parameter: Parameter; value: string; onChange: (value: string) => void }) {
  const { parameter, value, onChange } = props;
  const { name, description, example, schema = {} } = parameter;
  const flag = parameter.allowEmptyValue;
  const facts = [
    parameter.in,
    flag ? 'flag' : isList(parameter) ? 'one per line' : typeName(schema),
    parameter.required && 'required',
  ];
  const hint = (
    <>
      <div class="api-type">{facts.filter(Boolean).join(' · ')}</div>
      <Text text={description} />
    </>
  );
  if (flag) {
    return (
      <div class="field">
        <Checkbox label={name} checked={value !== ''} onChange={(on) => onChange(on ? '1' : '')} />
        <div class="muted small">{hint}</div>
      </div>
    );
  }
  const common = { label: name, hint, value, onChange };
  const { enum: choices, type } = resolve(schema);
  if (choices || type === 'boolean') {
    const options = (choices ?? [true, false]).map(String);
    return <Select {...common} options={[{ value: '', label: 'Not set' }, ...options]} />;
  }
  const placeholder = example === undefined ? undefined : `e.g. ${exampleText(example)}`;
  if (isList(parameter)) return <TextArea {...common} rows={2} placeholder={placeholder} />;
  return <TextField {...common} placeholder={placeholder} />;
}

function initialBody(op: Operation): string {
  const type = bodyType(op);
  if (!type?.includes('json')) return '';
  const { examples = {}, schema = {} } = op.requestBody!.content![type]!;
  const [example] = Object.values(examples);
  return example ? exampleText(example.value) : resolve(schema).type === 'array' ? '[]' : '{}';
}

/** How much a recursive KV delete would remove. */
function TreeSize({ prefix, dc, ns }: { prefix?: string; dc?: string; ns?: string }) {
  const path = withNs(apiPath('/v1/browse/kv-usage', { prefix, dc, ns }));
  const { data, error } = useFetch<{ Keys: number; Bytes: number }>(path, { local: true });
  return (
    <Notice tone="warning">
      {data
        ? `This deletes ${plural(data.Keys, 'key')} (${formatBytes(data.Bytes)}).`
        : error
          ? `The keys could not be counted: ${error.message}`
          : 'Counting keys…'}
    </Notice>
  );
}

/** The form that sends one operation to this agent, and the response. */
export function Console({ op }: { op: Operation }) {
  const token = useToken();
  const agent = useAgent();
  const [values, setValues] = useState<Record<string, string>>({});
  const [text, setText] = useState(() => initialBody(op));
  const [file, setFile] = useState<File>();
  const [confirming, setConfirming] = useState(false);
  const [exchange, setExchange] = useState<Exchange>();
  const active = useRef<AbortController>(undefined);
  const result = useRef<HTMLDivElement>(null);

  // A response must not outlive the page or the login that it was sent for.
  useLayoutEffect(() => {
    setExchange(undefined);
    return () => {
      active.current?.abort();
      active.current = undefined;
    };
  }, [token]);
  const state = exchange?.state;
  useLayoutEffect(() => {
    if (state) result.current?.scrollIntoView({ block: 'nearest' });
  }, [state]);

  let request: Prepared | undefined;
  let problem = '';
  try {
    request = prepare(op, values, file ?? text);
    request.target = withNs(request.target);
  } catch (error) {
    problem = errorText(error);
  }
  const running = state === 'waiting' || state === 'receiving';
  const writes = op.method !== 'GET';
  function start() {
    const controller = (active.current = new AbortController());
    void send(request!, token, controller.signal, (next) => {
      if (active.current === controller) setExchange(next);
    });
  }
  const submit = () => request && !running && (writes ? setConfirming(true) : start());

  const common = op.parameters.filter(isCommon);
  const specific = op.parameters.filter((parameter) => !isCommon(parameter));
  const inputs = (parameters: Parameter[]) => (
    <div class="api-parameters">
      {parameters.map((parameter) => (
        <Input
          key={fieldOf(parameter)}
          parameter={parameter}
          value={values[fieldOf(parameter)] ?? ''}
          onChange={(value) => setValues({ ...values, [fieldOf(parameter)]: value })}
        />
      ))}
    </div>
  );
  const type = bodyType(op);
  const description = `Sent to ${agent.Node} ${token ? 'with your token' : 'without a token'}.`;
  return (
    <div class="stack">
      <Card title="Request" description={description}>
        <Form onSubmit={submit}>
          {specific.length > 0 && inputs(specific)}
          {common.length > 0 && (
            <Disclosure
              summary={
                <>
                  Common parameters{' '}
                  <span class="muted small">{common.map((p) => p.name).join(', ')}</span>
                </>
              }
            >
              {inputs(common)}
            </Disclosure>
          )}
          {type && !type.includes('gzip') && !file && (
            <div class="field">
              <h3 class="small">Body</h3>
              <Editor
                label="Request body"
                language={type.includes('json') ? 'json' : 'text'}
                value={text}
                onChange={setText}
                minHeight="6rem"
              />
            </div>
          )}
          {type && /gzip|octet-stream/.test(type) && (
            <Field label="Body from a file">
              {(control) => (
                <input
                  {...control}
                  class="input"
                  type="file"
                  onChange={(event) => setFile(event.currentTarget.files?.[0])}
                />
              )}
            </Field>
          )}
          {request && (
            <CodeBlock label="curl command" text={curl(op, request, agent.ACLsEnabled)} />
          )}
          <div class="row">
            <span class="grow muted small" aria-live="polite">
              {problem}
            </span>
            {running && (
              <Button icon={Square} onClick={() => active.current?.abort()}>
                Cancel request
              </Button>
            )}
            <Button type="submit" variant="primary" icon={Play} busy={running} disabled={!request}>
              Send request
            </Button>
          </div>
        </Form>
      </Card>
      {exchange && (
        <div ref={result}>
          <ResponseView exchange={exchange} name={op.operationId} writes={writes} />
        </div>
      )}
      {confirming && request && (
        <Confirm
          title={`Send this ${op.method} request?`}
          confirmLabel={`Send ${op.method}`}
          destructive={op.method === 'DELETE'}
          onConfirm={start}
          onClose={() => setConfirming(false)}
        >
          <div class="stack">
            <p>
              <Text text={op.summary} /> The request goes to the live cluster.
            </p>
            <CodeBlock label="request line" text={`${op.method} ${request.target}`} />
            {op.operationId === 'kvDelete' && values['query recurse'] && (
              <TreeSize
                prefix={values['path key']}
                dc={values['query dc']}
                ns={values['query ns']}
              />
            )}
          </div>
        </Confirm>
      )}
    </div>
  );
}
