import { CalendarX } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { Async, Empty } from '../../../components';
import type { Resource } from '../../../lib';

interface RetainedProps<T> {
  resource: Resource<T>;
  empty?: ComponentChildren;
  requires?: string;
  children: (data: NonNullable<T>) => ComponentChildren;
}

/** Async, with the states of a read from the history. */
export function Retained<T>(props: RetainedProps<T>) {
  const { error } = props.resource;
  if (error?.status !== 410 && error?.status !== 404)
    return <Async requires="key:read" {...props} />;
  return (
    <Empty icon={CalendarX} tone="warning" title="This point is not in the retained history">
      {error.message}
    </Empty>
  );
}
