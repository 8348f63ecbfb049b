import { Eye, EyeOff, LogIn } from 'lucide-preact';
import { useState } from 'preact/hooks';
import {
  Button,
  Card,
  Confirm,
  CopyButton,
  KeyValues,
  RelativeTime,
  toast,
} from '../../components';
import { setToken } from '../../lib';
import { Expiry } from './Lists';
import { idOf, isBuiltIn, KINDS, nameOf, pageHref, type AclObject, type Kind } from './model';

const HIDDEN = '<hidden>';

export function Secret({ secret }: { secret: string }) {
  const [shown, setShown] = useState(false);
  if (secret === HIDDEN) return <span class="muted">Requires acl:write</span>;
  return (
    <span class="acl-value">
      <span class="mono grow">{shown ? secret : '•'.repeat(14)}</span>
      <Button
        variant="ghost"
        small
        icon={shown ? EyeOff : Eye}
        label={shown ? 'Hide secret' : 'Reveal secret'}
        onClick={() => setShown(!shown)}
      />
      <CopyButton text={secret} label="Copy secret" />
    </span>
  );
}

export function Details({ kind, object }: { kind: Kind; object: AclObject }) {
  const token = kind === 'tokens';
  const id = (
    <span class="acl-value">
      <span class="mono grow">{idOf(object)}</span>
      <CopyButton text={idOf(object)} label="Copy ID" />
    </span>
  );
  const filter = { [KINDS[kind].noun]: idOf(object) };
  const users = (
    <span class="row">
      <a href={pageHref('tokens', '', filter)}>Linked tokens</a>
      {kind === 'roles' && <a href={pageHref('assignments', '', filter)}>Assignments</a>}
      {kind === 'policies' && <a href={pageHref('roles', '', filter)}>Linked roles</a>}
    </span>
  );
  return (
    <Card title="Details">
      <KeyValues
        items={[
          [token ? 'Accessor ID' : 'ID', id],
          token && ['Secret ID', <Secret secret={object.SecretID ?? HIDDEN} />],
          token && ['Scope', object.Local ? 'This datacenter' : 'All datacenters'],
          token && ['Created', <RelativeTime time={object.CreateTime} />],
          token && ['Expires', <Expiry token={object} />],
          !!object.AuthMethod && ['Auth method', object.AuthMethod],
          !!object.User && ['User', object.User],
          !token && ['Used by', users],
        ]}
      />
    </Card>
  );
}

export function UseToken({ token }: { token: AclObject }) {
  const [open, setOpen] = useState(false);
  const secret = token.SecretID;
  if (!secret || secret === HIDDEN || isBuiltIn(token)) return null;
  const use = () => {
    setToken(secret, false, token.Namespace);
    toast.success(`Logged in as ${nameOf(token)}.`);
  };
  return (
    <>
      <Button icon={LogIn} onClick={() => setOpen(true)}>
        Use this token
      </Button>
      {open && (
        <Confirm
          title="Use this token"
          confirmLabel="Switch token"
          destructive={false}
          onConfirm={use}
          onClose={() => setOpen(false)}
        >
          This logs you out and continues as <strong>{nameOf(token)}</strong>. To switch back, you
          need the secret of your current token.
        </Confirm>
      )}
    </>
  );
}
