import { FileCheck } from 'lucide-preact';
import { useState } from 'preact/hooks';
import {
  Async,
  Button,
  Card,
  CodeBlock,
  Empty,
  Modal,
  Pager,
  Select,
  Table,
  useLocalPages,
  type Column,
} from '../../components';
import { apiPath, useFetch, useLive } from '../../lib';
import { showName } from './keys';

interface Schema {
  Prefix: string;
  Version: number;
  OldestVersion: number;
  Schema: string;
}

const nameOf = ({ Prefix }: Schema) => showName(Prefix) || 'all keys';

function SchemaDialog({ schema, onClose }: { schema: Schema; onClose: () => void }) {
  const { Prefix: prefix, Version, OldestVersion } = schema;
  const [version, setVersion] = useState(String(Version));
  const shown = useFetch<Schema>(apiPath('/v1/schema', { prefix, version }));
  const versions = Array.from({ length: Version - OldestVersion + 1 }, (_, i) => `${Version - i}`);
  return (
    <Modal wide title={`Schema for ${nameOf(schema)}`} onClose={onClose}>
      <div class="stack">
        <Select label="Version" options={versions} value={version} onChange={setVersion} />
        <Async resource={shown} requires="key:read">
          {(data) => <CodeBlock label="schema" text={data.Schema} />}
        </Async>
      </div>
    </Modal>
  );
}

/** The JSON Schemas that cover any key of the folder. */
export function Schemas({ prefix }: { prefix: string }) {
  const all = useLive<Schema[]>('/v1/schemas');
  const data = all.data?.filter(
    ({ Prefix }) => Prefix.startsWith(prefix) || prefix.startsWith(Prefix),
  );
  const paged = useLocalPages(data ?? []);
  const [open, setOpen] = useState<Schema>();
  const columns: Column<Schema>[] = [
    { header: 'Prefix', cell: (row) => <span class="mono">{nameOf(row)}</span> },
    { header: 'Version', align: 'right', cell: (row) => row.Version },
    {
      header: 'Actions',
      hideHeader: true,
      align: 'right',
      cell: (row) => (
        <Button small label={`View the schema for ${nameOf(row)}`} onClick={() => setOpen(row)}>
          View
        </Button>
      ),
    },
  ];
  const empty = (
    <Empty icon={FileCheck} title="No schemas">
      A JSON Schema refuses invalid values under a prefix. Add one with{' '}
      <code>konsulctl kv schema write</code>.
    </Empty>
  );
  return (
    <Card flush>
      <Async resource={{ ...all, data }} empty={empty} noun="schemas" requires="key:read">
        {() => (
          <Table label="Schemas" columns={columns} rows={paged.rows} rowKey={(r) => r.Prefix} />
        )}
      </Async>
      <Pager paged={paged} />
      {open && <SchemaDialog schema={open} onClose={() => setOpen(undefined)} />}
    </Card>
  );
}
