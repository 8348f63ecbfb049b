import { ChevronRight, type LucideIcon } from 'lucide-preact';
import { Fragment, type ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { cx, formatCount, formatRelative } from '../lib/format';
import { useTitle } from '../lib/router';
import { CopyButton } from './Button';
import { StatusIcon, type Tone } from './Status';

export interface Crumb {
  label: string;
  href?: string;
}

export function Breadcrumbs({ crumbs }: { crumbs: Crumb[] }) {
  return (
    <nav class="crumbs" aria-label="Breadcrumb">
      {crumbs.map(({ label, href }, i) => (
        <Fragment key={i}>
          {i > 0 && <ChevronRight size={13} aria-hidden />}
          {href ? <a href={href}>{label}</a> : <span>{label}</span>}
        </Fragment>
      ))}
    </nav>
  );
}

interface PageHeaderProps {
  title: string;
  description?: ComponentChildren;
  crumbs?: Crumb[];
  badge?: ComponentChildren;
  actions?: ComponentChildren;
}

/** The page's h1. Also sets the document title. */
export function PageHeader({ title, description, crumbs, badge, actions }: PageHeaderProps) {
  useTitle(title);
  return (
    <div class="page-header">
      <div class="grow">
        {crumbs && <Breadcrumbs crumbs={crumbs} />}
        <div class="row">
          <h1>{title}</h1>
          {badge}
        </div>
        {description && <div class="page-description">{description}</div>}
      </div>
      {actions && <div class="row">{actions}</div>}
    </div>
  );
}

interface CardProps {
  title?: ComponentChildren;
  description?: ComponentChildren;
  actions?: ComponentChildren;
  /** Removes the padding, for tables. */
  flush?: boolean;
  class?: string;
  children?: ComponentChildren;
}

export function Card({ title, description, actions, flush, children, ...rest }: CardProps) {
  return (
    <section class={cx('card', rest.class)}>
      {(title || actions) && (
        <div class="card-header">
          <div class="grow">
            {title && <h2>{title}</h2>}
            {description && <div class="muted small">{description}</div>}
          </div>
          {actions && <div class="row">{actions}</div>}
        </div>
      )}
      <div class={flush ? 'card-flush' : 'card-body'}>{children}</div>
    </section>
  );
}

interface StatProps {
  label: string;
  value: ComponentChildren;
  detail?: ComponentChildren;
  tone?: Tone;
  icon?: LucideIcon;
  href?: string;
}

/** Put tiles in `<div class="stats">`. */
export function Stat({ label, value, detail, tone, icon: Icon, href }: StatProps) {
  const Element = href ? 'a' : 'div';
  return (
    <Element class="card stat" href={href}>
      <span class="stat-label">
        {Icon && <Icon size={15} aria-hidden />}
        <span class="grow">{label}</span>
        {tone && <StatusIcon status={tone} />}
      </span>
      <span class="stat-value">{typeof value === 'number' ? formatCount(value) : value}</span>
      {detail && <span class="muted small">{detail}</span>}
    </Element>
  );
}

interface TabsProps {
  label: string;
  current: string;
  tabs: { id: string; label: string; href: string; count?: number }[];
}

/** Tabs are links, so each has a URL: use `href(...)` or `withQuery({ tab })`. */
export function Tabs({ label, current, tabs }: TabsProps) {
  return (
    <nav class="tabs" aria-label={label}>
      {tabs.map((tab) => (
        <a key={tab.id} href={tab.href} aria-current={tab.id === current ? 'page' : undefined}>
          {tab.label}
          {tab.count !== undefined && <span class="count">{formatCount(tab.count)}</span>}
        </a>
      ))}
    </nav>
  );
}

type Pair = readonly [string, ComponentChildren];

/** Skips false entries and shows a dash for empty values. */
export function KeyValues({ items }: { items: readonly (Pair | false | undefined)[] }) {
  return (
    <dl class="key-values">
      {items.map(
        (item, i) =>
          item && (
            <Fragment key={i}>
              <dt>{item[0]}</dt>
              <dd>{item[1] == null || item[1] === '' ? <span class="muted">–</span> : item[1]}</dd>
            </Fragment>
          ),
      )}
    </dl>
  );
}

export function CodeBlock({ text, label }: { text: string; label: string }) {
  return (
    <div class="code-block">
      <pre tabIndex={0} role="group" aria-label={label}>
        {text}
      </pre>
      <CopyButton text={text} label={`Copy ${label}`} />
    </div>
  );
}

/** `time` is RFC 3339 or milliseconds since the epoch. Missing and zero times show a dash. */
export function RelativeTime({ time }: { time: string | number | null | undefined }) {
  const [, tick] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => tick((n) => n + 1), 5000);
    return () => clearInterval(timer);
  }, []);
  const date = new Date(time ?? 0);
  if (!(date.getTime() > 0)) return <span class="muted">–</span>;
  return (
    <time class="nowrap" dateTime={date.toISOString()} title={date.toISOString()}>
      {formatRelative(date.getTime(), Date.now())}
    </time>
  );
}
