import { Download, FileQuestion, Undo2 } from 'lucide-preact';
import { useMemo } from 'preact/hooks';
import {
  Button,
  Card,
  Editor,
  Empty,
  LinkButton,
  Pager,
  Table,
  type Column,
} from '../../../components';
import { download, formatBytes, fromBase64, usePaged, withQuery } from '../../../lib';
import { Concealed } from '../Concealed';
import { detectFormat } from '../format';
import { editHref } from '../keys';
import { KeyLink } from '../parts';
import { toEntry, type RawEntry } from '../store';
import { decode } from '../value';
import { fileName } from '../ValueForm';
import { describePoint, historyPath, pointQuery, rollbackNeed } from './api';
import { Retained } from './Retained';
import type { Target } from './RollbackDialog';

function OldValue({ raw }: { raw: RawEntry }) {
  const { bytes, flags } = useMemo(() => toEntry(raw), [raw]);
  const { text, encoding } = useMemo(() => decode(bytes), [bytes]);
  const isText = encoding === 'text';
  return (
    <div class="card-body">
      <Concealed name={raw.Key}>
        <Editor
          label="Earlier value"
          readOnly
          value={text}
          placeholder="Empty value"
          language={isText ? detectFormat(raw.Key, text) : 'text'}
        />
        <div class="row spread">
          <span class="muted small">
            {formatBytes(bytes.length)}
            {!isText && ' in hex'}, flags {flags}, modify index {raw.ModifyIndex}
          </span>
          <Button
            variant="ghost"
            small
            icon={Download}
            onClick={() => download(fileName(raw.Key), bytes)}
          >
            Download
          </Button>
        </div>
      </Concealed>
    </div>
  );
}

/** A key or prefix as it was at an earlier point. */
export function Snapshot({ scope, point, onRollback }: Target & { onRollback: () => void }) {
  const entries = usePaged<RawEntry>(historyPath('kv', scope, pointQuery(point)), {
    mode: 0,
    limit: 25,
    keepPrevious: false,
  });
  const columns: Column<RawEntry>[] = [
    {
      header: 'Key',
      cell: (e) => <KeyLink name={e.Key} href={editHref(e.Key, { tab: 'history', at: point })} />,
    },
    { header: 'Size', align: 'right', cell: (e) => formatBytes(fromBase64(e.Value ?? '').length) },
    { header: 'Modify index', align: 'right', cell: (e) => e.ModifyIndex },
  ];
  const title = scope.key === undefined ? 'No keys existed then' : 'The key did not exist then';
  return (
    <Card
      flush
      title={`As of ${describePoint(point)}`}
      actions={
        <>
          <LinkButton small href={withQuery({ at: undefined })}>
            Back to changes
          </LinkButton>
          <Button
            small
            icon={Undo2}
            needs={rollbackNeed(scope)}
            disabled={!entries.data}
            onClick={onRollback}
          >
            Roll back to this point
          </Button>
        </>
      }
    >
      <Retained
        resource={entries}
        empty={
          <Empty icon={FileQuestion} title={title}>
            Go back to the changes, and choose another point.
          </Empty>
        }
      >
        {(rows) =>
          scope.key === undefined ? (
            <Table label="Earlier keys" columns={columns} rows={rows} rowKey={(e) => e.Key} />
          ) : (
            <OldValue raw={rows[0]!} />
          )
        }
      </Retained>
      <Pager paged={entries} />
    </Card>
  );
}
