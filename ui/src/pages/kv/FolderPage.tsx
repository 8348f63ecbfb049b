import { FolderOpen, FolderPlus, Plus, SlidersHorizontal, Trash2 } from 'lucide-preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import {
  Button,
  Card,
  Empty,
  FilterBar,
  LinkButton,
  PageHeader,
  SearchInput,
  Tabs,
} from '../../components';
import { href, kvHref, navigate, need, useQueryParam } from '../../lib';
import { CreateFolderDialog } from './CreatePage';
import { DeleteFolderDialog } from './DeleteDialogs';
import { History } from './history/History';
import { Rules } from './history/Rules';
import { createHref, crumbsTo, parentOf, showName } from './keys';
import { Schemas } from './Schemas';
import { SearchResults } from './Search';
import { Tree } from './Tree';

function Keys({ prefix }: { prefix: string }) {
  const [q, setQ] = useQueryParam('q');
  const empty = (
    <Empty
      icon={FolderOpen}
      title={prefix ? 'This folder is empty' : 'No keys yet'}
      action={
        <LinkButton needs={need('key:write-any')} href={createHref(prefix)}>
          Create the first key
        </LinkButton>
      }
    >
      Keys hold configuration, feature flags and locks. Only keys that you may read are listed.
    </Empty>
  );
  return (
    <>
      <FilterBar>
        <SearchInput label="Search keys and values" value={q} onChange={setQ} />
        <LinkButton variant="ghost" icon={SlidersHorizontal} href={href(['search'], { q, prefix })}>
          Search options
        </LinkButton>
      </FilterBar>
      {q ? (
        <SearchResults query={{ q, prefix }} />
      ) : (
        <>
          <Card flush>
            <Tree prefix={prefix} empty={empty} />
          </Card>
          <p class="muted small wide-only">
            <kbd>↑</kbd> <kbd>↓</kbd> move, <kbd>→</kbd> <kbd>←</kbd> expand and collapse,{' '}
            <kbd>Enter</kbd> opens
          </p>
        </>
      )}
    </>
  );
}

export function FolderPage({ prefix }: { prefix: string }) {
  const [tab] = useQueryParam('tab');
  // A history rule's prefix need not be a folder.
  const [historyPrefix] = useQueryParam('prefix', prefix);
  const [dialog, setDialog] = useState<'create' | 'delete'>();
  useLayoutEffect(() => {
    if (tab === 'gitops') navigate(href(['gitops']), { replace: true });
  }, [tab]);
  const close = () => setDialog(undefined);
  const parent = parentOf(prefix);
  const views = { history: 'History', rules: 'Retention rules', schemas: 'Schemas' };
  const tabs = Object.entries(views);
  const current = tabs.some(([id]) => id === tab) ? tab : 'keys';
  return (
    <>
      <PageHeader
        title={prefix ? showName(prefix.slice(parent.length)) : 'Key/Value'}
        crumbs={prefix ? crumbsTo(parent) : undefined}
        actions={
          <>
            {prefix && (
              <Button
                icon={Trash2}
                needs={need('key:write-prefix', prefix)}
                onClick={() => setDialog('delete')}
              >
                Delete folder
              </Button>
            )}
            <Button
              needs={need('key:write-any')}
              icon={FolderPlus}
              onClick={() => setDialog('create')}
            >
              Create folder
            </Button>
            <LinkButton
              needs={need('key:write-any')}
              variant="primary"
              icon={Plus}
              href={createHref(prefix)}
            >
              Create key
            </LinkButton>
          </>
        }
      />
      <Tabs
        label="Folder"
        current={current}
        tabs={[
          { id: 'keys', label: 'Keys', href: kvHref(prefix) },
          ...tabs.map(([id, label]) => ({ id, label, href: kvHref(prefix, { tab: id }) })),
        ]}
      />
      {current === 'keys' && <Keys prefix={prefix} />}
      {current === 'history' && <History scope={{ prefix: historyPrefix }} />}
      {current === 'rules' && <Rules prefix={prefix} />}
      {current === 'schemas' && <Schemas prefix={prefix} />}
      {dialog === 'create' && <CreateFolderDialog folder={prefix} onClose={close} />}
      {dialog === 'delete' && (
        <DeleteFolderDialog
          prefix={prefix}
          onClose={close}
          onDeleted={() => navigate(kvHref(parent))}
        />
      )}
    </>
  );
}
