import {
  CloudOff,
  Compass,
  EyeOff,
  History,
  Inbox,
  Lock,
  SearchX,
  ShieldOff,
  TriangleAlert,
  type LucideIcon,
} from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import type { ApiError } from '../lib/api';
import type { Resource } from '../lib/hooks';
import { currentDc, href, route } from '../lib/router';
import { agentInfo, openLogin, useToken } from '../lib/session';
import { Button, LinkButton } from './Button';
import { PageHeader } from './Layout';
import type { Tone } from './Status';

interface EmptyProps {
  title: string;
  icon?: LucideIcon;
  tone?: Tone;
  action?: ComponentChildren;
  children?: ComponentChildren;
}

export function Empty({ title, icon: Icon = Inbox, tone, action, children }: EmptyProps) {
  return (
    <div class={`empty tone-${tone ?? 'neutral'}`} role={tone === 'critical' ? 'alert' : 'status'}>
      <span class="empty-icon">
        <Icon size={20} aria-hidden />
      </span>
      <strong>{title}</strong>
      {children && <div class="muted">{children}</div>}
      {action && <div class="row">{action}</div>}
    </div>
  );
}

export function Skeleton({ rows = 4 }: { rows?: number }) {
  return (
    <div class="skeleton" role="status" aria-label="Loading">
      {Array.from({ length: rows }, (_, i) => (
        <span key={i} />
      ))}
    </div>
  );
}

/** `requires` names the missing permission, such as `operator:read`. */
export function Forbidden({ requires, error }: { requires?: string; error?: ApiError }) {
  const loggedIn = useToken() !== '';
  const invalid = error?.message.includes('ACL not found');
  const login = (
    <Button variant="primary" onClick={openLogin}>
      {loggedIn ? 'Use another token' : 'Log in'}
    </Button>
  );
  if (invalid) {
    return (
      <Empty icon={Lock} tone="warning" title="Your token is not valid" action={login}>
        It has expired, was deleted, or is not known in this datacenter.
      </Empty>
    );
  }
  return (
    <Empty icon={Lock} tone="info" title="Permission denied" action={login}>
      {loggedIn ? 'Your token does not grant access.' : 'Log in with an ACL token to view this.'}
      {requires && (
        <>
          {' '}
          Requires <code>{requires}</code>.
        </>
      )}
    </Empty>
  );
}

function Unreachable({ error }: { error: ApiError }) {
  const dc = currentDc();
  const local = agentInfo.get()?.Datacenter ?? dc;
  const target = href([route.get().section], undefined, { dc: local });
  const action = dc !== local && <LinkButton href={target}>Switch to {local}</LinkButton>;
  const unknown = error.message.startsWith('No path');
  return (
    <Empty icon={CloudOff} tone="warning" title={`Cannot reach ${dc}`} action={action}>
      {unknown ? 'No datacenter of this name has joined the federation.' : error.message}
    </Empty>
  );
}

export function ErrorState(props: { error: ApiError; retry?: () => void; requires?: string }) {
  const { error, retry, requires } = props;
  const action = retry && <Button onClick={retry}>Retry</Button>;
  if (error.forbidden) return <Forbidden error={error} requires={requires} />;
  if (error.unreachable) return <Unreachable error={error} />;
  if (error.status === 404) return <Empty icon={SearchX} title="Not found" />;
  if (error.message.includes('ACL support disabled')) {
    return (
      <Empty icon={ShieldOff} title="ACLs are disabled">
        Set <code>acl.enabled</code> in the agent configuration to use tokens and policies.
      </Empty>
    );
  }
  if (error.status === 0 || error.noLeader) {
    const title = error.noLeader ? 'No cluster leader' : 'Cannot reach the agent';
    return (
      <Empty icon={CloudOff} tone="warning" title={title} action={action}>
        Retrying automatically.
      </Empty>
    );
  }
  const title = `Request failed (${error.status})`;
  return (
    <Empty icon={TriangleAlert} tone="critical" title={title} action={action}>
      {error.message}
    </Empty>
  );
}

interface AsyncProps<T> {
  resource: Resource<T>;
  /** Shown if the data is null or an empty array. */
  empty?: ComponentChildren;
  /** Shown after a 404 response. */
  notFound?: ComponentChildren;
  /** The permission to name after a 403 response. */
  requires?: string;
  skeletonRows?: number;
  children: (data: NonNullable<T>) => ComponentChildren;
}

/** Renders a resource's data, or its loading, empty, forbidden, error or disconnected state. */
export function Async<T>(props: AsyncProps<T>) {
  const { data, error, loading, stale, filtered, refresh } = props.resource;
  if (data === undefined) {
    if (!error) return loading ? <Skeleton rows={props.skeletonRows} /> : null;
    if (error.status === 404 && props.notFound) return <>{props.notFound}</>;
    return <ErrorState error={error} retry={refresh} requires={props.requires} />;
  }
  const empty = data === null || (Array.isArray(data) && data.length === 0);
  return (
    <div class="async" aria-busy={loading}>
      {stale && (
        <p class="async-note tone-warning">
          <History size={14} aria-hidden />
          <span>May be out of date. {error?.message ?? 'The cluster has no leader.'}</span>
        </p>
      )}
      {empty ? (props.empty ?? <Empty title="Nothing to show" />) : props.children(data!)}
      {filtered && (
        <p class="async-note tone-neutral">
          <EyeOff size={14} aria-hidden />
          <span>ACLs hide some results.</span>
          <button type="button" class="link" onClick={openLogin}>
            Log in for more access
          </button>
        </p>
      )}
    </div>
  );
}

/** A complete page for unknown URLs. */
export function NotFound() {
  const action = <LinkButton href={href(['overview'])}>Go to the overview</LinkButton>;
  return (
    <>
      <PageHeader title="Page not found" />
      <div class="card">
        <Empty icon={Compass} title="There is no page at this address" action={action}>
          Check the URL, or use the navigation.
        </Empty>
      </div>
    </>
  );
}
