import { expect, it, vi } from 'vitest';
import { need, navigate, setToken, useCan, type Need } from '.';
import { act, grant, mockApi, renderAt, reply, requestsTo, screen } from '../test';

const PATH = '/v1/internal/acl/authorize';
const asked = () => requestsTo(PATH, 'POST');
const Probe = ({ of }: { of: Need }) => <p>{`${of.permission}${of.name} ${useCan(of)}`}</p>;
const probes = (...needs: Need[]) => needs.map((each, i) => <Probe key={i} of={each} />);

it('is undecided until one request has answered all questions', async () => {
  grant('key:write app/*');
  renderAt(
    '/ui/dc1/kv',
    probes(need('key:write', 'app/a'), need('key:write', 'b'), need('key:write', 'b')),
  );
  screen.getByText('key:writeapp/a undefined');
  await screen.findByText('key:writeapp/a true');
  expect(screen.getAllByText('key:writeb false')).toHaveLength(2);
  expect(asked().map(({ body }) => JSON.parse(body).length)).toEqual([2]);
});

it('sends at most 64 questions in a request', async () => {
  grant('key:write 99');
  renderAt(
    '/ui/dc1/kv',
    probes(...Array.from({ length: 100 }, (_, i) => need('key:write', `${i}`))),
  );
  await screen.findByText('key:write99 true');
  screen.getByText('key:write98 false');
  expect(asked().map(({ body }) => JSON.parse(body).length)).toEqual([64, 36]);
});

it('sends nothing without ACLs', async () => {
  grant();
  renderAt('/ui/dc1/kv', probes(need('acl:write')), { agent: { ACLsEnabled: false } });
  await screen.findByText('acl:write true');
  expect(asked()).toEqual([]);
});

it.each([
  reply(500, 'No cluster leader'),
  reply(403, 'ACL not found'),
  reply(200, 'null'),
  reply(200, '[]'),
])('allows everything after %j', async (response) => {
  mockApi({ [`POST ${PATH}`]: response });
  renderAt('/ui/dc1/kv', probes(need('acl:write')));
  await screen.findByText('acl:write true');
});

it('keeps cluster-wide permissions in a namespace that the token cannot use', async () => {
  mockApi({
    [`POST ${PATH}`]: ({ query }) =>
      query.get('ns') === 'a'
        ? reply(403, 'Permission denied: token has no permissions in namespace "a"')
        : [{ Allow: true }, { Allow: true }, { Allow: false }],
  });
  renderAt(
    '/ui/dc1/kv?ns=a',
    probes(need('acl:write'), need('operator:read'), need('peering:read')),
  );
  for (const text of ['acl:write false', 'operator:read true', 'peering:read false'])
    await screen.findByText(text);
});

it('asks again for another token or namespace, and after 30 s', async () => {
  grant();
  renderAt('/ui/dc1/kv', probes(need('acl:write')));
  await screen.findByText('acl:write false');
  grant('acl:write');
  await act(() => setToken('admin'));
  await screen.findByText('acl:write true');
  grant();
  await act(() => navigate('/ui/dc1/kv?ns=a'));
  await screen.findByText('acl:write false');
  grant('acl:write');
  vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 31_000);
  await act(() => navigate('/ui/dc1/nodes?ns=a'));
  await screen.findByText('acl:write true');
  expect(asked().map(({ token, query }) => `${token} ${query}`)).toEqual([
    'null ',
    'admin ',
    'admin ns=a',
    'admin ns=a',
  ]);
});
