import { beforeEach, expect, it } from 'vitest';
import { Async } from '../components';
import { useFetch } from '../lib';
import { mockApi, renderAt, reply, requestsTo, screen, waitFor } from '../test';
import { App } from './App';
import { SECTIONS } from './sections';

function Probe() {
  useFetch('/v1/other?dc=dc3');
  return <Async resource={useFetch<string>('/v1/probe')}>{(text) => <p>{text}</p>}</Async>;
}

beforeEach(() => {
  for (const section of SECTIONS) section.Page = Probe;
  mockApi({ '/v1/catalog/datacenters': ['dc1', 'dc2'], '/v1/other': [], '/v1/namespaces': [] });
});

it.each([
  ['Remote DC has no server currently reachable: refused', /refused/],
  ['No path to datacenter', /No datacenter of this name/],
])('offers the local datacenter after "%s"', async (message, explanation) => {
  mockApi({ '/v1/*': ({ query }) => (query.has('dc') ? reply(500, message) : 'local data') });
  const { user } = renderAt('/ui/dc2/nodes/a', <App />, { toasts: false });
  await screen.findByText('Cannot reach dc2');
  screen.getByText(explanation);
  await user.click(screen.getByText('Switch to dc1'));
  await screen.findByText('local data');
  expect(location.pathname).toBe('/ui/dc1/nodes');
});

it('reads stale data only from the datacenter that has no leader', async () => {
  mockApi({
    '/v1/status/leader': ({ query }) => (query.has('dc') ? '' : '10.0.0.1:8300'),
    '/v1/probe': ({ query }) => `probe?${query}`,
  });
  const { user } = renderAt('/ui/dc2/unknown', <App />, { toasts: false });
  await screen.findByText(/No leader \(dc2\)/);
  await user.click(screen.getByText('Nodes'));
  await screen.findByText('probe?dc=dc2&stale=');
  await waitFor(() => expect(requestsTo('/v1/other')[0]!.query.has('stale')).toBe(false));
  await user.selectOptions(screen.getByLabelText('Datacenter'), 'dc1');
  expect((await screen.findByText(/^probe\?(?!dc)/)).textContent).toBe('probe?');
});
