import { Download, Network, Pencil, Plus, Trash2 } from 'lucide-preact';
import { useEffect, useState } from 'preact/hooks';
import {
  Async,
  Button,
  Card,
  Empty,
  Notice,
  PageHeader,
  Pager,
  Table,
  Tags,
  useLocalPages,
  type Column,
} from '../../components';
import { formatCount, useLive, usePolled } from '../../lib';
import { useCanWrite } from '../acls/checks';
import { DeleteDialog, EditDialog, RulesDialog } from './Dialogs';
import { Matrix } from './Matrix';
import { NAME, rowsOf, type Members, type Row, type Segment } from './model';
import './segments.css';

const BLANK: Row = { Name: '', Description: '', CIDRs: [], Discover: [], defined: false };
const count = (value?: number) =>
  value === undefined ? <span class="muted">–</span> : formatCount(value);

const COLUMNS: Column<Row>[] = [
  {
    header: 'Segment',
    width: '30%',
    cell: ({ Name, Description, defined }) => (
      <>
        <strong>{Name}</strong>
        <div class="muted small">
          {defined ? Description : 'Not defined; discovers only itself'}
        </div>
      </>
    ),
  },
  {
    header: 'Ranges',
    cell: ({ CIDRs }) =>
      CIDRs?.length ? <Tags tags={CIDRs} max={4} /> : <span class="muted">None</span>,
  },
  { header: 'Nodes', align: 'right', cell: (row) => count(row.Nodes) },
  { header: 'Instances', align: 'right', cell: (row) => count(row.Instances) },
];

function OwnSegment() {
  const self = usePolled<{ Segment: string; Restricted: boolean; Discover: string[] | null }>(
    '/v1/segments/self',
    15_000,
  ).data;
  if (!self?.Restricted) return null;
  return (
    <Notice title={`Your requests come from the segment ${self.Segment}.`}>
      Other pages show only the nodes and services of {self.Discover?.join(', ') || self.Segment}.
    </Notice>
  );
}

export default function Segments() {
  const segments = useLive<Segment[]>('/v1/segments');
  const members = usePolled<Members[]>(
    segments.data?.length ? '/v1/segments/members' : null,
    15_000,
  );
  const recount = members.refresh;
  useEffect(() => recount(), [recount, segments.index]);
  const canWrite = useCanWrite('operator');
  const [open, setOpen] = useState<[typeof EditDialog, Row]>();
  const rows = rowsOf(segments.data ?? [], members.data ?? []);
  const paged = useLocalPages(rows);
  const actions: Column<Row> = {
    header: 'Actions',
    hideHeader: true,
    align: 'right',
    // Metadata can name a segment that cannot be defined.
    cell: (row) =>
      NAME.test(row.Name) && (
        <span class="button-group">
          <Button
            small
            icon={Download}
            label={`Download nftables rules for ${row.Name}`}
            onClick={() => setOpen([RulesDialog, row])}
          >
            nftables
          </Button>
          {canWrite && (
            <Button
              small
              variant="ghost"
              icon={Pencil}
              label={`Edit ${row.Name}`}
              onClick={() => setOpen([EditDialog, row])}
            />
          )}
          {canWrite && (
            <Button
              small
              variant="ghost"
              icon={Trash2}
              label={`Delete ${row.Name}`}
              disabled={!row.defined}
              onClick={() => setOpen([DeleteDialog, row])}
            />
          )}
        </span>
      ),
  };
  const create = canWrite && segments.data && (
    <Button variant="primary" icon={Plus} onClick={() => setOpen([EditDialog, BLANK])}>
      Create segment
    </Button>
  );
  const empty = (
    <Empty
      icon={Network}
      title="No segments"
      action={
        canWrite && (
          <Button onClick={() => setOpen([EditDialog, BLANK])}>Add the first segment</Button>
        )
      }
    >
      Discovery is not restricted. A node joins a segment by its address, or with the metadata key{' '}
      <code>consul-network-segment</code>.
    </Empty>
  );
  const [Dialog, row] = open ?? [];
  return (
    <>
      <PageHeader
        title="Segments"
        description="Network segments limit which nodes and services a caller can discover, in all namespaces."
        actions={create}
      />
      <OwnSegment />
      <Card flush>
        <Async resource={segments} empty={empty} requires="operator:read">
          {() => (
            <Table
              label="Segments"
              columns={[...COLUMNS, actions]}
              rows={paged.rows}
              rowKey={({ Name }) => Name}
            />
          )}
        </Async>
        <Pager paged={paged} />
      </Card>
      {!!segments.data?.length && <Matrix rows={rows} />}
      {Dialog && (
        <Dialog
          row={row!}
          rows={rows.filter(({ Name }) => NAME.test(Name))}
          onClose={() => setOpen(undefined)}
        />
      )}
    </>
  );
}
