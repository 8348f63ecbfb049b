import { useLayoutEffect, useState } from 'preact/hooks';
import { Button, Form, LinkButton, PageHeader, TextField } from '../../components';
import { apiPath, href, navigate, useDebounced, usePaged, useQueryParam } from '../../lib';
import type { Service } from '../services/model';
import Dependencies from './Dependencies';

function Focus({ service }: { service: string }) {
  const [text, setText] = useState(service);
  useLayoutEffect(() => setText(service), [service]);
  const q = useDebounced(text);
  const path = q && q !== service ? apiPath('/v1/browse/services', { q, sort: 'name' }) : null;
  const suggestions = usePaged<Service>(path, { limit: 10, mode: 0 }).data;
  return (
    <Form class="row" onSubmit={() => navigate(href(['dependencies'], { service: text }))}>
      <TextField
        label="Focus on a service"
        hideLabel
        placeholder="Service name"
        list="deps-suggestions"
        value={text}
        onChange={setText}
      />
      <datalist id="deps-suggestions">
        {suggestions?.map(({ Name }) => (
          <option key={Name} value={Name} />
        ))}
      </datalist>
      <Button type="submit">Focus</Button>
      {service && <LinkButton href={href(['dependencies'])}>Show all</LinkButton>}
    </Form>
  );
}

export default function DependenciesPage() {
  const [service] = useQueryParam('service');
  return (
    <>
      <PageHeader
        title="Dependencies"
        description={service && `Dependencies and dependents of ${service}`}
        actions={<Focus service={service} />}
      />
      <Dependencies key={service} service={service || undefined} />
    </>
  );
}
