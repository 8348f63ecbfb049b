import { CirclePause, CirclePlay, Trash2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Button, Confirm, toast } from '../../components';
import { api, apiPath, currentNs, DEFAULT_NS, href, navigate, plural } from '../../lib';
import { pathOf, useStored, type Namespace } from './model';

function DeleteDialog({ name, onClose }: { name: string; onClose: () => void }) {
  const { data, loading } = useStored(name, 5000);
  async function remove() {
    await api.delete(pathOf(name));
    toast.success(`Deleted the namespace ${name}.`);
    const ns = currentNs() === name ? DEFAULT_NS : undefined;
    navigate(href(['namespaces'], undefined, { ns }), { force: true, replace: true });
  }
  const contents = data
    ? `${plural(data.Keys ?? 0, 'key')}, ${plural(data.Instances ?? 0, 'service instance')} and ${plural(data.Sessions ?? 0, 'session')} in this datacenter`
    : 'keys, service instances and sessions';
  return (
    <Confirm
      title="Delete namespace"
      confirmLabel="Delete namespace"
      requireText={name}
      disabled={loading}
      onConfirm={remove}
      onClose={onClose}
    >
      This permanently deletes <strong>{name}</strong> with its {contents}, and all its tokens,
      roles, policies and history. Federated datacenters delete it too.
    </Confirm>
  );
}

/** Suspends, resumes or deletes a namespace other than the default one. */
export function Actions({ space: { Name, Suspended } }: { space: Namespace }) {
  const [dialog, setDialog] = useState<'Suspend' | 'Resume' | 'Delete'>();
  const close = () => setDialog(undefined);
  async function suspend(on: boolean) {
    // An update replaces the description, metadata and ACL defaults.
    const latest = await api.get<Namespace>(apiPath(pathOf(Name), { consistent: true }));
    await api.put(pathOf(Name), { json: { ...latest, Quota: undefined, Suspended: on } });
    toast.success(`${on ? 'Suspended' : 'Resumed'} the namespace ${Name}.`);
  }
  const toggle = Suspended ? 'Resume' : 'Suspend';
  return (
    <>
      <Button icon={Suspended ? CirclePlay : CirclePause} onClick={() => setDialog(toggle)}>
        {toggle}
      </Button>
      <Button icon={Trash2} onClick={() => setDialog('Delete')}>
        Delete
      </Button>
      {dialog === 'Delete' && <DeleteDialog name={Name} onClose={close} />}
      {dialog && dialog !== 'Delete' && (
        <Confirm
          title={`${dialog} namespace`}
          confirmLabel={dialog}
          destructive={dialog === 'Suspend'}
          onConfirm={() => suspend(dialog === 'Suspend')}
          onClose={close}
        >
          Requests in <strong>{Name}</strong> are{' '}
          {dialog === 'Suspend'
            ? 'refused until you resume it. Nothing is deleted, but sessions that cannot be renewed expire.'
            : 'accepted again.'}
        </Confirm>
      )}
    </>
  );
}
