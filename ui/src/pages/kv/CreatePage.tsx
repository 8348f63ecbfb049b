import { useState } from 'preact/hooks';
import {
  Button,
  Card,
  Form,
  LinkButton,
  Modal,
  PageHeader,
  TextField,
  toast,
} from '../../components';
import { kvHref, navigate, need, useAction, useDenial, useLeaveGuard } from '../../lib';
import { draftOf, useContent } from './draft';
import { crumbsTo, nameError, showName } from './keys';
import { Name } from './parts';
import { readKey, sameContent, writeKey, type Content } from './store';
import { ValueForm } from './ValueForm';

/** Creates a key or folder with cas=0 and opens it. */
async function create(key: string, content: Content) {
  const error = nameError(key);
  if (error) throw new Error(error);
  // An identical key is no conflict: the response to an earlier attempt may have been lost.
  const created = await writeKey(key, content, 0);
  if (!created && !sameContent(await readKey(key), content)) {
    throw new Error(`${showName(key)} already exists and was not changed. Choose another name.`);
  }
  toast.success(
    created ? `Created ${showName(key)}.` : `${showName(key)} already exists with this value.`,
  );
  navigate(kvHref(key), { force: true });
}

function FullName({ name }: { name: string }) {
  return (
    <>
      Creates <Name name={name} />
      {/(^|\/) | (\/|$)/.test(name) && ', with a leading or trailing space'}
    </>
  );
}

export function CreatePage({ folder }: { folder: string }) {
  const [name, setName] = useState('');
  const [draft, setDraft] = useState(draftOf);
  const content = useContent(draft);
  const key = folder + name;
  useLeaveGuard(name !== '' || draft.value.text !== '');
  return (
    <>
      <PageHeader title="Create key" crumbs={crumbsTo(folder)} />
      <Card>
        <TextField
          label="Key name"
          mono
          value={name}
          onChange={setName}
          error={nameError(key)}
          hint={name ? <FullName name={key} /> : 'Slashes create folders, as in db/primary/host.'}
        />
      </Card>
      <ValueForm
        name={key}
        draft={draft}
        content={content}
        onChange={setDraft}
        onSave={(value) => create(key, value)}
        saveLabel="Create"
        canSave={name !== ''}
        creating
      >
        <LinkButton href={kvHref(folder)}>Cancel</LinkButton>
      </ValueForm>
    </>
  );
}

export function CreateFolderDialog({ folder, onClose }: { folder: string; onClose: () => void }) {
  const [name, setName] = useState('');
  const key = folder + (name.endsWith('/') ? name : `${name}/`);
  const denial = useDenial(name ? need('key:write', key) : []);
  const action = useAction(() => create(key, { bytes: new Uint8Array(), flags: '0' }));
  return (
    <Modal title="Create folder" onClose={onClose}>
      <Form onSubmit={() => name && !denial && action.run()}>
        <TextField
          label="Folder name"
          mono
          value={name}
          onChange={setName}
          error={denial ?? action.error}
          hint={name ? <FullName name={key} /> : 'A folder is an empty key that ends in a slash.'}
        />
        <div class="actions">
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" variant="primary" busy={action.busy} disabled={!name || !!denial}>
            Create
          </Button>
        </div>
      </Form>
    </Modal>
  );
}
