import { useState } from 'preact/hooks';
import {
  Button,
  CodeBlock,
  Failure,
  Fields,
  Form,
  fromDraft,
  Modal,
  Notice,
  type FieldList,
  type Values,
} from '../../components';
import { api, useAction } from '../../lib';
import { pathOf } from './shared';

const FIELDS: FieldList = () => [
  {
    name: 'Servers',
    label: 'Server URLs',
    kind: 'list',
    required: true,
    hint: 'As the node reaches them. One per line, such as https://konsul.example:8501.',
  },
  {
    name: 'CACert',
    label: 'CA certificate',
    kind: 'multiline',
    hint: "PEM. If empty, the node trusts its machine's CAs.",
  },
];

/** Creates an edge node's enrollment token, and shows it once. */
export function TokenDialog(props: { name: string; isNew: boolean; onClose: () => void }) {
  const { name, isNew, onClose } = props;
  const [draft, setDraft] = useState<Values>({});
  const [token, setToken] = useState<string>();
  const create = useAction(async () => {
    const json = fromDraft(FIELDS, draft);
    setToken((await api.post<{ Token: string }>(pathOf('node-token', name), { json })).Token);
  });
  return (
    <Modal title={`Token for ${name}`} onClose={onClose}>
      {token ? (
        <div class="stack">
          <Notice tone="warning" title="The token is shown only once.">
            Save it on the node as <code>{name}.token</code>, and run the command below.
          </Notice>
          <CodeBlock label="token" text={token} />
          <CodeBlock
            label="command"
            text={`konsul-edge -data-dir=${name} -token-file=${name}.token`}
          />
          <div class="actions">
            <Button variant="primary" onClick={onClose}>
              Done
            </Button>
          </div>
        </div>
      ) : (
        <Form onSubmit={create.run}>
          {isNew ? (
            <p>The node needs a token to connect.</p>
          ) : (
            <Notice tone="warning">
              A new token revokes the previous one, which disconnects the node.
            </Notice>
          )}
          <Fields fields={FIELDS} draft={draft} onChange={setDraft} />
          <Failure error={create.error} />
          <div class="actions">
            <Button onClick={onClose}>{isNew ? 'Later' : 'Cancel'}</Button>
            <Button type="submit" variant={isNew ? 'primary' : 'danger'} busy={create.busy}>
              Create token
            </Button>
          </div>
        </Form>
      )}
    </Modal>
  );
}
