import { useState } from 'preact/hooks';
import {
  Button,
  CodeBlock,
  Confirm,
  Failure,
  Form,
  Modal,
  Notice,
  TextArea,
  TextField,
  toast,
} from '../../components';
import { api, href, navigate, request, useAction, type ApiResponse } from '../../lib';

export interface DialogProps {
  /** The name of an existing peering, or empty. */
  peer: string;
  onClose: () => void;
}

interface Token {
  PeeringToken: string;
}

export const peeringPath = (name: string) => `/v1/peering/${encodeURIComponent(name)}`;

const NAME = { label: 'Peer name', hint: 'Your name for the other cluster.', required: true };

export function TokenDialog({ peer, onClose }: DialogProps) {
  const [name, setName] = useState(peer);
  const [addresses, setAddresses] = useState('');
  const [made, setMade] = useState<ApiResponse<Token>>();
  const token = made?.data.PeeringToken;
  const generate = useAction(async () => {
    const json = {
      PeerName: name.trim(),
      ServerExternalAddresses: addresses.match(/[^\s,]+/g) ?? [],
    };
    setMade(await request<Token>('/v1/peering/token', { method: 'POST', json }));
  });
  return (
    <Modal title="Generate peering token" onClose={onClose}>
      <Form onSubmit={token ? onClose : generate.run}>
        {token ? (
          <>
            <p>
              In <strong>{name}</strong>, choose Establish peering and paste this token. It is a
              secret, works once within seven days, and is not shown again.
            </p>
            {made.warnings.map((each) => (
              <Notice key={each} tone="warning">
                {each}
              </Notice>
            ))}
            <CodeBlock label="peering token" text={token} />
          </>
        ) : (
          <>
            <TextField {...NAME} value={name} onChange={setName} />
            <TextField
              label="External server addresses"
              hint="Optional. HOST:PORT, separated by commas, if the peer cannot reach the advertised addresses."
              value={addresses}
              onChange={setAddresses}
            />
          </>
        )}
        <Failure error={generate.error} />
        <div class="actions">
          {!token && <Button onClick={onClose}>Cancel</Button>}
          <Button type="submit" variant="primary" busy={generate.busy}>
            {token ? 'Done' : 'Generate token'}
          </Button>
        </div>
      </Form>
    </Modal>
  );
}

export function EstablishDialog({ peer, onClose }: DialogProps) {
  const [name, setName] = useState(peer);
  const [token, setToken] = useState('');
  async function establish() {
    const json = { PeerName: name.trim(), PeeringToken: token.replace(/\s/g, '') };
    await api.post('/v1/peering/establish', { json });
    navigate(href(['peers', json.PeerName]));
  }
  return (
    <Confirm
      title="Establish peering"
      confirmLabel="Establish peering"
      destructive={false}
      onConfirm={establish}
      onClose={onClose}
    >
      <div class="stack">
        <TextField {...NAME} value={name} onChange={setName} />
        <TextArea
          label="Peering token"
          hint="Generate it in the other cluster."
          mono
          required
          value={token}
          onChange={setToken}
        />
      </div>
    </Confirm>
  );
}

export function DeleteDialog({ peer, onClose }: DialogProps) {
  async function remove() {
    await api.delete(peeringPath(peer));
    toast.success(`Deleted the peering with ${peer}.`);
    navigate(href(['peers']));
  }
  return (
    <Confirm
      title="Delete peering"
      confirmLabel="Delete peering"
      requireText={peer}
      onConfirm={remove}
      onClose={onClose}
    >
      This cluster and <strong>{peer}</strong> lose the services that they import from each other.
      Peering again needs a new token.
    </Confirm>
  );
}
