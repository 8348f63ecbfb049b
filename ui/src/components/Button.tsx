import { Check, Copy, LoaderCircle, type LucideIcon } from 'lucide-preact';
import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { cx } from '../lib/format';
import type { Needs } from '../lib/permissions';
import { Can } from './Can';
import { toast } from './Toast';

interface Look {
  variant?: 'primary' | 'danger' | 'ghost';
  small?: boolean;
  icon?: LucideIcon;
  /** The accessible name and tooltip. Required if there are no children. */
  label?: string;
  /** Hides the button unless the token has these permissions. */
  needs?: Needs;
  children?: ComponentChildren;
}

const classes = ({ variant, small, children }: Look, extra?: unknown) =>
  cx('btn', variant && `btn-${variant}`, small && 'btn-small', !children && 'btn-icon', extra);

const guarded = (needs: Needs | undefined, control: JSX.Element) =>
  needs ? <Can needs={needs}>{control}</Can> : control;

type ButtonProps = Look & { busy?: boolean } & Omit<JSX.IntrinsicElements['button'], keyof Look>;

/** A busy button keeps the focus but ignores clicks. */
export function Button(props: ButtonProps) {
  const { variant, small, icon, label, busy, needs, children, ...rest } = props;
  const Icon = busy ? LoaderCircle : icon;
  return guarded(
    needs,
    <button
      type="button"
      aria-label={label}
      title={label}
      aria-disabled={busy || undefined}
      {...rest}
      onClick={busy ? (event) => event.preventDefault() : rest.onClick}
      class={classes({ variant, small, children }, rest.class)}
    >
      {Icon && <Icon size={15} aria-hidden class={busy ? 'spin' : undefined} />}
      {children}
    </button>,
  );
}

export function LinkButton(props: Look & { href: string; external?: boolean }) {
  const { href, external, icon: Icon, label, children } = props;
  const target = external ? { target: '_blank', rel: 'noopener noreferrer' } : {};
  return guarded(
    props.needs,
    <a href={href} class={classes(props)} aria-label={label} title={label} {...target}>
      {Icon && <Icon size={15} aria-hidden />}
      {children}
    </a>,
  );
}

async function copyText(text: string) {
  if (navigator.clipboard) return navigator.clipboard.writeText(text);
  // The Clipboard API requires HTTPS, and agents often serve plain HTTP.
  const fill = (event: ClipboardEvent) => {
    event.clipboardData?.setData('text/plain', text);
    event.preventDefault();
  };
  document.addEventListener('copy', fill);
  try {
    if (!document.execCommand('copy')) throw new Error('copy refused');
  } finally {
    document.removeEventListener('copy', fill);
  }
}

export function CopyButton({ text, label = 'Copy' }: { text: string; label?: string }) {
  const [copied, setCopied] = useState(false);
  useEffect(() => {
    if (!copied) return;
    const timer = setTimeout(() => setCopied(false), 1500);
    return () => clearTimeout(timer);
  }, [copied]);
  const copy = () =>
    copyText(text).then(
      () => setCopied(true),
      () => toast.error('The browser denied access to the clipboard. Copy the text manually.'),
    );
  return (
    <span class="copy">
      <Button variant="ghost" small icon={copied ? Check : Copy} label={label} onClick={copy} />
      <span class="sr-only" aria-live="polite">
        {copied && 'Copied'}
      </span>
    </span>
  );
}
