import { ChevronRight, ShieldOff } from 'lucide-preact';
import { Fragment } from 'preact';
import {
  Async,
  Card,
  CodeBlock,
  Empty,
  Pager,
  RelativeTime,
  Table,
  Tag,
  useLocalPages,
  type Column,
} from '../../components';
import { apiPath, currentNs, DEFAULT_NS, usePolled, type Query } from '../../lib';
import { Header } from './Lists';
import { pageHref } from './model';

interface Role {
  ID: string;
  Name: string;
  Namespace?: string;
  /** From the subject to this role, such as `group "dev"`, `role "lead"`, `role "dev"`. */
  Path: string[];
  ExpirationTime?: string;
}

interface Permissions {
  Roles: Role[] | null;
  Policies: { Source: string; Namespace?: string; Rules?: string }[] | null;
}

function otherNs(item: { Namespace?: string }) {
  const ns = item.Namespace || DEFAULT_NS;
  return ns !== currentNs() && <Tag>namespace {ns}</Tag>;
}

const COLUMNS: Column<Role>[] = [
  {
    header: 'Role',
    width: '34%',
    cell: (role) => (
      <>
        <a href={pageHref('roles', role.ID, {}, role.Namespace || DEFAULT_NS)}>{role.Name}</a>{' '}
        {otherNs(role)}
      </>
    ),
  },
  {
    header: 'Path',
    cell: ({ Path, ExpirationTime }) => (
      <span class="acl-path">
        {Path.map((step, i) => (
          <Fragment key={i}>
            {i > 0 && <ChevronRight size={13} role="img" aria-label="grants" />}
            <Tag>{step}</Tag>
          </Fragment>
        ))}
        {ExpirationTime && (
          <span class="small">
            expires <RelativeTime time={ExpirationTime} />
          </span>
        )}
      </span>
    ),
  },
];

function Grants({ Roles, Policies }: Permissions) {
  const roles = useLocalPages(Roles ?? []);
  const policies = useLocalPages(Policies ?? []);
  if (roles.rows.length + policies.rows.length === 0)
    return (
      <Empty icon={ShieldOff} title="No roles or policies">
        Only the default policy applies. An administrator can link a policy or assign a role.
      </Empty>
    );
  return (
    <>
      {roles.rows.length > 0 && (
        <Table
          label="Effective roles"
          columns={COLUMNS}
          rows={roles.rows}
          rowKey={(role) => role.ID + role.Path.join()}
        />
      )}
      <Pager paged={roles} label="Role pages" />
      {policies.rows.map((policy, i) => (
        <details key={`${i} ${policy.Source}`} class="acl-source">
          <summary>
            Rules of {policy.Source} {otherNs(policy)}
          </summary>
          {policy.Rules === undefined ? (
            <p class="muted">Reading the rules requires acl:read.</p>
          ) : (
            <CodeBlock label={`rules of ${policy.Source}`} text={policy.Rules} />
          )}
        </details>
      ))}
      <Pager paged={policies} label="Policy pages" />
    </>
  );
}

/** `subject` is the query of /v1/acl/effective; empty for the caller's token. */
export function Effective({ subject }: { subject: Query }) {
  const permissions = usePolled<Permissions>(apiPath('/v1/acl/effective', subject), 10_000);
  const description = subject.role
    ? 'The saved role with its inheritance chain, at most 5 levels.'
    : 'Every role and policy that applies, and how it was granted.';
  return (
    <Card title="Effective permissions" description={description} flush>
      <Async resource={permissions} requires={Object.keys(subject).length ? 'acl:read' : undefined}>
        {(data) => <Grants {...data} />}
      </Async>
    </Card>
  );
}

export function OwnPermissions() {
  return (
    <>
      <Header current="effective" />
      <Effective subject={{}} />
    </>
  );
}
