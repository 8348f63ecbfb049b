import { RefreshCw, Trash2, UserRound, X } from 'lucide-preact';
import { useState } from 'preact/hooks';
import {
  Async,
  Button,
  Card,
  Confirm,
  Empty,
  FilterBar,
  KeyValues,
  NoMatch,
  PageHeader,
  Pager,
  RelativeTime,
  SearchInput,
  StatusBadge,
  Table,
  Tags,
  toast,
  useLocalPages,
  type Column,
} from '../../components';
import {
  api,
  apiPath,
  errorText,
  formatCount,
  navigate,
  useAction,
  useLive,
  usePolled,
  useQueryParam,
} from '../../lib';
import { AssignButton } from './Assignments';
import { useCanWrite } from './checks';
import { Effective } from './Effective';
import { Header } from './Lists';
import { pageHref } from './model';

interface User {
  ID: string;
  AuthMethod: string;
  Name: string;
  Groups: string[] | null;
  LastLogin?: string;
}

interface Sync {
  AuthMethod: string;
  Interval: string;
  LastAttempt?: string;
  LastSuccess?: string;
  Error?: string;
  Users: number;
  Changed: number;
  Removed: number;
  Failed: number;
}

function Groups({ user, max }: { user: User; max?: number }) {
  if (!user.Groups?.length) return <span class="muted">None</span>;
  return <Tags tags={user.Groups} max={max} href={(group) => pageHref('users', '', { group })} />;
}

const COLUMNS: Column<User>[] = [
  { header: 'User', cell: (user) => <a href={pageHref('users', user.ID)}>{user.Name}</a> },
  { header: 'Auth method', cell: (user) => user.AuthMethod },
  { header: 'Groups', width: '40%', cell: (user) => <Groups user={user} max={6} /> },
  { header: 'Last login', cell: (user) => <RelativeTime time={user.LastLogin} /> },
];

function SyncNow({ method, onDone }: { method: string; onDone: () => void }) {
  const sync = useAction(() =>
    api
      .put<Sync>(`/v1/acl/sync/${encodeURIComponent(method)}`)
      .then(
        (result) =>
          result.Error
            ? toast.error(`Sync of ${method} failed: ${result.Error}`)
            : toast.success(`Synced ${method}.`),
        (error) => toast.error(errorText(error)),
      )
      .finally(onDone),
  );
  return (
    <Button
      small
      icon={RefreshCw}
      label={`Sync now: ${method}`}
      busy={sync.busy}
      onClick={sync.run}
    >
      Sync now
    </Button>
  );
}

function SyncStatus({ sync }: { sync: Sync }) {
  if (sync.Error) {
    return (
      <>
        <StatusBadge status="critical">Failing</StatusBadge>
        <div class="muted small">{sync.Error}</div>
      </>
    );
  }
  const ran = Date.parse(sync.LastSuccess ?? '') > 0;
  return (
    <StatusBadge status={ran ? 'passing' : 'neutral'}>
      {ran ? 'In sync' : 'Not run yet'}
    </StatusBadge>
  );
}

function SyncCard() {
  const syncs = usePolled<Sync[]>('/v1/acl/sync', 5000);
  const canWrite = useCanWrite();
  if (!syncs.data?.length) return null;
  const columns: Column<Sync>[] = [
    { header: 'Auth method', cell: (sync) => <strong>{sync.AuthMethod}</strong> },
    { header: 'Status', width: '30%', cell: (sync) => <SyncStatus sync={sync} /> },
    { header: 'Last success', cell: (sync) => <RelativeTime time={sync.LastSuccess} /> },
    { header: 'Interval', optional: true, cell: (sync) => sync.Interval },
    {
      header: 'Last run',
      optional: true,
      cell: ({ Users, Changed, Removed, Failed }) =>
        `${formatCount(Users)} checked, ${Changed} changed, ${Removed} removed, ${Failed} failed`,
    },
    {
      header: 'Actions',
      hideHeader: true,
      align: 'right',
      cell: (sync) => canWrite && <SyncNow method={sync.AuthMethod} onDone={syncs.refresh} />,
    },
  ];
  return (
    <Card
      title="Group sync"
      description="Users lose their tokens if a provider stays unreachable for its SyncGracePeriod."
      flush
    >
      <Async resource={syncs}>
        {(rows) => (
          <Table
            label="Group sync"
            columns={columns}
            rows={rows}
            rowKey={(sync) => sync.AuthMethod}
          />
        )}
      </Async>
    </Card>
  );
}

export function Users() {
  const [q, setQ] = useQueryParam('q');
  const [group, setGroup] = useQueryParam('group');
  const users = useLive<User[]>(apiPath('/v1/acl/users', { group }));
  const matches = (users.data ?? [])
    .filter((user) =>
      [user.Name, user.AuthMethod, ...(user.Groups ?? [])].some((text) =>
        text.toLowerCase().includes(q.toLowerCase()),
      ),
    )
    .sort((a, b) => a.Name.localeCompare(b.Name));
  const paged = useLocalPages(matches, 50);
  const empty = (
    <Empty icon={UserRound} title="No users">
      A user appears here after the first login through LDAP, OIDC, GitHub or SAML, in the namespace
      of the auth method.
    </Empty>
  );
  return (
    <>
      <Header current="users" />
      <SyncCard />
      <FilterBar>
        <SearchInput label="Search users and groups" value={q} onChange={setQ} />
        {group && (
          <Button icon={X} title="Remove this filter" onClick={() => setGroup('')}>
            <span class="acl-filter truncate">In group {group}</span>
          </Button>
        )}
      </FilterBar>
      <Card flush>
        <Async resource={users} empty={empty} requires="acl:read">
          {() =>
            matches.length === 0 ? (
              <NoMatch noun="users" />
            ) : (
              <Table label="Users" columns={COLUMNS} rows={paged.rows} rowKey={(user) => user.ID} />
            )
          }
        </Async>
        <Pager paged={paged} />
      </Card>
    </>
  );
}

export function UserPage({ id }: { id: string }) {
  const path = `/v1/acl/user/${id}`;
  const resource = usePolled<User>(path, 10_000);
  const user = resource.data;
  const [deleting, setDeleting] = useState(false);
  async function remove() {
    await api.delete(path);
    toast.success('Deleted the user.');
    navigate(pageHref('users'), { replace: true });
  }
  const actions = useCanWrite() && user && (
    <>
      <AssignButton subject={{ AuthMethod: user.AuthMethod, User: user.Name }} />
      <Button icon={Trash2} onClick={() => setDeleting(true)}>
        Delete
      </Button>
    </>
  );
  const crumbs = [
    { label: 'Access control', href: pageHref('tokens') },
    { label: 'Users', href: pageHref('users') },
  ];
  return (
    <>
      <PageHeader title={user?.Name ?? id} crumbs={crumbs} actions={actions} />
      <Card>
        <Async resource={resource} requires="acl:read">
          {(data) => (
            <KeyValues
              items={[
                ['Auth method', data.AuthMethod],
                ['Groups', <Groups user={data} />],
                ['Last login', <RelativeTime time={data.LastLogin} />],
              ]}
            />
          )}
        </Async>
      </Card>
      {user && <Effective subject={{ authmethod: user.AuthMethod, user: user.Name }} />}
      {deleting && user && (
        <Confirm
          title="Delete user"
          confirmLabel="Delete user"
          onConfirm={remove}
          onClose={() => setDeleting(false)}
        >
          This revokes all tokens of <strong>{user.Name}</strong>. The user can log in again unless
          the identity provider refuses it.
        </Confirm>
      )}
    </>
  );
}
