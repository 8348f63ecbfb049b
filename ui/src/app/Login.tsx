import { KeyRound, LogOut, TriangleAlert } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Button, Checkbox, Form, Modal, TextField, toast } from '../components';
import { api, ApiError, openLogin, setToken, useAction, useAgent, useLive, useToken } from '../lib';

const SELF = '/v1/acl/token/self';

export function LoginDialog({ onClose }: { onClose: () => void }) {
  const [text, setText] = useState('');
  const [remember, setRemember] = useState(false);
  const login = useAction(async () => {
    const token = text.trim();
    if (!/^[\x20-\x7e]+$/.test(token)) throw new Error('Enter the SecretID of an ACL token.');
    await api.get(SELF, { token }).catch((error: unknown) => {
      if (!(error instanceof ApiError && error.forbidden)) throw error;
      throw new Error(
        'This token is not valid. Check that it is the SecretID and has not expired.',
      );
    });
    setToken(token, remember);
    onClose();
    toast.success('Logged in.');
  });
  return (
    <Modal title="Log in" onClose={onClose}>
      <Form onSubmit={login.run}>
        <TextField
          label="ACL token"
          type="password"
          mono
          value={text}
          onChange={setText}
          hint="The token's SecretID. It is kept until you close this tab."
          error={login.error}
        />
        <Checkbox label="Stay logged in on this device" checked={remember} onChange={setRemember} />
        <div class="actions">
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" variant="primary" busy={login.busy}>
            Log in
          </Button>
        </div>
      </Form>
    </Modal>
  );
}

export function Account() {
  const token = useToken();
  const { ACLsEnabled } = useAgent();
  const self = useLive<{ AccessorID: string; Description: string }>(
    token && ACLsEnabled ? SELF : null,
  );
  if (!token) {
    return ACLsEnabled ? (
      <Button variant="primary" onClick={openLogin}>
        Log in
      </Button>
    ) : null;
  }
  const invalid = self.error?.forbidden;
  const name = self.data?.Description || self.data?.AccessorID.slice(0, 8) || 'Logged in';
  return (
    <>
      <Button
        variant="ghost"
        icon={invalid ? TriangleAlert : KeyRound}
        title="Use another token"
        onClick={openLogin}
      >
        <span class="wide-only account truncate">{invalid ? 'Token not valid' : name}</span>
      </Button>
      <Button variant="ghost" icon={LogOut} label="Log out" onClick={() => setToken('')} />
    </>
  );
}
