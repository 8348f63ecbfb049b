import { Eye, Trash2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import {
  Async,
  Button,
  Card,
  Confirm,
  Conflict,
  Diff,
  Editor,
  Failure,
  Notice,
  PageHeader,
  StatusBadge,
  Table,
  Tag,
  toast,
  type Column,
} from '../../components';
import {
  api,
  apiPath,
  href,
  navigate,
  useAction,
  useDenial,
  useFetch,
  type Needs,
} from '../../lib';
import { nameText } from '../mesh/name';
import { useEntryDraft } from './draft';
import { entryHref, entryNeeds, entryPath, isMet, KINDS, toText, type Condition } from './model';

interface Props {
  kind: string;
  name: string;
  ns: string;
}

const CONDITIONS: Column<Condition>[] = [
  {
    header: 'Condition',
    cell: (c) => (
      <StatusBadge status={isMet(c) ? 'passing' : 'critical'}>
        {c.Type}: {c.Status}
      </StatusBadge>
    ),
  },
  { header: 'Reason', width: '22%', cell: (c) => c.Reason },
  {
    header: 'Resource',
    width: '22%',
    cell: ({ Resource: r }) =>
      r?.Name && (
        <a href={entryHref(r.Kind, r.Name, r.Namespace || undefined)}>
          {r.Name}
          {r.SectionName && `, listener ${r.SectionName}`}
        </a>
      ),
  },
  { header: 'Message', cell: (c) => c.Message },
];

/** Loads them by itself, because live updates have no headers. */
function Warnings({ path }: { path: string }) {
  const { warnings } = useFetch(path);
  if (!warnings?.length) return null;
  return (
    <Notice tone="warning" title="Part of this entry does not work as written.">
      <ul>
        {warnings.map((each) => (
          <li key={each}>{each}</li>
        ))}
      </ul>
    </Notice>
  );
}

function DeleteDialog({
  kind,
  name,
  ns,
  cas,
  onClose,
}: Props & { cas: number; onClose: () => void }) {
  async function remove() {
    if (!(await api.delete<boolean>(apiPath(entryPath(kind, name, ns), { cas })))) {
      throw new Error('Not deleted: the entry was changed. Cancel, and review it first.');
    }
    toast.success(`Deleted ${kind} ${name}.`);
    navigate(href(['config']), { force: true });
  }
  return (
    <Confirm
      title="Delete config entry"
      confirmLabel="Delete entry"
      onConfirm={remove}
      onClose={onClose}
    >
      This deletes the {kind} entry <strong>{name}</strong>.
      {!['catalog-entry', 'scorecard'].includes(kind) && ' Proxies apply the change at once.'}
    </Confirm>
  );
}

function EntryForm({ edit, needs }: { edit: ReturnType<typeof useEntryDraft>; needs: Needs }) {
  const { stored, draft, conflict, revealed } = edit;
  const save = useAction(edit.save);
  const denial = useDenial(needs);
  return (
    <div class="stack">
      {stored === null && !draft?.base && (
        <Notice title="This entry does not exist yet.">Adapt the starter and save it.</Notice>
      )}
      {draft &&
        !save.busy &&
        stored !== undefined &&
        draft.base?.ModifyIndex !== stored?.ModifyIndex && (
          <Notice tone="warning">
            The stored entry has changed. Save to compare the versions.
          </Notice>
        )}
      <Editor
        label="Config entry"
        language="json"
        value={edit.text}
        diagnostics={draft?.problems}
        readOnly={save.busy}
        onChange={edit.change}
        onSave={() => denial ?? save.run()}
      />
      {denial && <Notice title="Read-only.">{denial}</Notice>}
      <Failure title="Not saved." error={save.error} />
      <div class="actions">
        {edit.reveal && (
          <Button icon={Eye} onClick={edit.reveal}>
            Reveal private key
          </Button>
        )}
        {draft && <Button onClick={() => (save.reset(), edit.discard())}>Discard changes</Button>}
        <Button
          variant="primary"
          busy={save.busy}
          disabled={!!denial || (!!stored && !draft)}
          onClick={save.run}
        >
          Save
        </Button>
      </div>
      {conflict && (
        <Conflict
          noun="entry"
          deleted={!conflict.theirs}
          diff={
            <Diff
              label="Conflict"
              language="json"
              before={conflict.theirs ? toText(conflict.theirs, revealed) : ''}
              after={toText(conflict.mine, revealed)}
              beforeLabel="Theirs"
              afterLabel="Mine"
            />
          }
          onKeepMine={() => edit.write(conflict.mine, conflict.theirs)}
          onTakeTheirs={edit.discard}
          onClose={edit.closeConflict}
        />
      )}
    </div>
  );
}

export function EntryPage({ kind, name, ns }: Props) {
  const edit = useEntryDraft(kind, name, ns);
  const { stored } = edit;
  const [deleting, setDeleting] = useState<number>();
  const conditions = stored?.Status?.Conditions;
  const needs = entryNeeds(kind, name);
  const editable = stored !== undefined || edit.draft;
  return (
    <>
      <PageHeader
        title={nameText({ name, ns })}
        crumbs={[{ label: 'Config entries', href: href(['config']) }]}
        badge={<Tag href={href(['config'], { kind })}>{kind}</Tag>}
        description={KINDS.get(kind)?.[0]}
        actions={
          stored && (
            <Button icon={Trash2} needs={needs} onClick={() => setDeleting(stored.ModifyIndex)}>
              Delete
            </Button>
          )
        }
      />
      {stored && <Warnings key={stored.ModifyIndex} path={entryPath(kind, name, ns)} />}
      {!!conditions?.length && (
        <Card title="Status" flush>
          <Table
            label="Status conditions"
            columns={CONDITIONS}
            rows={conditions}
            rowKey={(c) => conditions.indexOf(c)}
          />
        </Card>
      )}
      <Card>
        <Async resource={{ ...edit.live, data: editable }}>
          {() => <EntryForm edit={edit} needs={needs} />}
        </Async>
      </Card>
      {deleting !== undefined && (
        <DeleteDialog
          kind={kind}
          name={name}
          ns={ns}
          cas={deleting}
          onClose={() => setDeleting(undefined)}
        />
      )}
    </>
  );
}
