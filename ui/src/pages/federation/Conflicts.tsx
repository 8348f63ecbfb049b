import { CircleCheck, Download, EyeOff } from 'lucide-preact';
import { useEffect, useRef } from 'preact/hooks';
import {
  Async,
  Button,
  Card,
  Empty,
  Pager,
  RelativeTime,
  StatusBadge,
  Table,
  type Column,
} from '../../components';
import {
  DEFAULT_NS,
  downloadCsv,
  formatBytes,
  fromBase64,
  kvHref,
  printableText,
  useDc,
  usePaged,
} from '../../lib';
import { Concealed } from '../kv/Concealed';
import type { Conflict } from './model';

const PAGE_SIZE = 25;
const PREVIEW_LENGTH = 120;

function Value({ conflict: { Deleted, Type, Key, Namespace, Value } }: { conflict: Conflict }) {
  if (Deleted || Type !== 'key') return <span class="muted">{Deleted ? 'Deletion' : '–'}</span>;
  const bytes = fromBase64(Value ?? '');
  const text = printableText(bytes);
  if (!text)
    return (
      <span class="muted">{text === '' ? 'Empty' : `Binary, ${formatBytes(bytes.length)}`}</span>
    );
  return (
    <Concealed name={Key} ns={Namespace ?? DEFAULT_NS}>
      <span class="mono">
        {text.length > PREVIEW_LENGTH ? `${text.slice(0, PREVIEW_LENGTH)}…` : text}
      </span>
    </Concealed>
  );
}

const COLUMNS: Column<Conflict>[] = [
  {
    header: 'Key',
    width: '24%',
    cell: ({ Type, Key, Namespace }) => (
      <>
        {Type === 'key' ? (
          <a href={kvHref(Key, undefined, Namespace ?? DEFAULT_NS)}>{Key}</a>
        ) : (
          `${Type} ${Key}`
        )}
        {Namespace && <div class="muted small">Namespace {Namespace}</div>}
      </>
    ),
  },
  {
    header: 'Kind',
    cell: ({ Kind }) =>
      Kind === 'lost' ? (
        <StatusBadge status="critical">Lost write</StatusBadge>
      ) : (
        <StatusBadge status="warning">Conflict</StatusBadge>
      ),
  },
  { header: 'Losing value', cell: (conflict) => <Value conflict={conflict} /> },
  { header: 'Winner', cell: ({ Winner }) => Winner },
  { header: 'Written', align: 'right', cell: ({ Time }) => <RelativeTime time={Time} /> },
];

const csvRows = (conflicts: Conflict[]) => [
  ['ID', 'Kind', 'Type', 'Key', 'Time', 'Winner', 'Deleted', 'Value', 'Encoding', 'Namespace'],
  ...conflicts.map(({ ID, Kind, Type, Key, Time, Winner, Deleted, Value, Namespace }) => {
    const text = printableText(fromBase64(Value ?? ''));
    const value = text === undefined ? [Value, 'base64'] : [text, 'text'];
    return [ID, Kind, Type, Key, Time, Winner, String(Deleted), ...value, Namespace ?? DEFAULT_NS];
  }),
];

/** `count` comes from the replication status. */
export function Conflicts({ count }: { count: number }) {
  const dc = useDc();
  const path = count > 0 ? '/v1/browse/conflicts' : null;
  const list = usePaged<Conflict>(path, { limit: PAGE_SIZE, mode: 0 });
  const { data, refresh } = list;
  const seen = useRef(count);
  useEffect(() => {
    if (seen.current !== count) refresh();
    seen.current = count;
  }, [count, refresh]);

  const actions = !!data?.length && (
    <Button small icon={Download} onClick={() => downloadCsv(`conflicts-${dc}.csv`, csvRows(data))}>
      Export page
    </Button>
  );
  const hidden = (
    <Empty icon={EyeOff} title="No entries that you may read">
      Listing a conflict requires read access to its key or object.
    </Empty>
  );
  return (
    <Card
      title="Conflicts and lost writes"
      description={`Writes that ${dc} accepted and another datacenter overruled, oldest first.`}
      actions={actions}
      flush
    >
      {count === 0 && (
        <Empty icon={CircleCheck} title="No conflicts or lost writes">
          A write that another datacenter overrules appears here.
        </Empty>
      )}
      <Async resource={list} empty={hidden} requires="operator:read">
        {(rows) => (
          <Table
            label="Conflicts and lost writes"
            columns={COLUMNS}
            rows={rows}
            rowKey={(c) => c.ID}
          />
        )}
      </Async>
      <Pager paged={list} label="Conflict pages" />
    </Card>
  );
}
