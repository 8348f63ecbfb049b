import { Button, CodeBlock, Confirm, Modal, Notice, toast } from '../../components';
import { api, setToken, useDc } from '../../lib';

export const CREDENTIALS = '/v1/operator/credentials';

const CA =
  'This replaces the CA, both join tokens and the gossip key, and revokes unused federation tokens. The first time, it also replaces the generated management token.';

/** The credentials that can be rotated. */
export const EFFECTS = new Map([
  ['ca', CA],
  ['server-join-token', CA],
  ['agent-join-token', 'This also replaces the gossip key. New agents need the new join token.'],
  ['gossip-key', 'Members receive the new key by themselves.'],
  ['management-token', 'Every client that uses the generated management token loses access.'],
]);

interface RotateProps {
  name: string;
  /** Gets the new management token, or ''. */
  onToken: (secret: string) => void;
  onClose: () => void;
}

export function RotateDialog({ name, onToken, onClose }: RotateProps) {
  async function rotate() {
    const path = `${CREDENTIALS}/rotate/${name}`;
    onToken((await api.put<{ ManagementToken: string }>(path)).ManagementToken);
    toast.success(`The rotation of ${name} has begun.`);
  }
  return (
    <Confirm
      title={`Rotate ${name} in ${useDc()}`}
      confirmLabel="Rotate"
      requireText={name}
      onConfirm={rotate}
      onClose={onClose}
    >
      {EFFECTS.get(name)} A rotation cannot be undone, and requests in flight can fail.
    </Confirm>
  );
}

export function NewTokenDialog({ secret, onClose }: { secret: string; onClose: () => void }) {
  return (
    <Modal title="New management token" onClose={onClose}>
      <div class="stack">
        <Notice tone="warning" title="The previous management token stops working.">
          The new one is shown only once. Servers also write it to{' '}
          <code>secure/management.token</code> in their data directory.
        </Notice>
        <CodeBlock label="management token" text={secret} />
        <div class="actions">
          <Button onClick={onClose}>Done</Button>
          <Button variant="primary" onClick={() => (setToken(secret), onClose())}>
            Log in with this token
          </Button>
        </div>
      </div>
    </Modal>
  );
}
