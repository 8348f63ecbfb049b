import { ArrowRightLeft, Pencil, Plus, Trash2 } from 'lucide-preact';
import { useEffect, useState } from 'preact/hooks';
import {
  Async,
  Button,
  Card,
  Empty,
  FilterBar,
  LinkButton,
  NotFound,
  Notice,
  PageHeader,
  Pager,
  SearchInput,
  Segmented,
  StatusBadge,
  Table,
  Tabs,
  useLocalPages,
  type Column,
} from '../../components';
import { href, request, useLive, useQueryParam, useRoute, useToken } from '../../lib';
import { DeleteDialog, EditDialog } from './Dialogs';
import { Explain } from './Explain';
import { actionText, explainHref, INTENTIONS, nameOf, type Intention } from './model';
import './intentions.css';

const ACTIONS = [
  { value: '', label: 'All' },
  { value: 'allow', label: 'Allow', tone: 'passing' },
  { value: 'deny', label: 'Deny', tone: 'critical' },
  { value: 'l7', label: 'HTTP', tone: 'info' },
] as const;
const TONES = { allow: 'passing', deny: 'critical', l7: 'info' };

type Open = (dialog: [typeof EditDialog, Intention?]) => void;

const service = (name: string) =>
  name === '*' ? <span>* (all services)</span> : <a href={href(['services', name])}>{name}</a>;

function DefaultPolicy() {
  const token = useToken();
  const [policy, setPolicy] = useState<string | null>(null);
  useEffect(() => {
    const controller = new AbortController();
    // No intention has this precedence; only the header is needed. The list reports any error.
    request(`${INTENTIONS}?stale&filter=Precedence==0`, { signal: controller.signal }).then(
      ({ headers }) => setPolicy(headers.get('X-Konsul-Default-Intention-Policy')),
      () => {},
    );
    return () => controller.abort();
  }, [token]);
  if (!policy) return null;
  return (
    <Notice title={`The default policy is ${policy}.`}>
      It applies to connections that match no intention, and to requests that match no permission.
    </Notice>
  );
}

function List({ open }: { open: Open }) {
  const [q, setQ] = useQueryParam('q');
  const [action, setAction] = useQueryParam('action');
  const intentions = useLive<Intention[]>(INTENTIONS);
  const rows = (intentions.data ?? []).filter(
    ({ SourceName, DestinationName, Description = '', Action = 'l7' }) =>
      (!action || action === Action) &&
      [SourceName, DestinationName, Description].some((text) =>
        text.toLowerCase().includes(q.toLowerCase()),
      ),
  );
  const paged = useLocalPages(rows, 50);
  const columns: Column<Intention>[] = [
    { header: 'Source', width: '16%', cell: (row) => service(row.SourceName) },
    {
      header: 'Action',
      cell: (row) => (
        <StatusBadge status={TONES[row.Action ?? 'l7']}>{actionText(row)}</StatusBadge>
      ),
    },
    { header: 'Destination', width: '16%', cell: (row) => service(row.DestinationName) },
    { header: 'Description', width: '22%', optional: true, cell: (row) => row.Description },
    { header: 'Precedence', align: 'right', cell: (row) => row.Precedence },
    {
      header: 'Actions',
      hideHeader: true,
      align: 'right',
      cell: (row) => (
        <span class="button-group">
          <LinkButton
            small
            label={`Explain ${nameOf(row)}`}
            href={explainHref(row.SourceName, row.DestinationName)}
          >
            Explain
          </LinkButton>
          <Button
            small
            variant="ghost"
            icon={Pencil}
            label={`Edit ${nameOf(row)}`}
            onClick={() => open([EditDialog, row])}
          />
          <Button
            small
            variant="ghost"
            icon={Trash2}
            label={`Delete ${nameOf(row)}`}
            onClick={() => open([DeleteDialog, row])}
          />
        </span>
      ),
    },
  ];
  const empty = (
    <Empty icon={ArrowRightLeft} title="No intentions">
      The default policy decides on every connection in the mesh.
    </Empty>
  );
  return (
    <>
      <DefaultPolicy />
      <FilterBar>
        <SearchInput label="Search intentions" value={q} onChange={setQ} />
        <Segmented label="Filter by action" options={ACTIONS} value={action} onChange={setAction} />
      </FilterBar>
      <Card flush>
        <Async resource={intentions} empty={empty} requires="intention:read">
          {() =>
            rows.length === 0 ? (
              <Empty title="No matching intentions" />
            ) : (
              <Table
                label="Intentions"
                columns={columns}
                rows={paged.rows}
                rowKey={(row) => JSON.stringify([row.SourceName, row.DestinationName])}
              />
            )
          }
        </Async>
        <Pager paged={paged} />
      </Card>
    </>
  );
}

export default function Intentions() {
  const tab = useRoute().params.join('/');
  const [dialog, open] = useState<Parameters<Open>[0]>();
  if (tab && tab !== 'explain') return <NotFound />;
  const [Dialog, intention] = dialog ?? [];
  const tabs = [
    { id: '', label: 'All intentions', href: href(['intentions']) },
    { id: 'explain', label: 'Explain a connection', href: href(['intentions', 'explain']) },
  ];
  return (
    <>
      <PageHeader
        title="Intentions"
        description="Which services may connect to each other in the mesh. The matching intention with the highest precedence decides."
        actions={
          <Button variant="primary" icon={Plus} onClick={() => open([EditDialog])}>
            Create intention
          </Button>
        }
      />
      <Tabs label="Intentions" current={tab} tabs={tabs} />
      {tab ? <Explain /> : <List open={open} />}
      {Dialog && <Dialog intention={intention} onClose={() => open(undefined)} />}
    </>
  );
}
