import { Timer } from 'lucide-preact';
import { useState } from 'preact/hooks';
import {
  Async,
  Button,
  Card,
  Empty,
  FilterBar,
  PageHeader,
  Pager,
  SearchInput,
  Table,
  Tabs,
  Tags,
  TextField,
  type Column,
} from '../../components';
import {
  apiPath,
  formatCount,
  href,
  need,
  setQuery,
  useDebounced,
  usePaged,
  useQueryParam,
  useRoute,
} from '../../lib';
import { InvalidateDialog } from './InvalidateDialog';
import { Locks } from './Locks';
import { behaviorOf, checksOf, NodeLink, sessionName, ttlOf, type Session } from './session';
import { SessionPage } from './SessionPage';

function SessionList() {
  const [q, setQ] = useQueryParam('q');
  const [node, setNode] = useQueryParam('node');
  const sessions = usePaged<Session>(
    apiPath('/v1/browse/sessions', { q, node: useDebounced(node) }),
  );
  const [ending, setEnding] = useState<Session>();
  const columns: Column<Session>[] = [
    {
      header: 'Session',
      cell: (s) => (
        <>
          <a href={href(['sessions', s.ID])}>{sessionName(s)}</a>
          {s.Name && <div class="muted mono">{s.ID.slice(0, 8)}</div>}
        </>
      ),
    },
    { header: 'Node', cell: (s) => <NodeLink session={s} /> },
    { header: 'TTL', cell: (s) => <span class="nowrap">{ttlOf(s)}</span> },
    { header: 'Behavior', cell: (s) => <span class="nowrap">{behaviorOf(s)}</span> },
    { header: 'Checks', optional: true, cell: (s) => <Tags tags={checksOf(s)} max={3} /> },
    { header: 'Locks', align: 'right', cell: (s) => formatCount(s.Locks ?? 0) },
    {
      header: 'Actions',
      hideHeader: true,
      align: 'right',
      cell: (s) => (
        <Button
          small
          class="nowrap"
          needs={need('session:write', s.Node)}
          label={`Invalidate ${sessionName(s)}`}
          onClick={() => setEnding(s)}
        >
          Invalidate
        </Button>
      ),
    },
  ];
  const empty =
    q || node ? (
      <Empty
        icon={Timer}
        title="No matching sessions"
        action={<Button onClick={() => setQuery({ q: '', node: '' })}>Clear filters</Button>}
      />
    ) : (
      <Empty icon={Timer} title="No sessions">
        Applications create sessions to hold locks. Try <code>konsulctl lock</code>.
      </Empty>
    );
  return (
    <>
      <FilterBar>
        <SearchInput
          label="Search sessions"
          placeholder="Search by name, ID or node"
          value={q}
          onChange={setQ}
        />
        <TextField
          label="Node"
          hideLabel
          placeholder="Exact node name"
          value={node}
          onChange={setNode}
        />
      </FilterBar>
      <Card flush>
        <Async
          resource={sessions}
          empty={empty}
          noun={!q && !node && 'sessions'}
          requires="session:read"
        >
          {(rows) => <Table label="Sessions" columns={columns} rows={rows} rowKey={(s) => s.ID} />}
        </Async>
        <Pager paged={sessions} />
      </Card>
      {ending && <InvalidateDialog session={ending} onClose={() => setEnding(undefined)} />}
    </>
  );
}

/** Routes: sessions, sessions?tab=locks and sessions/ID. */
export default function Sessions() {
  const { params, query } = useRoute();
  if (params[0]) return <SessionPage key={params[0]} id={params[0]} />;
  const tab = query.get('tab') === 'locks' ? 'locks' : 'sessions';
  return (
    <>
      <PageHeader
        title="Sessions"
        description="A session holds locks on keys until its TTL expires or one of its checks fails."
      />
      <Tabs
        label="Sessions and locks"
        current={tab}
        tabs={[
          { id: 'sessions', label: 'Sessions', href: href(['sessions']) },
          { id: 'locks', label: 'Locks', href: href(['sessions'], { tab: 'locks' }) },
        ]}
      />
      {tab === 'locks' ? <Locks /> : <SessionList />}
    </>
  );
}
