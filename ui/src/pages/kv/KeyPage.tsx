import { FileQuestion, History as HistoryIcon, Plus, Trash2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import {
  Async,
  Button,
  Card,
  CopyButton,
  Empty,
  KeyValues,
  LinkButton,
  Notice,
  PageHeader,
  StatusBadge,
  Tabs,
  toast,
} from '../../components';
import {
  formatBytes,
  kvHref,
  navigate,
  need,
  openLogin,
  useLeaveGuard,
  useQueryParam,
} from '../../lib';
import { LockHolder } from '../sessions/LockHolder';
import { Concealed } from './Concealed';
import { ConflictDialog } from './ConflictDialog';
import { DeleteKeyDialog } from './DeleteDialogs';
import { useEdit } from './draft';
import { LastChange } from './history/Author';
import { History } from './history/History';
import { crumbsTo, editHref, parentOf, showName } from './keys';
import { useEntry, type Entry } from './store';
import { ValueForm } from './ValueForm';

function Details({ entry }: { entry: Entry }) {
  return (
    <div class="stack">
      <Card title="Details">
        <KeyValues
          items={[
            ['Size', formatBytes(entry.bytes.length)],
            ['Create index', entry.CreateIndex],
            ['Modify index', entry.ModifyIndex],
            entry.LockIndex > 0 && ['Lock index', entry.LockIndex],
          ]}
        />
        <LastChange name={entry.Key} index={entry.ModifyIndex} />
      </Card>
      {entry.Session && <LockHolder id={entry.Session} />}
    </div>
  );
}

/** Owns the draft, so that it survives tab changes, errors and a new login. */
export function KeyPage({ name }: { name: string }) {
  const [tab] = useQueryParam('tab', 'value');
  const live = useEntry(name);
  const edit = useEdit(name, live);
  const [deleting, setDeleting] = useState<Entry>();
  useLeaveGuard(edit.dirty);
  const entry = live.data;
  const folder = parentOf(name);
  const { conflict } = edit;

  const announce = (saved: boolean) => (saved && toast.success(`Saved ${showName(name)}.`), saved);
  const missing = (
    <Empty
      icon={FileQuestion}
      title="This key does not exist"
      action={
        <>
          <LinkButton icon={HistoryIcon} href={editHref(name, { tab: 'history' })}>
            Restore from history
          </LinkButton>
          <Button
            variant="primary"
            icon={Plus}
            needs={need('key:write', name)}
            onClick={() => edit.change(edit.draft)}
          >
            Create this key
          </Button>
        </>
      }
    >
      It was deleted, or has not been created yet.
    </Empty>
  );

  const editor = (
    <>
      {edit.outdated && (
        <Notice
          tone="warning"
          title={`This key was ${entry ? 'changed' : 'deleted'} while you were editing.`}
          action={
            <Button small onClick={() => edit.setConflict({ theirs: entry ?? null })}>
              Compare
            </Button>
          }
        >
          Your draft is kept.
        </Notice>
      )}
      {(live.error || live.stale) && (
        <Notice
          tone="warning"
          title="The value may be out of date."
          action={
            live.error?.forbidden && (
              <Button small onClick={openLogin}>
                Log in
              </Button>
            )
          }
        >
          {live.error?.message ?? 'The cluster has no leader.'}
        </Notice>
      )}
      <div class="kv-layout">
        <Concealed name={name} shown={edit.dirty}>
          <ValueForm
            name={name}
            draft={edit.draft}
            content={edit.content}
            onChange={edit.change}
            onSave={(content) => edit.save(content).then(announce)}
            saveLabel="Save"
            canSave={edit.dirty}
          >
            {edit.dirty && (
              <Button onClick={() => confirm('Discard your unsaved changes?') && edit.discard()}>
                Discard
              </Button>
            )}
          </ValueForm>
        </Concealed>
        {entry && <Details entry={entry} />}
      </div>
    </>
  );

  return (
    <>
      <PageHeader
        title={showName(name.slice(folder.length))}
        crumbs={crumbsTo(folder)}
        badge={
          <>
            <CopyButton text={name} label="Copy full key" />
            {entry?.Session && <StatusBadge status="info">Locked</StatusBadge>}
            {edit.dirty && <StatusBadge status="warning">Unsaved changes</StatusBadge>}
          </>
        }
        actions={
          entry && (
            <Button
              icon={Trash2}
              needs={need('key:write', name)}
              onClick={() => setDeleting(entry)}
            >
              Delete key
            </Button>
          )
        }
      />
      <Tabs
        label="Key"
        current={tab === 'history' ? tab : 'value'}
        tabs={[
          { id: 'value', label: 'Value', href: editHref(name) },
          { id: 'history', label: 'History', href: editHref(name, { tab: 'history' }) },
        ]}
      />
      {tab === 'history' ? (
        <History scope={{ key: name }} />
      ) : entry || edit.dirty ? (
        editor
      ) : (
        <Card flush>
          <Async resource={live} empty={missing} requires="key:read">
            {() => null}
          </Async>
        </Card>
      )}
      {conflict && (
        <ConflictDialog
          name={name}
          theirs={conflict.theirs}
          mine={edit.mine(conflict.theirs)}
          onKeepMine={() => edit.overwrite(conflict.theirs).then(announce)}
          onTakeTheirs={edit.discard}
          onClose={() => edit.setConflict(undefined)}
        />
      )}
      {deleting && (
        <DeleteKeyDialog
          entry={{ ...deleting, Size: deleting.bytes.length }}
          onClose={() => setDeleting(undefined)}
          onDeleted={() => navigate(kvHref(folder), { force: true })}
        />
      )}
    </>
  );
}
