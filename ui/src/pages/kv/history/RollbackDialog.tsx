import { useLayoutEffect, useState } from 'preact/hooks';
import {
  Button,
  Modal,
  Notice,
  Pager,
  Segmented,
  Skeleton,
  Table,
  toast,
  type Column,
} from '../../../components';
import { api, ApiError, errorText, formatCount, plural, useAction, usePaged } from '../../../lib';
import { showName } from '../keys';
import { ContentDiff, Name } from '../parts';
import { confirmUnchecked, refusesCas, toEntry } from '../store';
import {
  describePoint,
  historyPath,
  pointQuery,
  type Difference,
  type Point,
  type Scope,
} from './api';
import { Retained } from './Retained';

export interface Target {
  scope: Scope;
  point: Point;
}

interface Counts {
  Index: number;
  Created: number;
  Updated: number;
  Deleted: number;
}

const total = (counts: Counts) => counts.Created + counts.Updated + counts.Deleted;

function effect({ Before, After }: Difference) {
  if (!Before) return 'Deleted';
  if (!After) return 'Restored';
  return Before.Value === After.Value && Before.Flags === After.Flags
    ? 'Unchanged (only the lock differs)'
    : 'Reverted';
}

const COLUMNS: Column<Difference>[] = [
  { header: 'Key', cell: (row) => <span class="kv-name">{showName(row.Key)}</span> },
  { header: 'Will be', cell: effect },
];

function Preview({ scope, point }: Target) {
  const rows = usePaged<Difference>(historyPath('diff', scope, { from: point, reveal: true }), {
    mode: 0,
    limit: 8,
  });
  if (scope.key === undefined) {
    return (
      <div class="kv-box">
        <Retained resource={rows}>
          {(items) => (
            <Table label="Affected keys" columns={COLUMNS} rows={items} rowKey={(row) => row.Key} />
          )}
        </Retained>
        <Pager paged={rows} label="Pages of affected keys" />
      </div>
    );
  }
  return (
    <Retained resource={rows}>
      {([row]) => (
        <ContentDiff
          label="Rollback"
          name={scope.key}
          before={row!.After && toEntry(row!.After)}
          after={row!.Before && toEntry(row!.Before)}
          beforeLabel="Now"
          afterLabel="After rollback"
        />
      )}
    </Retained>
  );
}

interface RollbackProps extends Target {
  /** Offered as an alternative to a key, for example to undo a recursive delete. */
  folder?: Scope;
  onClose: () => void;
}

const SCOPES = [
  { value: 'key', label: 'This key' },
  { value: 'folder', label: 'Whole folder' },
];

/** Shows a dry run, and applies it only if nothing in scope has changed since. */
export function RollbackDialog({ point, folder, onClose, ...initial }: RollbackProps) {
  const [scope, setScope] = useState(initial.scope);
  const path = historyPath('rollback', scope, pointQuery(point));
  const [attempt, setAttempt] = useState(0);
  const [plan, setPlan] = useState<{ counts?: Counts; error?: string }>({});
  useLayoutEffect(() => {
    let active = true;
    setPlan({});
    api.put<Counts>(`${path}&dry-run`).then(
      (counts) => active && setPlan({ counts }),
      (error) => active && setPlan({ error: errorText(error) }),
    );
    return () => void (active = false);
  }, [path, attempt]);

  const { counts } = plan;
  const apply = useAction(async () => {
    try {
      const done = await api.put<Counts>(`${path}&cas=${counts!.Index}`).catch((error: unknown) => {
        if (!refusesCas(error)) throw error;
        confirmUnchecked('Roll back');
        return api.put<Counts>(path);
      });
      toast.success(`Rolled back ${plural(total(done), 'key')} to ${describePoint(point)}.`);
      onClose();
    } catch (error) {
      if (!(error instanceof ApiError && error.status === 409)) throw error;
      setAttempt(attempt + 1);
      throw new Error(`Nothing was rolled back. Review the new preview. ${error.message}`, {
        cause: error,
      });
    }
  });
  const name = scope.key ?? scope.prefix;
  const changes = counts ? total(counts) : 0;
  return (
    <Modal title={`Roll back to ${describePoint(point)}`} wide onClose={onClose}>
      <div class="stack">
        {folder && initial.scope.key !== undefined && (
          <div class="row">
            <Segmented
              label="Scope"
              options={SCOPES}
              value={scope.key === undefined ? 'folder' : 'key'}
              onChange={(value) => setScope(value === 'key' ? initial.scope : folder)}
            />
          </div>
        )}
        {!counts && !plan.error && <Skeleton rows={2} />}
        {counts && changes === 0 && (
          <Notice>Nothing to roll back: the values are the same now.</Notice>
        )}
        {counts && changes > 0 && (
          <>
            <p>
              Rolling back {name ? <Name name={name} /> : 'all keys'} changes{' '}
              <strong>{plural(changes, 'key')}</strong>: {formatCount(counts.Created)} restored,{' '}
              {formatCount(counts.Updated)} reverted, {formatCount(counts.Deleted)} deleted. The
              rollback is atomic and is recorded in the history.
            </p>
            <Preview scope={scope} point={point} />
          </>
        )}
        {(plan.error ?? apply.error) && (
          <Notice
            tone="critical"
            action={
              plan.error && (
                <Button small onClick={() => setAttempt(attempt + 1)}>
                  Retry
                </Button>
              )
            }
          >
            {plan.error ?? apply.error}
          </Notice>
        )}
        <div class="actions">
          <Button onClick={onClose}>Cancel</Button>
          <Button
            variant="danger"
            busy={apply.busy}
            disabled={changes === 0}
            onClick={() => apply.run()}
          >
            Roll back{changes > 0 && ` ${plural(changes, 'key')}`}
          </Button>
        </div>
      </div>
    </Modal>
  );
}
