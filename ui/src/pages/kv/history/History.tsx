import { History as HistoryIcon, Undo2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import {
  Async,
  Button,
  Card,
  Empty,
  Form,
  LinkButton,
  Pager,
  RelativeTime,
  Skeleton,
  Table,
  TextField,
  type Column,
} from '../../../components';
import {
  formatBytes,
  plural,
  setQuery,
  shortDuration,
  usePaged,
  useQueryParam,
  withQuery,
} from '../../../lib';
import { editHref, isAmbiguous, parentOf, showName } from '../keys';
import { KeyLink } from '../parts';
import {
  historyPath,
  isIndex,
  rollbackNeed,
  ruleFor,
  useRules,
  type Change,
  type Scope,
} from './api';
import { Author } from './Author';
import { ChangeDialog } from './ChangeDialog';
import { RollbackDialog, type Target } from './RollbackDialog';
import { EnableHistory, Rules } from './Rules';
import { Snapshot } from './Snapshot';

const OPS = {
  create: ['Created', 'passing'],
  update: ['Updated', 'info'],
  delete: ['Deleted', 'critical'],
};

/** Accepts an index, or a date and time; without a zone, the time is local. */
function PointForm() {
  const [text, setText] = useState('');
  const [error, setError] = useState<string>();
  function submit() {
    const typed = text.trim();
    if (isIndex(typed)) return setQuery({ at: typed });
    const date = new Date(typed.replace(' ', 'T'));
    if (/^\d{4}-\d\d-\d\d[T ]\d/.test(typed) && date.getTime() > 0)
      setQuery({ at: date.toISOString() });
    else setError('Enter an index, or a time such as 2030-01-31 14:00.');
  }
  return (
    <Form class="row" onSubmit={submit}>
      <TextField
        label="Index or time"
        hideLabel
        placeholder="Index or YYYY-MM-DD hh:mm"
        size={26}
        value={text}
        onChange={setText}
        error={error}
      />
      <Button type="submit">View as of</Button>
    </Form>
  );
}

/** `latest` is the index of the current state, to which there is nothing to roll back. */
function columnsFor(
  scope: Scope,
  latest: number,
  onRollback: (target: Target) => void,
): Column<Change>[] {
  const key: Column<Change> = {
    header: 'Key',
    cell: (c) => <KeyLink name={c.Key} href={editHref(c.Key, { tab: 'history' })} />,
  };
  function actions({ Key, Index, Op }: Change) {
    if (isAmbiguous(Key)) return null;
    const which = `${showName(Key)} at index ${Index}`;
    return (
      <span class="kv-buttons">
        {Op === 'delete' ? (
          <Button
            small
            icon={Undo2}
            label={`Restore ${which}`}
            needs={rollbackNeed({ key: Key })}
            onClick={() => onRollback({ scope: { key: Key }, point: String(Index - 1) })}
          >
            Restore
          </Button>
        ) : (
          Index !== latest && (
            <Button
              small
              icon={Undo2}
              label={
                scope.key === undefined
                  ? `Roll back folder to here, index ${Index}`
                  : `Roll back to index ${Index}`
              }
              needs={rollbackNeed(scope)}
              onClick={() => onRollback({ scope, point: String(Index) })}
            >
              {scope.key === undefined ? 'Roll back folder to here' : 'Roll back'}
            </Button>
          )
        )}
        <LinkButton
          small
          label={`Diff of ${which}`}
          href={withQuery({ change: Index, key: scope.key === undefined && Key })}
        >
          Diff
        </LinkButton>
      </span>
    );
  }
  return [
    ...(scope.key === undefined ? [key] : []),
    {
      header: 'Change',
      cell: (c) => <span class={`badge tone-${OPS[c.Op][1]}`}>{OPS[c.Op][0]}</span>,
    },
    { header: 'When', cell: (c) => <RelativeTime time={c.Time} /> },
    { header: 'Author', cell: (c) => <Author change={c} /> },
    {
      header: 'Size',
      align: 'right',
      optional: true,
      cell: (c) => c.Op !== 'delete' && <span class="nowrap">{formatBytes(c.Size)}</span>,
    },
    {
      header: 'Index',
      align: 'right',
      cell: (c) => (
        <a
          class="nowrap"
          href={withQuery({ at: c.Index })}
          aria-label={`View as of index ${c.Index}`}
        >
          {c.Index}
        </a>
      ),
    },
    { header: 'Actions', hideHeader: true, align: 'right', cell: actions },
  ];
}

/** The History tab of a key or folder. `?at=` shows an earlier point, and `?change=` one diff. */
export function History({ scope }: { scope: Scope }) {
  const name = scope.key ?? scope.prefix;
  const [at] = useQueryParam('at');
  const [change] = useQueryParam('change');
  const [changedKey] = useQueryParam('key');
  const [target, setTarget] = useState<Target>();
  const rules = useRules();
  const rule = ruleFor(rules.data, name);
  const changes = usePaged<Change>(historyPath('changes', scope), { limit: 25 });
  const closeChange = () => setQuery({ change: undefined, key: undefined });
  const diffKey = scope.key ?? changedKey;

  // ACLs may hide a rule from a token that can read its changes.
  if (!rule && changes.data?.length === 0) {
    if (rules.loading)
      return (
        <Card flush>
          <Skeleton />
        </Card>
      );
    if (scope.key === undefined && rules.data?.some(({ Prefix }) => Prefix.startsWith(name))) {
      return (
        <Rules
          prefix={name}
          description="Only parts of this folder have a history. Select a prefix to see its changes."
        />
      );
    }
    return (
      <Card flush>
        <EnableHistory prefix={scope.prefix ?? (parentOf(name) || name)} />
      </Card>
    );
  }
  const retention =
    rule &&
    `Keeps up to ${plural(rule.MaxVersions, 'version')} per key for ${shortDuration(rule.MaxAge)}.`;
  return (
    <>
      {at ? (
        <Snapshot scope={scope} point={at} onRollback={() => setTarget({ scope, point: at })} />
      ) : (
        <Card
          flush
          title={name ? `Changes to ${showName(name)}` : 'Changes'}
          description={retention}
          actions={<PointForm />}
        >
          <Async
            resource={changes}
            requires="key:read"
            empty={
              <Empty icon={HistoryIcon} title="No changes recorded">
                History is enabled. The next change will appear here.
              </Empty>
            }
          >
            {(rows) => (
              <Table
                label="Changes"
                columns={columnsFor(scope, changes.page === 1 ? rows[0]!.Index : 0, setTarget)}
                rows={rows}
                rowKey={(c) => `${c.Index} ${c.Key}`}
              />
            )}
          </Async>
          <Pager paged={changes} />
        </Card>
      )}
      {isIndex(change) && diffKey && !isAmbiguous(diffKey) && (
        <ChangeDialog
          name={diffKey}
          index={Number(change)}
          onClose={closeChange}
          onRollback={(next) => (closeChange(), setTarget(next))}
        />
      )}
      {target && (
        <RollbackDialog
          {...target}
          folder={scope.key === undefined ? scope : undefined}
          onClose={() => setTarget(undefined)}
        />
      )}
    </>
  );
}
