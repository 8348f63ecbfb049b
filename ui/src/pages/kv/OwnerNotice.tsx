import { Notice } from '../../components';
import { apiPath, kvHref, useFetch, type Page } from '../../lib';

const MAX_SEARCH_BYTES = 256;

/** Warns that `konsulctl apply` manages the key. Needs key:read on the ownership records. */
export function OwnerNotice({ name }: { name: string }) {
  // A record's key is a SHA-256, which browsers compute only on HTTPS pages, so search its value.
  const q = `"Name":${JSON.stringify(name)}`;
  const path = apiPath('/v1/search/kv', {
    q,
    prefix: 'konsul/owners/key/',
    in: 'values',
    case: true,
  });
  const searchable = new TextEncoder().encode(q).length <= MAX_SEARCH_BYTES;
  const found = useFetch<Page<unknown>>(searchable ? path : null).data;
  if (!found?.Items.length) return null;
  return (
    <Notice tone="warning" title="This key is managed by konsulctl apply.">
      The next apply reverts changes that are made here. Edit its resource file instead.{' '}
      <a href={kvHref('', { tab: 'gitops' })}>GitOps status</a>
    </Notice>
  );
}
