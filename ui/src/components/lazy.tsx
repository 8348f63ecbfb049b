import { RefreshCw } from 'lucide-preact';
import type { ComponentChildren, ComponentType } from 'preact';
import { useErrorBoundary, useLayoutEffect, useState } from 'preact/hooks';
import { errorText } from '../lib/api';
import { Button } from './Button';
import { Empty, Skeleton } from './States';

function Reload({ title, children }: { title: string; children: ComponentChildren }) {
  const action = <Button onClick={() => location.reload()}>Reload</Button>;
  return (
    <Empty icon={RefreshCw} tone="critical" title={title} action={action}>
      {children}
    </Empty>
  );
}

/** A component whose code is loaded when it is first rendered. */
export function lazy<P extends object>(load: () => Promise<{ default: ComponentType<P> }>) {
  let Loaded: ComponentType<P> | undefined;
  return function Lazy(props: P) {
    const [state, setState] = useState<'loading' | 'loaded' | 'failed'>('loading');
    useLayoutEffect(() => {
      if (Loaded) return;
      load().then(
        (module) => {
          Loaded = module.default;
          setState('loaded');
        },
        () => setState('failed'),
      );
    }, []);
    if (Loaded) return <Loaded {...props} />;
    if (state !== 'failed') return <Skeleton />;
    return (
      <Reload title="This part of the UI could not be loaded">
        The agent may have been upgraded, or is unreachable.
      </Reload>
    );
  };
}

/** Contains rendering errors. Renders its children again when `resetKey` changes. */
export function ErrorBoundary(props: { resetKey?: unknown; children: ComponentChildren }) {
  const [error, reset] = useErrorBoundary((cause) => console.error(cause));
  // eslint-disable-next-line react-hooks/exhaustive-deps -- `reset` is new in every render.
  useLayoutEffect(() => void (error && reset()), [props.resetKey]);
  if (!error) return <>{props.children}</>;
  return <Reload title="This page could not be displayed">{errorText(error)}</Reload>;
}
