import { ArrowRightLeft, Pencil, Plus, Trash2 } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import {
  Button,
  Card,
  Empty,
  FilterBar,
  LinkButton,
  NoMatch,
  NotFound,
  Notice,
  PagedTable,
  PageHeader,
  SearchInput,
  Segmented,
  StatusBadge,
  Tabs,
  type Column,
} from '../../components';
import {
  href,
  navigate,
  need,
  request,
  useLive,
  useQueryParam,
  useRoute,
  useToken,
  type Resource,
} from '../../lib';
import { nameText, ServiceLink } from '../mesh/name';
import { DeleteDialog, EditDialog } from './Dialogs';
import { Explain } from './Explain';
import {
  actionText,
  endsOf,
  explainHref,
  INTENTIONS,
  nameOf,
  writeNeed,
  type Intention,
} from './model';
import './intentions.css';

const ACTIONS = [
  { value: '', label: 'All' },
  { value: 'allow', label: 'Allow', tone: 'passing' },
  { value: 'deny', label: 'Deny', tone: 'critical' },
  { value: 'l7', label: 'HTTP', tone: 'info' },
] as const;
const TONES = { allow: 'passing', deny: 'critical', l7: 'info' };

export type Open = (dialog?: [typeof EditDialog, Intention?]) => void;

export function DefaultPolicy() {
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

export function IntentionTable(props: {
  label: string;
  intentions: Resource<Intention[]>;
  empty: ComponentChildren;
  noun?: string | false;
  open: Open;
}) {
  const { intentions, open, ...rest } = props;
  const columns: Column<Intention>[] = [
    { header: 'Source', width: '16%', cell: (row) => <ServiceLink {...endsOf(row)[0]} /> },
    {
      header: 'Action',
      cell: (row) => (
        <StatusBadge status={TONES[row.Action ?? 'l7']}>
          {actionText(row)}
          {[row, ...(row.Permissions ?? [])].some(({ JWT }) => JWT) && ', JWT'}
        </StatusBadge>
      ),
    },
    { header: 'Destination', width: '16%', cell: (row) => <ServiceLink {...endsOf(row)[1]} /> },
    { header: 'Description', width: '22%', optional: true, cell: (row) => row.Description },
    { header: 'Precedence', align: 'right', cell: (row) => row.Precedence },
    {
      header: 'Actions',
      hideHeader: true,
      align: 'right',
      cell: (row) => (
        <span class="button-group">
          <LinkButton small label={`Explain ${nameOf(row)}`} href={explainHref(...endsOf(row))}>
            Explain
          </LinkButton>
          <Button
            small
            variant="ghost"
            icon={Pencil}
            needs={writeNeed(endsOf(row)[1])}
            label={`Edit ${nameOf(row)}`}
            onClick={() => open([EditDialog, row])}
          />
          <Button
            small
            variant="ghost"
            icon={Trash2}
            needs={writeNeed(endsOf(row)[1])}
            label={`Delete ${nameOf(row)}`}
            onClick={() => open([DeleteDialog, row])}
          />
        </span>
      ),
    },
  ];
  return (
    <PagedTable
      {...rest}
      resource={intentions}
      columns={columns}
      rowKey={(row) => JSON.stringify(endsOf(row))}
      requires="intention:read"
    />
  );
}

function List({ open }: { open: Open }) {
  const [q, setQ] = useQueryParam('q');
  const [action, setAction] = useQueryParam('action');
  const intentions = useLive<Intention[]>(INTENTIONS);
  const data = intentions.data?.filter(
    (row) =>
      (!action || action === (row.Action ?? 'l7')) &&
      [...endsOf(row).map(nameText), row.Description].some((text) =>
        text?.toLowerCase().includes(q.toLowerCase()),
      ),
  );
  const empty = intentions.data?.length ? (
    <NoMatch noun="intentions" />
  ) : (
    <Empty
      icon={ArrowRightLeft}
      title="No intentions"
      action={<Button onClick={() => open([EditDialog])}>Add the first intention</Button>}
    >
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
        <IntentionTable
          label="Intentions"
          intentions={{ ...intentions, data }}
          empty={empty}
          noun={!intentions.data?.length && 'intentions'}
          open={open}
        />
      </Card>
    </>
  );
}

export default function Intentions() {
  const path = useRoute().params.join('/');
  const tab = path === 'create' ? '' : path;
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
          <Button
            needs={need('intention:write-any')}
            variant="primary"
            icon={Plus}
            onClick={() => open([EditDialog])}
          >
            Create intention
          </Button>
        }
      />
      <Tabs label="Intentions" current={tab} tabs={tabs} />
      {tab ? <Explain /> : <List open={open} />}
      {path === 'create' && (
        <EditDialog onClose={() => navigate(href(['intentions']), { replace: true })} />
      )}
      {Dialog && <Dialog intention={intention} onClose={() => open(undefined)} />}
    </>
  );
}
