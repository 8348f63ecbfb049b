import { LogIn } from 'lucide-preact';
import { useEffect, useState } from 'preact/hooks';
import { Button, Form, Notice, Select, TextField } from '../components';
import { api, apiPath, DEFAULT_NS, useAction, useNs } from '../lib';
import type { Token } from './Login';
import { startBrowserLogin, type LoginMethod } from './sso';

interface Props {
  remember: boolean;
  onToken: (token: Token) => void;
}

const titleOf = (method: LoginMethod) => method.DisplayName || method.Name;
const keyOf = (method: LoginMethod) => `${method.ns}/${method.Name}`;

/** The methods of the selected namespace and of the default one, which can serve every team. */
export function useLoginMethods() {
  const selected = useNs();
  const [methods, setMethods] = useState<LoginMethod[]>([]);
  useEffect(() => {
    // No token, because an expired one is refused. After a failure, the token form remains.
    const list = (ns: string) =>
      api.get<LoginMethod[]>(apiPath('/v1/acl/login-methods', { ns }), { token: '' }).then(
        (found) => found.map((method) => ({ ...method, ns })),
        () => [],
      );
    const lists = [...new Set([selected, DEFAULT_NS])].map(list);
    void Promise.all(lists).then((found) => setMethods(found.flat()));
  }, [selected]);
  return methods;
}

function BrowserLogin({ method, remember }: { method: LoginMethod; remember: boolean }) {
  const start = useAction(() => startBrowserLogin(method, remember));
  return (
    <>
      <Button icon={LogIn} busy={start.busy} onClick={start.run}>
        <span class="truncate">Log in with {titleOf(method)}</span>
      </Button>
      {start.error && <Notice tone="critical">{start.error}</Notice>}
    </>
  );
}

function PasswordLogin({ methods, onToken }: { methods: LoginMethod[] } & Pick<Props, 'onToken'>) {
  const [key, setKey] = useState('');
  const [Username, setUsername] = useState('');
  const [Password, setPassword] = useState('');
  const method = methods.find((each) => keyOf(each) === key) ?? methods[0]!;
  const login = useAction(async () => {
    const json = { AuthMethod: method.Name, Username: Username.trim(), Password };
    setPassword('');
    onToken(
      await api.post<Token>(apiPath('/v1/acl/login', { ns: method.ns }), { json, token: '' }),
    );
  });
  const options = methods.map((each) => ({ value: keyOf(each), label: titleOf(each) }));
  return (
    <Form onSubmit={login.run}>
      {methods.length > 1 && (
        <Select label="Directory" value={keyOf(method)} options={options} onChange={setKey} />
      )}
      <TextField
        label="Username"
        required
        autocomplete="username"
        value={Username}
        onChange={setUsername}
      />
      <TextField
        label="Password"
        required
        type="password"
        autocomplete="current-password"
        value={Password}
        onChange={setPassword}
      />
      {login.error && <Notice tone="critical">{login.error}</Notice>}
      <Button type="submit" icon={LogIn} busy={login.busy}>
        <span class="truncate">Log in with {titleOf(method)}</span>
      </Button>
    </Form>
  );
}

/** The single sign-on part of the login dialog. Empty if no auth method is for people. */
export function LoginMethods({ remember, onToken }: Props) {
  const methods = useLoginMethods();
  const browser = methods.filter(({ Type }) => ['oidc', 'github', 'saml'].includes(Type));
  const password = methods.filter(({ Type }) => Type === 'ldap');
  const or = <div class="login-or">or</div>;
  return (
    <>
      {browser.map((method) => (
        <BrowserLogin key={keyOf(method)} method={method} remember={remember} />
      ))}
      {browser.length > 0 && or}
      {password.length > 0 && <PasswordLogin methods={password} onToken={onToken} />}
      {password.length > 0 && or}
    </>
  );
}
