import { useEffect, useState } from 'preact/hooks';
import { StatusBadge } from '../../components';
import { request, useDebounced, useFetch } from '../../lib';
import type { Content } from './store';

interface Verdict {
  Valid: boolean;
  Violations: { Field: string; Reason: string }[];
}

/** Whether the draft satisfies the JSON Schemas that cover the key. Renders nothing without any. */
export function SchemaStatus({ name, bytes }: { name: string; bytes: Content['bytes'] }) {
  const schemas = useFetch<{ Prefix: string }[]>('/v1/schemas').data;
  const prefix = schemas?.filter(({ Prefix }) => name.startsWith(Prefix)).at(-1)?.Prefix;
  const settled = useDebounced(bytes, 300);
  const [result, setResult] = useState<{ bytes: Content['bytes']; verdict: Verdict }>();
  useEffect(() => {
    if (prefix === undefined) return;
    const abort = new AbortController();
    const options = { method: 'PUT', body: settled, signal: abort.signal } as const;
    request<Verdict>(`/v1/schema/check/${encodeURIComponent(name)}`, options).then(
      ({ data }) => setResult({ bytes: settled, verdict: data }),
      // Checking needs write access to the key.
      () => undefined,
    );
    return () => abort.abort();
  }, [name, prefix, settled]);

  if (prefix === undefined) return null;
  const schema = `the schema for ${prefix || 'all keys'}`;
  if (result?.bytes !== bytes) return <span class="muted">Covered by {schema}</span>;
  const [first] = result.verdict.Violations;
  if (!first) return <StatusBadge status="passing">Matches {schema}</StatusBadge>;
  return (
    <>
      <StatusBadge status="critical">Violates a schema</StatusBadge>
      <span>{[first.Field, first.Reason].filter(Boolean).join(': ')}</span>
    </>
  );
}
