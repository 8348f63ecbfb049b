import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { Card, CodeBlock, Select } from '../../components';
import {
  exampleText,
  resolve,
  type Media,
  type Operation,
  type Payload,
  type Schema,
} from './spec';
import { Text } from './Text';

/** Renders its content only when open, since schemas can be recursive. */
export function Disclosure(props: {
  summary: ComponentChildren;
  open?: boolean;
  children: ComponentChildren;
}) {
  const [open, setOpen] = useState(props.open ?? false);
  return (
    <details class="api-details" open={open} onToggle={(e) => setOpen(e.currentTarget.open)}>
      <summary>{props.summary}</summary>
      {open && <div class="api-nested">{props.children}</div>}
    </details>
  );
}

export function typeName(schema: Schema = {}): string {
  const { type, items, allOf, anyOf, oneOf, format, contentEncoding, ...rest } = resolve(schema);
  const values = rest.enum ?? (rest.const === undefined ? undefined : [rest.const]);
  if (values) return values.map((value) => JSON.stringify(value)).join(' | ');
  if (schema.$ref && rest.properties) return schema.$ref.split('/').at(-1)!;
  if (items) return `array of ${typeName(items)}`;
  if (anyOf ?? oneOf) return (anyOf ?? oneOf)!.map((option) => typeName(option)).join(' or ');
  const name = [type ?? (allOf ? 'object' : 'any')].flat().join(' or ');
  return (format ?? contentEncoding) ? `${name} (${format ?? contentEncoding})` : name;
}

/** The fields of an object, of an array's items, or of all alternatives. */
function fieldsOf(schema: Schema): { name: string; schema: Schema; required?: boolean }[] {
  const { properties = {}, required, items, additionalProperties, ...rest } = resolve(schema);
  const parts = [items, rest.allOf, rest.anyOf, rest.oneOf].flatMap((part) => part ?? []);
  const fields = Object.entries(properties);
  if (typeof additionalProperties === 'object') fields.push(['(any name)', additionalProperties]);
  return [
    ...parts.flatMap(fieldsOf),
    ...fields.map(([name, field]) => ({ name, schema: field, required: required?.includes(name) })),
  ];
}

function Fields({ of }: { of: Schema }) {
  return (
    <ul class="api-fields">
      {fieldsOf(of).map(({ name, schema, required }, i) => {
        const line = (
          <>
            <strong class="mono">{name}</strong>{' '}
            <span class="api-type">
              {typeName(schema)}
              {required && ', required'}
            </span>{' '}
            <span class="muted small">
              <Text text={resolve(schema).description} />
            </span>
          </>
        );
        return (
          <li key={i}>
            {fieldsOf(schema).length === 0 ? (
              line
            ) : (
              <Disclosure summary={line}>
                <Fields of={schema} />
              </Disclosure>
            )}
          </li>
        );
      })}
    </ul>
  );
}

function MediaView({ type, media, label }: { type: string; media: Media; label: string }) {
  const examples = media.examples ?? {};
  const names = Object.keys(examples);
  const [name, setName] = useState(names[0]);
  return (
    <>
      <p>
        <code>{type}</code> {media.schema && <span class="api-type">{typeName(media.schema)}</span>}
      </p>
      {media.schema && fieldsOf(media.schema).length > 0 && <Fields of={media.schema} />}
      {names.length > 1 && (
        <Select label="Example" value={name!} options={names} onChange={setName} />
      )}
      {name && <CodeBlock label={`${label} example`} text={exampleText(examples[name]!.value)} />}
    </>
  );
}

function PayloadView({ payload, label }: { payload: Payload; label: string }) {
  const content = Object.entries(payload.content ?? {});
  return (
    <>
      {content.length === 0 && <p class="muted">No body.</p>}
      {content.map(([type, media]) => (
        <MediaView key={type} type={type} media={media} label={label} />
      ))}
      {payload.headers && (
        <p class="muted small">Headers: {Object.keys(payload.headers).join(', ')}</p>
      )}
    </>
  );
}

/** The schemas and examples of an operation's request body and responses. */
export function Reference({ op }: { op: Operation }) {
  const body = op.requestBody;
  return (
    <>
      {body && (
        <Card title="Request body" description={<Text text={body.description} />}>
          <PayloadView payload={body} label="request" />
        </Card>
      )}
      <Card title="Responses">
        {Object.entries(op.responses).map(([status, response], i) => {
          const payload = resolve(response);
          const summary = (
            <>
              <strong>{status === 'default' ? 'Other' : status}</strong>{' '}
              <Text text={payload.description} />
            </>
          );
          return (
            <Disclosure key={status} summary={summary} open={i === 0}>
              <PayloadView payload={payload} label={`${status} response`} />
            </Disclosure>
          );
        })}
      </Card>
    </>
  );
}
