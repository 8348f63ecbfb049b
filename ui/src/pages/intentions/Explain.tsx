import { useState } from 'preact/hooks';
import {
  Async,
  Button,
  Card,
  CodeBlock,
  Form,
  Notice,
  StatusBadge,
  TextArea,
  TextField,
} from '../../components';
import { apiPath, href, navigate, usePolled, useRoute } from '../../lib';
import { ServiceField } from './Dialogs';
import { INTENTIONS } from './model';

export interface Explanation {
  Source: string;
  Destination: string;
  Allowed: boolean;
  Reachable: boolean;
  Reason: string;
  Causes: { Kind: string; Blocking: boolean; Message: string; Fix: string }[];
}

const FIELDS = ['source', 'destination', 'method', 'path', 'header'] as const;
type Fields = Record<(typeof FIELDS)[number], string>;

const toQuery = (fields: Fields) => ({
  ...fields,
  header: fields.header.split('\n').map((line) => line.trim()),
});

function Result({ Source, Destination, Allowed, Reachable, Reason, Causes }: Explanation) {
  return (
    <div class="stack">
      <div>
        <StatusBadge status={Reachable ? 'passing' : 'critical'}>
          {Source} {Reachable ? 'can' : 'cannot'} reach {Destination}
        </StatusBadge>
      </div>
      {Allowed && (
        <Notice tone="passing" title="Allowed.">
          {Reason}
        </Notice>
      )}
      {Causes.map(({ Blocking, Message, Fix }, i) => (
        <Notice
          key={i}
          tone={Blocking ? 'critical' : 'warning'}
          title={Blocking ? 'Blocked.' : 'Warning.'}
        >
          {Message}
          {Fix && (
            <div class="intention-fix">
              <CodeBlock label={`command ${i + 1}`} text={Fix} />
            </div>
          )}
        </Notice>
      ))}
    </div>
  );
}

function RequestForm({ initial }: { initial: Fields }) {
  const [fields, setFields] = useState(initial);
  const bind = (key: keyof Fields) => ({
    value: fields[key],
    onChange: (value: string) => setFields({ ...fields, [key]: value }),
  });
  return (
    <Form onSubmit={() => navigate(href(['intentions', 'explain'], toQuery(fields)))}>
      <div class="field-grid">
        <ServiceField label="Source" placeholder="[NAMESPACE/]NAME" {...bind('source')} />
        <ServiceField label="Destination" placeholder="[NAMESPACE/]NAME" {...bind('destination')} />
        <TextField label="Method" placeholder="GET" {...bind('method')} />
        <TextField label="Path" mono placeholder="/" {...bind('path')} />
      </div>
      <TextArea
        label="Headers"
        mono
        rows={2}
        hint="One NAME:VALUE per line. The method, path and headers matter only for HTTP permissions."
        {...bind('header')}
      />
      <div>
        <Button type="submit" variant="primary">
          Explain
        </Button>
      </div>
    </Form>
  );
}

export function Explain() {
  const { query } = useRoute();
  const fields = Object.fromEntries(
    FIELDS.map((key) => [key, query.getAll(key).join('\n')]),
  ) as Fields;
  const { source, destination } = fields;
  const path = source && destination ? apiPath(`${INTENTIONS}/explain`, toQuery(fields)) : null;
  const result = usePolled<Explanation>(path, 5000);
  return (
    <>
      <Card>
        <RequestForm key={JSON.stringify(fields)} initial={fields} />
      </Card>
      {path && (
        <Card title="Result">
          <Async resource={result} requires="service:read">
            {(explanation) => <Result {...explanation} />}
          </Async>
        </Card>
      )}
    </>
  );
}
