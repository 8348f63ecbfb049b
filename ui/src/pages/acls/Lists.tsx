import {
  Box,
  FileCode,
  FileText,
  Plus,
  Server,
  ShieldCheck,
  Users,
  X,
  type LucideIcon,
} from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import {
  Async,
  Button,
  Card,
  Empty,
  FilterBar,
  LinkButton,
  NoMatch,
  PageHeader,
  Pager,
  RelativeTime,
  SearchInput,
  Table,
  Tabs,
  Tag,
  Tags,
  type Column,
} from '../../components';
import {
  apiPath,
  need,
  setQuery,
  useCan,
  useFetch,
  usePaged,
  usePolled,
  useQueryParam,
} from '../../lib';
import { useCanWrite, useSelf } from './checks';
import { LimitMark, type Limited } from './Limits';
import {
  idOf,
  isBuiltIn,
  KINDS,
  nameOf,
  objectPath,
  pageHref,
  type AclObject,
  type Kind,
} from './model';

const SHOWN_GRANTS = 5;

const TABS = {
  ...KINDS,
  assignments: { title: 'Assignments' },
  users: { title: 'Users' },
  'auth-methods': { title: 'Auth methods' },
  effective: { title: 'Your permissions' },
};

export function Header({ current, actions }: { current: string; actions?: ComponentChildren }) {
  const canRead = useCan(need('acl:read'));
  const usable = ([id]: [string, unknown]) => canRead || id === 'effective' || id === current;
  const tabs = Object.entries(TABS)
    .filter(usable)
    .map(([id, { title }]) => ({
      id,
      label: title,
      href: pageHref(id),
    }));
  const description = 'A token gets its permissions from policies, directly or through roles.';
  return (
    <>
      <PageHeader title="Access control" description={description} actions={actions} />
      <Tabs label="ACL objects" current={current} tabs={tabs} />
    </>
  );
}

export function Marks({ object, own }: { object: AclObject; own: boolean }) {
  return (
    <>
      {own && <span class="badge tone-info">Your token</span>}
      {isBuiltIn(object) && <span class="badge tone-neutral">Built-in</span>}
      {object.Local && <span class="badge tone-neutral">Local</span>}
    </>
  );
}

function GrantTags({ object }: { object: AclObject }) {
  const tag = (Icon: LucideIcon, type: string, name: string, href?: string) => (
    <Tag href={href}>
      <Icon size={12} role="img" aria-label={type}>
        <title>{type}</title>
      </Icon>{' '}
      {name}
    </Tag>
  );
  const tags = [
    object.Roles?.map((link) => tag(Users, 'Role', link.Name, pageHref('roles', link.ID))),
    object.Inherits?.map((link) =>
      tag(Users, 'Inherited role', link.Name, pageHref('roles', link.ID)),
    ),
    object.Policies?.map((p) => tag(FileText, 'Policy', p.Name, pageHref('policies', p.ID))),
    object.ServiceIdentities?.map((s) => tag(Box, 'Service identity', s.ServiceName)),
    object.NodeIdentities?.map((n) => tag(Server, 'Node identity', n.NodeName)),
    object.TemplatedPolicies?.map((t) =>
      tag(FileCode, 'Templated policy', `${t.TemplateName} ${t.TemplateVariables?.Name ?? ''}`),
    ),
  ].flatMap((list) => list ?? []);
  if (tags.length === 0) return <span class="muted">None</span>;
  return (
    <span class="tags">
      {tags.slice(0, SHOWN_GRANTS)}
      {tags.length > SHOWN_GRANTS && (
        <span class="muted small">+{tags.length - SHOWN_GRANTS} more</span>
      )}
    </span>
  );
}

function columnsOf(kind: Kind, ownId?: string, limited: Limited[] = []): Column<AclObject>[] {
  const name: Column<AclObject> = {
    header: kind === 'tokens' ? 'Token' : 'Name',
    width: '42%',
    cell: (object) => (
      <div class="acl-name">
        <div class="row">
          <a href={pageHref(kind, idOf(object))}>{nameOf(object)}</a>
          <Marks object={object} own={idOf(object) === ownId} />
          <LimitMark of={limited.find(({ AccessorID }) => AccessorID === object.AccessorID)} />
        </div>
        <div class={kind === 'tokens' ? 'muted mono' : 'muted small'}>
          {object.AccessorID ?? object.Description}
        </div>
      </div>
    ),
  };
  if (kind === 'policies') {
    const cell = ({ Datacenters }: AclObject) =>
      Datacenters?.length ? <Tags tags={Datacenters} max={4} /> : <span class="muted">All</span>;
    return [
      { ...name, width: '70%' },
      { header: 'Datacenters', cell },
    ];
  }
  const grants: Column<AclObject> = { header: 'Grants', cell: (o) => <GrantTags object={o} /> };
  if (kind === 'roles') return [name, grants];
  return [
    name,
    grants,
    { header: 'Created', optional: true, cell: (t) => <RelativeTime time={t.CreateTime} /> },
    { header: 'Expires', cell: (t) => <Expiry token={t} /> },
  ];
}

export function Expiry({ token }: { token: AclObject }) {
  const time = token.ExpirationTime;
  return time ? <RelativeTime time={time} /> : <span class="muted">Never</span>;
}

export function LinkFilter({ kind, id }: { kind: Kind; id: string }) {
  const { noun } = KINDS[kind];
  const name = useFetch<AclObject>(objectPath(kind, id)).data?.Name ?? id;
  return (
    <Button icon={X} title="Remove this filter" onClick={() => setQuery({ [noun]: '' })}>
      <span class="acl-filter truncate">
        Linked to {noun} {name}
      </span>
    </Button>
  );
}

export function ObjectList({ kind }: { kind: Kind }) {
  const { noun, title } = KINDS[kind];
  const [q, setQ] = useQueryParam('q');
  const [policy] = useQueryParam('policy');
  const [role] = useQueryParam('role');
  const filters = { q, policy: kind !== 'policies' && policy, role: kind === 'tokens' && role };
  const objects = usePaged<AclObject>(apiPath(`/v1/browse/${kind}`, filters));
  const self = useSelf();
  const limited = usePolled<Limited[]>(kind === 'tokens' ? '/v1/quota/tokens' : null, 15_000);
  const create = useCanWrite() && (
    <LinkButton variant="primary" icon={Plus} href={pageHref(kind, 'create')}>
      Create {noun}
    </LinkButton>
  );
  const empty = Object.values(filters).some(Boolean) ? (
    <NoMatch noun={kind} />
  ) : (
    <Empty
      icon={ShieldCheck}
      title={`No ${kind}`}
      action={
        create && <LinkButton href={pageHref(kind, 'create')}>Add the first {noun}</LinkButton>
      }
    >
      A {noun} grants permissions. Creating one requires <code>acl:write</code>.
    </Empty>
  );
  const columns = columnsOf(kind, self?.AccessorID, limited.data);
  return (
    <>
      <Header current={kind} actions={create} />
      <FilterBar>
        <SearchInput label={`Search ${kind}`} value={q} onChange={setQ} />
        {filters.policy && <LinkFilter kind="policies" id={policy} />}
        {filters.role && <LinkFilter kind="roles" id={role} />}
      </FilterBar>
      <Card flush>
        <Async resource={objects} empty={empty} requires="acl:read">
          {(rows) => <Table label={title} columns={columns} rows={rows} rowKey={idOf} />}
        </Async>
        <Pager paged={objects} />
      </Card>
    </>
  );
}
