import { useEffect, useState } from 'preact/hooks';
import { Confirm, Notice, toast } from '../../components';
import { api, apiPath, errorText, navigate, plural, type Page, type Query } from '../../lib';
import { idOf, KINDS, nameOf, objectPath, pageHref, type AclObject, type Kind } from './model';

const COUNT_MAX = 1000;

/** "3 tokens", or "at least 1,000 tokens". */
async function count(kind: Kind, filter: Query, signal: AbortSignal): Promise<string> {
  let total = 0;
  let cursor = '';
  do {
    const path = apiPath(`/v1/browse/${kind}`, { ...filter, limit: COUNT_MAX, cursor });
    const page = await api.get<Page<unknown>>(path, { signal });
    total += page.Items.length;
    cursor = page.Next;
  } while (cursor && total < COUNT_MAX);
  return (cursor ? 'at least ' : '') + plural(total, KINDS[kind].noun);
}

/** A sentence on the objects that link to a policy or role; undefined while counting. */
function useUsage(kind: Kind, id: string) {
  const [usage, setUsage] = useState<string>();
  useEffect(() => {
    if (kind === 'tokens') return setUsage('Every client that uses it loses access immediately.');
    const controller = new AbortController();
    const users: Kind[] = kind === 'policies' ? ['tokens', 'roles'] : ['tokens'];
    const filter = { [KINDS[kind].noun]: id };
    Promise.all(users.map((user) => count(user, filter, controller.signal))).then(
      (counts) =>
        setUsage(
          `It is linked to ${counts.join(' and ')} in this datacenter. ` +
            'Its rules stop applying immediately, including any that deny access.' +
            (kind === 'roles'
              ? ' Its assignments are deleted, and roles that inherit it lose its permissions.'
              : ''),
        ),
      (error) => setUsage(`Its links could not be counted: ${errorText(error)}`),
    );
    return () => controller.abort();
  }, [kind, id]);
  return usage;
}

interface Props {
  kind: Kind;
  object: AclObject;
  self: AclObject | undefined;
  onClose: () => void;
}

export function DeleteDialog({ kind, object, self, onClose }: Props) {
  const { noun } = KINDS[kind];
  const id = idOf(object);
  const usage = useUsage(kind, id);
  const own = self?.AccessorID === id;
  const linked = [...(self?.Policies ?? []), ...(self?.Roles ?? [])].some(({ ID }) => ID === id);
  async function remove() {
    await api.delete(objectPath(kind, id));
    toast.success(`Deleted the ${noun}.`);
    navigate(pageHref(kind), { force: true, replace: true });
  }
  return (
    <Confirm
      title={`Delete ${noun}`}
      confirmLabel={`Delete ${noun}`}
      disabled={own || !usage}
      onConfirm={remove}
      onClose={onClose}
    >
      <div class="stack">
        <p aria-live="polite">
          This permanently deletes <strong>{nameOf(object)}</strong>. {usage ?? 'Counting links…'}
        </p>
        {own && (
          <Notice tone="warning" title="You are logged in with this token.">
            A token cannot delete itself. Log in with another token first.
          </Notice>
        )}
        {linked && (
          <Notice tone="warning" title={`Your own token uses this ${noun}.`}>
            Deleting it can lock you out.
          </Notice>
        )}
      </div>
    </Confirm>
  );
}
