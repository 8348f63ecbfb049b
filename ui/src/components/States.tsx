import {
  CirclePause,
  CloudOff,
  Compass,
  EyeOff,
  Gauge,
  History,
  Inbox,
  Lock,
  PowerOff,
  SearchX,
  ShieldOff,
  TriangleAlert,
  type LucideIcon,
} from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import type { ApiError } from '../lib/api';
import { formatDuration } from '../lib/format';
import type { Resource } from '../lib/hooks';
import { currentDc, currentNs, href, route } from '../lib/router';
import { agentInfo, DEFAULT_NS, homeNs, openLogin, useToken } from '../lib/session';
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

/** A list whose rows were all removed by a search or a filter. */
export function NoMatch({ noun }: { noun: string }) {
  return (
    <Empty icon={SearchX} title={`No matching ${noun}`}>
      Change the search or remove the filter.
    </Empty>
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

/** A link to this section in the token's own namespace, unless that is selected. */
function HomeLink() {
  const ns = homeNs.get();
  if (ns === currentNs()) return null;
  return (
    <LinkButton href={href([route.get().section], undefined, { ns })}>Switch to {ns}</LinkButton>
  );
}

export function NoNamespace() {
  return (
    <Empty
      icon={SearchX}
      tone="warning"
      title="This namespace does not exist"
      action={<HomeLink />}
    >
      There is no namespace <strong>{currentNs()}</strong> in {currentDc()}. It may have been
      deleted.
    </Empty>
  );
}

export function FeatureDisabled({ name }: { name: string }) {
  return (
    <div class="card">
      <Empty icon={PowerOff} title={`The feature "${name}" is disabled`}>
        To use it, remove it from <code>disable_features</code> on this agent and the servers, and
        restart them.
      </Empty>
    </div>
  );
}

/** `requires` names the missing permission, such as `operator:read`. */
export function Forbidden({ requires, error }: { requires?: string; error?: ApiError }) {
  const loggedIn = useToken() !== '';
  const home = homeNs.get();
  const elsewhere = home !== DEFAULT_NS && home !== currentNs();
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
    <Empty
      icon={Lock}
      tone="info"
      title="Permission denied"
      action={
        <>
          {login}
          {(elsewhere || error?.message.includes('no permissions in namespace')) && <HomeLink />}
        </>
      }
    >
      {loggedIn ? 'Your token does not grant access.' : 'Log in with an ACL token to view this.'}
      {requires && (
        <>
          {' '}
          Requires <code>{requires}</code>.
        </>
      )}
      {elsewhere &&
        ` The token belongs to the namespace ${home}; other namespaces need a token of the default namespace.`}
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
  if (error.suspended) {
    return (
      <Empty icon={CirclePause} tone="warning" title="Access is suspended">
        <p>{error.message}</p>
        <p>Retrying automatically.</p>
      </Empty>
    );
  }
  if (error.status === 429) {
    return (
      <Empty icon={Gauge} tone="warning" title="Limit reached">
        <p>{error.message}</p>
        <p>
          Retrying automatically
          {error.retryMs > 0 && ` after ${formatDuration(error.retryMs / 1000)}`}.
        </p>
      </Empty>
    );
  }
  if (error.noNamespace) return <NoNamespace />;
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
  /** Names the rows, so that a list that ACLs have emptied says so instead of `empty`. */
  noun?: string | false;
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
  const anonymous = useToken() === '' && agentInfo.get()?.ACLsEnabled;
  if (data === undefined) {
    if (!error) return loading ? <Skeleton rows={props.skeletonRows} /> : null;
    if (error.status === 404 && props.notFound) return <>{props.notFound}</>;
    return <ErrorState error={error} retry={refresh} requires={props.requires} />;
  }
  const empty = data === null || (Array.isArray(data) && data.length === 0);
  const hidden = empty && filtered && props.noun;
  // The agent does not report to anonymous callers that ACLs have removed rows.
  const mayBeHidden = empty && anonymous && props.noun;
  const none = hidden ? (
    <Empty
      icon={EyeOff}
      title={`No ${hidden} that you may read`}
      action={<Button onClick={openLogin}>Use another token</Button>}
    >
      ACLs hide some results from your token.
    </Empty>
  ) : (
    (props.empty ?? <Empty title="Nothing to show" />)
  );
  return (
    <div class="async" aria-busy={loading}>
      {stale && (
        <p class="async-note tone-warning">
          <History size={14} aria-hidden />
          <span>May be out of date. {error?.message ?? 'The cluster has no leader.'}</span>
        </p>
      )}
      {empty ? none : props.children(data!)}
      {!hidden && (filtered || mayBeHidden) && (
        <p class="async-note tone-neutral">
          <EyeOff size={14} aria-hidden />
          <span>{filtered ? 'ACLs hide some results.' : 'ACLs may hide results.'}</span>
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
