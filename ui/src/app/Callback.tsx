import { LoaderCircle, Lock } from 'lucide-preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { Button, Card, Empty } from '../components';
import { api, basePath, errorText, navigate, openLogin } from '../lib';
import { acceptToken, type Token } from './Login';
import type { CallbackParameters } from './sso';

async function exchange({ pending, state, code, refusal }: CallbackParameters) {
  // Otherwise a link could log the user in to another person's account.
  if (!pending) throw new Error('This sign-in was not started in this tab, or is already over.');
  if (refusal) throw new Error(`The identity provider refused the login: ${refusal}`);
  if (!state || !code) throw new Error("The identity provider's response is incomplete.");
  const json = { AuthMethod: pending.method, State: state, Code: code, ClientNonce: pending.nonce };
  const options = { json, token: '', local: true };
  return api.post<Token>(`/v1/acl/oidc/callback${pending.scope}`, options);
}

/** Exchanges the provider's response for a token, and returns to the page where the login began. */
export default function Callback(props: CallbackParameters & { onDone: () => void }) {
  const [error, setError] = useState<string>();
  function leave() {
    navigate(props.pending?.returnTo ?? basePath(), { replace: true });
    props.onDone();
  }
  function finish(token: Token) {
    leave(); // First, because requests take their datacenter from the URL.
    acceptToken(token.SecretID, token, props.pending!.remember);
  }
  useLayoutEffect(() => {
    exchange(props).then(finish, (cause) => setError(errorText(cause)));
    // eslint-disable-next-line react-hooks/exhaustive-deps -- A code is valid only once.
  }, []);
  const actions = (
    <>
      <Button variant="primary" onClick={() => (openLogin(), leave())}>
        Try again
      </Button>
      <Button onClick={leave}>Cancel</Button>
    </>
  );
  return (
    <Card>
      {error ? (
        <Empty icon={Lock} tone="critical" title="Login failed" action={actions}>
          {error}
        </Empty>
      ) : (
        <Empty icon={LoaderCircle} title="Logging in…" />
      )}
    </Card>
  );
}
