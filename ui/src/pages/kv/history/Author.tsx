import { RelativeTime } from '../../../components';
import { useFetch, type Page } from '../../../lib';
import { historyPath, type Change } from './api';

const authorName = ({ Author }: Change) =>
  Author.Description ||
  (Author.AccessorID && `Token ${Author.AccessorID.slice(0, 8)}`) ||
  Author.Address;

export function Author({ change }: { change: Change }) {
  const { AccessorID, Address } = change.Author;
  if (!authorName(change)) {
    return (
      <span class="muted" title="Session invalidation or replication, for example">
        Not recorded
      </span>
    );
  }
  return (
    <>
      <div title={AccessorID}>{authorName(change)}</div>
      {AccessorID && <div class="muted small">{Address}</div>}
    </>
  );
}

function Latest({ name, index }: { name: string; index?: number }) {
  const change = useFetch<Page<Change>>(historyPath('changes', { key: name }, { limit: 1 })).data
    ?.Items[0];
  if (!change || (index ? change.Index !== index : change.Op !== 'delete')) return null;
  return (
    <span class="muted">
      {index ? 'Changed' : 'Deleted'}
      {change.Time && (
        <>
          {' '}
          <RelativeTime time={change.Time} />
        </>
      )}
      {authorName(change) &&
        ` ${authorName(change) === change.Author.Address ? 'from' : 'by'} ${authorName(change)}`}
    </span>
  );
}

/** Who made the change at `index`, or else deleted the key. Renders nothing without history. */
export const LastChange = (props: { name: string; index?: number }) => (
  <Latest key={props.index} {...props} />
);
