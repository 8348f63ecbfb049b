import { generateKeyPairSync, sign } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

const encode = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64url');

/** A mock OIDC provider that logs `user` in without asking, or refuses while `refusal` is set. */
export async function startProvider(host: string) {
  const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  let nonce: string | null = null;
  const server = createServer((request, response) => {
    const { pathname, searchParams: query } = new URL(request.url!, provider.url);
    if (pathname === '/authorize') {
      nonce = query.get('nonce');
      const target = new URL(query.get('redirect_uri')!);
      const result = provider.refusal
        ? { error: 'access_denied', error_description: provider.refusal }
        : { code: 'secret-code' };
      for (const [name, value] of Object.entries({ ...result, state: query.get('state')! }))
        target.searchParams.set(name, value);
      return response.writeHead(302, { Location: target.href }).end();
    }
    response
      .writeHead(200, { 'Content-Type': 'application/json' })
      .end(JSON.stringify(body(pathname)));
  });
  function body(path: string) {
    const { url, user } = provider;
    if (path === '/keys') return { keys: [{ ...publicKey.export({ format: 'jwk' }), kid: '1' }] };
    if (path !== '/token') {
      return {
        issuer: url,
        authorization_endpoint: `${url}/authorize`,
        token_endpoint: `${url}/token`,
        jwks_uri: `${url}/keys`,
      };
    }
    const iat = Math.floor(Date.now() / 1000);
    const claims = { iss: url, aud: 'konsul', iat, exp: iat + 600, nonce, ...user };
    const text = `${encode({ alg: 'RS256', kid: '1' })}.${encode(claims)}`;
    const id_token = `${text}.${sign('sha256', Buffer.from(text), privateKey).toString('base64url')}`;
    return { id_token, access_token: 'access', refresh_token: 'refresh', token_type: 'Bearer' };
  }
  await once(server.listen(0, host).unref(), 'listening');
  const provider = {
    url: `http://${host}:${(server.address() as AddressInfo).port}`,
    user: { sub: 'alice', groups: [] as string[] },
    refusal: '',
    close: () => server.close(),
  };
  return provider;
}
