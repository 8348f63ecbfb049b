import { useState } from 'preact/hooks';
import { toast } from '../../components';
import { api, ApiError, apiPath, navigate, useAction, useLeaveGuard, useLive } from '../../lib';
import {
  bodyOf,
  changesOf,
  contentOf,
  copyOf,
  idOf,
  KINDS,
  objectPath,
  pageHref,
  type AclObject,
  type Kind,
} from './model';

interface Draft {
  /** The version that the edit started from. */
  hash: string | undefined;
  base: AclObject;
  value: AclObject;
}

/**
 * The state of an object's form. It follows the stored object until the user edits it.
 * With `creating`, `id` is the object to clone, or ''.
 */
export function useDraft(kind: Kind, id: string, creating: boolean) {
  const { noun } = KINDS[kind];
  const resource = useLive<AclObject>(id ? objectPath(kind, id) : null);
  // The response to a save stands in for the stored object until that is loaded again.
  const [saved, setSaved] = useState<{ object: AclObject; replaces: AclObject | undefined }>();
  const stored = resource.data && saved?.replaces === resource.data ? saved.object : resource.data;
  const initial = id ? stored && (creating ? copyOf(stored) : contentOf(stored)) : {};

  const [edited, setDraft] = useState<Draft>();
  const changes = edited ? changesOf(edited.base, edited.value) : {};
  const draft = Object.keys(changes).length > 0 ? edited : undefined;
  const value = draft?.value ?? initial;
  useLeaveGuard(draft !== undefined);

  const save = useAction(async () => {
    const body = bodyOf(value!);
    if (creating) {
      const object = await api.put<AclObject>(objectPath(kind), { body });
      toast.success(`Created the ${noun}.`);
      return navigate(pageHref(kind, idOf(object)), { force: true, replace: true });
    }
    const path = objectPath(kind, id);
    const hash = draft ? draft.hash : stored?.Hash;
    let object: AclObject;
    try {
      object = await api.put<AclObject>(apiPath(path, { 'if-hash': hash }), { body });
    } catch (error) {
      if (!(error instanceof ApiError) || error.status !== 409) throw error;
      const latest = await api.get<AclObject>(apiPath(path, { consistent: true }));
      setSaved({ object: latest, replaces: resource.data });
      throw new Error(`The ${noun} has changed since you started editing.`, { cause: error });
    }
    setSaved({ object, replaces: resource.data });
    // Keeps anything that was typed during the request.
    setDraft((now) =>
      now && now !== edited ? { hash: object.Hash, base: value!, value: now.value } : undefined,
    );
    resource.refresh();
    toast.success(`Saved the ${noun}.`);
  });

  function settle(next: Draft | undefined) {
    setDraft(next);
    save.reset();
  }

  // While a save is in progress, the new version may be this save.
  const outdated = !creating && draft && stored && !save.busy && stored.Hash !== draft.hash;
  const merged = { ...initial, ...changes };
  return {
    resource,
    stored,
    value,
    dirty: draft !== undefined,
    save,
    edit: (fields: AclObject) =>
      setDraft({ hash: stored?.Hash, base: value!, ...draft, value: { ...value, ...fields } }),
    discard: () => settle(undefined),
    conflict: outdated && {
      theirs: initial!,
      merged,
      accept: () => settle({ hash: stored.Hash, base: initial!, value: merged }),
    },
  };
}
