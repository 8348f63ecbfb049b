import {
  CircleCheck,
  CircleDashed,
  Info,
  SquareX,
  TriangleAlert,
  Wrench,
  type LucideIcon,
} from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { formatCount } from '../lib/format';

export type Health = 'passing' | 'warning' | 'critical';
export type Tone = Health | 'maintenance' | 'info' | 'neutral';

// Each tone has its own shape, so that no status depends on colour alone.
const TONES: Record<Tone, [LucideIcon, string]> = {
  passing: [CircleCheck, 'Passing'],
  warning: [TriangleAlert, 'Warning'],
  critical: [SquareX, 'Critical'],
  maintenance: [Wrench, 'Maintenance'],
  info: [Info, 'Info'],
  neutral: [CircleDashed, 'Unknown'],
};

const toneOf = (status: string) => (Object.hasOwn(TONES, status) ? (status as Tone) : 'neutral');

/** Set `decorative` if adjacent text states the status. */
export function StatusIcon(props: { status: string; size?: number; decorative?: boolean }) {
  const tone = toneOf(props.status);
  const [Icon, label] = TONES[tone];
  const name = props.decorative ? {} : ({ role: 'img', 'aria-label': label } as const);
  return (
    <span class={`status-icon tone-${tone}`} {...name}>
      <Icon size={props.size ?? 16} aria-hidden />
    </span>
  );
}

/** `status` is a Tone; any other value is shown as unknown. Children replace the label. */
export function StatusBadge(props: { status: string; children?: ComponentChildren }) {
  const tone = toneOf(props.status);
  return (
    <span class={`badge tone-${tone}`}>
      <StatusIcon status={tone} size={13} decorative />
      {props.children ?? TONES[tone][1]}
    </span>
  );
}

/** Proportions as a bar, followed by the counts that are not zero. */
export function HealthBar(counts: Record<Health, number>) {
  const present = (['critical', 'warning', 'passing'] as const).filter((s) => counts[s] > 0);
  const label = present.map((s) => `${formatCount(counts[s])} ${s}`).join(', ') || 'None';
  return (
    <span class="health" role="img" aria-label={label} title={label}>
      <span class="health-bar">
        {present.map((s) => (
          <span key={s} class={`tone-${s}`} style={{ flexGrow: counts[s] }} />
        ))}
      </span>
      {present.map((s) => (
        <span key={s} class="health-count">
          <StatusIcon status={s} size={13} decorative />
          {formatCount(counts[s])}
        </span>
      ))}
    </span>
  );
}

export function Tag({ children, href }: { children: ComponentChildren; href?: string }) {
  const Element = href ? 'a' : 'span';
  return (
    <Element class="tag" href={href}>
      {children}
    </Element>
  );
}

interface TagsProps {
  tags: readonly string[] | null | undefined;
  max?: number;
  href?: (tag: string) => string;
}

export function Tags({ tags, max = Infinity, href }: TagsProps) {
  if (!tags?.length) return null;
  return (
    <span class="tags">
      {tags.slice(0, max).map((tag, i) => (
        <Tag key={i} href={href?.(tag)}>
          {tag}
        </Tag>
      ))}
      {tags.length > max && (
        <span class="muted small" title={tags.slice(max).join(', ')}>
          +{tags.length - max} more
        </span>
      )}
    </span>
  );
}

interface NoticeProps {
  tone?: Tone;
  title?: string;
  action?: ComponentChildren;
  children?: ComponentChildren;
}

/** An inline message. Critical ones are announced as alerts. */
export function Notice({ tone = 'info', title, action, children }: NoticeProps) {
  return (
    <div class={`notice tone-${tone}`} role={tone === 'critical' ? 'alert' : 'status'}>
      <StatusIcon status={tone} decorative />
      <div class="grow">
        {title && <strong>{title} </strong>}
        {children}
      </div>
      {action}
    </div>
  );
}

/** The error of a write, if any. It scrolls into view, because its form may be long. */
export function Failure({ title, error }: { title?: string; error: string | undefined }) {
  const ref = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => void ref.current?.scrollIntoView({ block: 'nearest' }), [error]);
  if (!error) return null;
  return (
    <div ref={ref} style={{ scrollMargin: '80px' }}>
      <Notice tone="critical" title={title}>
        {error}
      </Notice>
    </div>
  );
}
