import { CopyPlus, SearchX, Trash2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import {
  Async,
  Button,
  Card,
  Diff,
  Empty,
  Form,
  LinkButton,
  Notice,
  PageHeader,
} from '../../components';
import { useFetch, type Resource } from '../../lib';
import { AssignButton } from './Assignments';
import { useCanWrite, useSelf } from './checks';
import { DeleteDialog } from './DeleteDialog';
import { Details, UseToken } from './Details';
import { useDraft } from './draft';
import { Effective } from './Effective';
import { Fields } from './Fields';
import { TokenLimits } from './Limits';
import { Marks } from './Lists';
import { describe, isBuiltIn, KINDS, nameOf, pageHref, type AclObject, type Kind } from './model';
import { Tester } from './Tester';

/** `403 ACL not found` can mean the object or the caller's token. A second request decides. */
function Unavailable({ kind, resource }: { kind: Kind; resource: Resource<AclObject> }) {
  const ambiguous = resource.error?.message.includes('ACL not found');
  const probe = useFetch<unknown>(ambiguous ? '/v1/browse/policies?limit=1' : null);
  const back = <LinkButton href={pageHref(kind)}>Show all {kind}</LinkButton>;
  const missing = (
    <Empty icon={SearchX} title={`This ${KINDS[kind].noun} does not exist`} action={back}>
      It may have been deleted{kind === 'tokens' && ', or have expired'}.
    </Empty>
  );
  return (
    <Card>
      <Async resource={ambiguous ? probe : resource} notFound={missing} requires="acl:read">
        {() => missing}
      </Async>
    </Card>
  );
}

export function ObjectPage({ kind, id, creating }: { kind: Kind; id: string; creating: boolean }) {
  const { noun, title } = KINDS[kind];
  const form = useDraft(kind, id, creating);
  const { value, save, conflict, dirty } = form;
  const object = creating ? undefined : form.stored;
  const canWrite = useCanWrite();
  const self = useSelf();
  const own = object?.AccessorID !== undefined && object.AccessorID === self?.AccessorID;
  const [deleting, setDeleting] = useState(false);
  const canSave = canWrite && !conflict && (creating || (dirty && object !== undefined));
  const submit = () => void (canSave && save.run());

  const actions = object && canWrite && (
    <>
      {!own && <UseToken token={object} />}
      {kind === 'roles' && <AssignButton role={{ ID: id, Name: nameOf(object) }} />}
      {kind === 'tokens' && <AssignButton subject={{ AccessorID: id }} />}
      {!object.AuthMethod && (
        <LinkButton icon={CopyPlus} href={pageHref(kind, 'create', { from: id })}>
          Clone
        </LinkButton>
      )}
      {!isBuiltIn(object) && (
        <Button icon={Trash2} onClick={() => setDeleting(true)}>
          Delete
        </Button>
      )}
    </>
  );
  return (
    <>
      <PageHeader
        title={creating ? `New ${noun}` : object ? nameOf(object) : id}
        crumbs={[
          { label: 'Access control', href: pageHref('tokens') },
          { label: title, href: pageHref(kind) },
        ]}
        badge={object && <Marks object={object} own={own} />}
        actions={actions}
      />
      {id && !form.stored && <Unavailable kind={kind} resource={form.resource} />}
      {value && canWrite === false && (
        <Notice title="Read-only.">
          Changes require <code>acl:write</code>.
        </Notice>
      )}
      {conflict && (
        <Card title={`Someone else changed this ${noun}`} class="acl-conflict">
          <Notice tone="warning">
            The diff shows what your edits would change in the current version.
          </Notice>
          <Diff
            label="Current version and your edits"
            before={describe(conflict.theirs)}
            after={describe(conflict.merged)}
          />
          <div class="actions">
            <Button onClick={form.discard}>Discard my edits</Button>
            <Button variant="primary" onClick={conflict.accept}>
              Keep my edits
            </Button>
          </div>
        </Card>
      )}
      {value && (
        <div class="acl-layout">
          <Card>
            <Form onSubmit={submit}>
              <Fields
                kind={kind}
                value={value}
                onChange={form.edit}
                onSave={submit}
                creating={creating}
                readOnly={canWrite === false}
              />
              {own && dirty && (
                <Notice tone="warning">
                  You are logged in with this token. Removing permissions can lock you out.
                </Notice>
              )}
              {conflict && (
                <Notice tone="warning">To save, first resolve the conflict shown above.</Notice>
              )}
              {save.error && (
                <Notice tone="critical" title="Not saved.">
                  {save.error}
                </Notice>
              )}
              {canWrite && (
                <div class="actions">
                  {creating ? (
                    <LinkButton href={pageHref(kind)}>Cancel</LinkButton>
                  ) : (
                    <Button disabled={!dirty} onClick={form.discard}>
                      Revert
                    </Button>
                  )}
                  <Button type="submit" variant="primary" busy={save.busy} disabled={!canSave}>
                    {creating ? `Create ${noun}` : 'Save'}
                  </Button>
                </div>
              )}
            </Form>
          </Card>
          <div class="stack">
            {object && <Details kind={kind} object={object} />}
            {object?.AccessorID && <TokenLimits id={id} own={own} canWrite={!!canWrite} />}
            {object && kind !== 'policies' && (
              <Effective
                key={object.Hash}
                subject={kind === 'roles' ? { role: id } : { accessor: id }}
              />
            )}
            {kind === 'policies' && <Tester subject={{ Rules: value.Rules ?? '' }} />}
            {object?.AccessorID && <Tester subject={{ AccessorID: object.AccessorID }} />}
          </div>
        </div>
      )}
      {deleting && object && (
        <DeleteDialog kind={kind} object={object} self={self} onClose={() => setDeleting(false)} />
      )}
    </>
  );
}
