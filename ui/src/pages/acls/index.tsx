import { ShieldOff } from 'lucide-preact';
import { useLayoutEffect } from 'preact/hooks';
import { Card, CodeBlock, Empty, NotFound, PageHeader } from '../../components';
import { navigate, need, useAgent, useCan, useRoute } from '../../lib';
import './acls.css';
import { Assignments } from './Assignments';
import { AuthMethodPage, AuthMethods } from './AuthMethods';
import { OwnPermissions } from './Effective';
import { ObjectList } from './Lists';
import { KINDS, pageHref, type Kind } from './model';
import { ObjectPage } from './ObjectPage';
import { UserPage, Users } from './Users';

const LISTS = new Map([
  ['assignments', Assignments],
  ['users', Users],
  ['auth-methods', AuthMethods],
  ['effective', OwnPermissions],
]);

const CONFIG = `acl {
  enabled = true
  default_policy = "deny"
  enable_token_persistence = true
}`;

function Disabled() {
  return (
    <>
      <PageHeader title="Access control" />
      <Card>
        <Empty icon={ShieldOff} tone="warning" title="ACLs are disabled">
          Anyone who can reach this agent can read and change everything.
        </Empty>
        <p>
          These steps deny every client until it has a token. To avoid that outage, follow “Securing
          a running cluster” in the ACL chapter of the manual, which starts with{' '}
          <code>default_policy = "allow"</code>.
        </p>
        <ol class="acl-steps">
          <li>
            Add this to the configuration of every agent, and restart them.
            <CodeBlock label="ACL configuration" text={CONFIG} />
          </li>
          <li>
            Create the first management token.
            <CodeBlock label="bootstrap command" text="konsulctl acl bootstrap" />
          </li>
          <li>
            Reload this page, log in with the token's SecretID, and create tokens for your agents
            and services. Their requests are denied until they have one.
          </li>
        </ol>
      </Card>
    </>
  );
}

export default function Acls() {
  const { params, query } = useRoute();
  const { ACLsEnabled } = useAgent();
  const [section, id] = params;
  // Every token can read its own permissions.
  const canRead = useCan(need('acl:read'));
  useLayoutEffect(() => {
    if (section === undefined && canRead !== undefined)
      navigate(pageHref(canRead ? 'tokens' : 'effective'), { replace: true });
  }, [section, canRead]);

  if (!ACLsEnabled) return <Disabled />;
  if (section === undefined) return null;
  const List = LISTS.get(section);
  if (List && id === undefined) return <List />;
  if (section === 'users' && /^[\w-]+$/.test(id!)) return <UserPage key={id} id={id!} />;
  if (section === 'auth-methods' && /^[\w-]+$/.test(id!)) {
    const name = id === 'create' && params[2] !== 'edit' ? '' : id!;
    return <AuthMethodPage key={name} name={name} />;
  }
  if (!Object.hasOwn(KINDS, section) || params.length > 2) return <NotFound />;
  const kind = section as Kind;
  if (id === undefined) return <ObjectList key={kind} kind={kind} />;
  const creating = id === 'create';
  const source = creating ? (query.get('from') ?? '') : id;
  // Only IDs go into request paths: `..` or `self` would select something else.
  if ((source || !creating) && !/^[0-9a-f-]{36}$/i.test(source)) return <NotFound />;
  return <ObjectPage key={`${kind} ${id} ${source}`} kind={kind} id={source} creating={creating} />;
}
