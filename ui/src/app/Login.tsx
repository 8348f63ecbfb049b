import { KeyRound, LogOut, TriangleAlert } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Button, Checkbox, Form, Modal, TextField, toast } from '../components';
import {
  api,
  ApiError,
  DEFAULT_NS,
  errorText,
  openLogin,
  route,
  setQuery,
  setToken,
  useAction,
  useAgent,
  useLive,
  useToken,
  type Resource,
} from '../lib';
import { LoginMethods } from './LoginMethods';

const SELF = '/v1/acl/token/self';

export interface Token {
  AccessorID: string;
  SecretID: string;
  Description: string;
  Namespace?: string;
  AuthMethod?: string;
  User?: string;
}

export const useSelf = (wanted: boolean) =>
  useLive<Token>(useAgent().ACLsEnabled && wanted ? SELF : null);

/** Selects the team's namespace for a person who has roles only there, unless the URL names one. */
async function selectTeam() {
  const { Policies } = await api.get<{ Policies: { Namespace?: string }[] | null }>(
    '/v1/acl/effective',
  );
  const names = (Policies ?? []).map(({ Namespace }) => Namespace || DEFAULT_NS).sort();
  if (!names.includes(DEFAULT_NS) && !route.get().query.has('ns')) setQuery({ ns: names[0] });
}

export function acceptToken(secret: string, token: Token, remember: boolean) {
  setToken(secret, remember, token.Namespace);
  toast.success('Logged in.');
  if (token.User && (token.Namespace ?? DEFAULT_NS) === DEFAULT_NS) {
    selectTeam().catch(() => {}); // The picker remains.
  }
}

export function LoginDialog({ onClose }: { onClose: () => void }) {
  const [text, setText] = useState('');
  const [remember, setRemember] = useState(false);
  const login = useAction(async () => {
    const token = text.trim();
    if (!/^[\x20-\x7e]+$/.test(token)) throw new Error('Enter the SecretID of an ACL token.');
    const self = await api.get<Token>(SELF, { token }).catch((error: unknown) => {
      if (!(error instanceof ApiError && error.forbidden) || error.suspended) throw error;
      throw new Error(
        'This token is not valid. Check that it is the SecretID and has not expired.',
      );
    });
    acceptToken(token, self, remember);
    onClose();
  });
  const accept = (token: Token) => {
    acceptToken(token.SecretID, token, remember);
    onClose();
  };
  return (
    <Modal title="Log in" onClose={onClose}>
      <div class="stack">
        <LoginMethods remember={remember} onToken={accept} />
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
          <Checkbox
            label="Stay logged in on this device"
            checked={remember}
            onChange={setRemember}
          />
          <div class="actions">
            <Button onClick={onClose}>Cancel</Button>
            <Button type="submit" variant="primary" busy={login.busy}>
              Log in
            </Button>
          </div>
        </Form>
      </div>
    </Modal>
  );
}

/** Revokes a token that a login issued. Other tokens may be in use elsewhere. */
async function logOut(secret: string, self: Token | undefined) {
  setToken('');
  try {
    // The token may not have loaded yet, or a quota may have refused that request.
    const { AuthMethod } = self ?? (await api.get<Token>(SELF, { token: secret }));
    if (AuthMethod) await api.post('/v1/acl/logout', { token: secret });
  } catch (error) {
    if (errorText(error).includes('ACL not found')) return;
    toast.error(`Logged out of this browser, but the token was not revoked: ${errorText(error)}`);
  }
}

export function Account({ self }: { self: Resource<Token> }) {
  const token = useToken();
  const { ACLsEnabled } = useAgent();
  if (!token) {
    return ACLsEnabled ? (
      <Button variant="primary" onClick={openLogin}>
        Log in
      </Button>
    ) : null;
  }
  const problem = self.error?.suspended ? 'Suspended' : self.error?.forbidden && 'Token not valid';
  const name =
    self.data?.User || self.data?.Description || self.data?.AccessorID.slice(0, 8) || 'Logged in';
  return (
    <>
      <Button
        variant="ghost"
        icon={problem ? TriangleAlert : KeyRound}
        title="Use another token"
        onClick={openLogin}
      >
        <span class="wide-only account truncate">{problem || name}</span>
      </Button>
      <Button
        variant="ghost"
        icon={LogOut}
        label="Log out"
        onClick={() => (ACLsEnabled ? logOut(token, self.data) : setToken(''))}
      />
    </>
  );
}
