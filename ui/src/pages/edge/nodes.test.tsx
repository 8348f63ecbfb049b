import { expect, it } from 'vitest';
import Edge from '.';
import {
  changes,
  formActions,
  grant,
  mockApi,
  renderAt,
  reply,
  requestsTo,
  screen,
} from '../../test';

const NODE = {
  Prefixes: ['a/', 'b/'],
  SharedPrefixes: [],
  Services: [],
  Heartbeat: '30s',
  Meta: { a: 'b' },
};
const node = (Name: string) => ({
  ...NODE,
  Name,
  ModifyIndex: 3,
  Status: { PendingWrites: 0, QueuedBytes: 0 },
});

function show(nodes: object[], query = '') {
  mockApi({ '/v1/edge/nodes': nodes, '/v1/edge/conflicts': [], 'PUT /v1/edge/node/*': true });
  return formActions(renderAt(`/ui/dc1/edge${query}`, <Edge />).user);
}

it('creates a node, and shows its token once', async () => {
  const { click, fill } = show([]);
  mockApi({ 'POST /v1/edge/node-token/shop': reply(400, 'Servers: use 1 to 16 URLs') });
  await click('Create edge node');
  await fill({ Name: 'shop', 'KV prefixes': 'a/\nb/' });
  await click('Create');
  await screen.findByText('Token for shop');
  expect(changes()).toEqual([['PUT /v1/edge/node/shop?cas=0', { ...NODE, Meta: undefined }]]);
  await fill({ 'Server URLs': 'https://a:8501\nhttps://b:8501' });
  await click('Create token');
  await screen.findByText('Servers: use 1 to 16 URLs');
  mockApi({ 'POST /v1/edge/node-token/shop': { Token: 'konsul-edge.secret' } });
  await click('Create token');
  await screen.findByText('konsul-edge.secret');
  expect(JSON.parse(requestsTo('/v1/edge/node-token/shop', 'POST')[1]!.body)).toEqual({
    Servers: ['https://a:8501', 'https://b:8501'],
    CACert: '',
  });
  await click('Done');
  expect(screen.queryByText('konsul-edge.secret')).toBeNull();
});

it('edits only the node that the token may write, and keeps its metadata and token', async () => {
  grant('acl:write', 'node:write shop.team.edge');
  const { click, fill } = show([node('depot'), node('shop')], '?ns=team');
  await click('Edit edge node shop');
  expect(screen.queryByLabelText(/ depot$/)).toBeNull();
  await fill({ Heartbeat: '1m' });
  await click('Save');
  await screen.findByText('Saved the edge node shop.');
  expect(screen.queryByText('Token for shop')).toBeNull();
  expect(changes()).toEqual([
    ['PUT /v1/edge/node/shop?cas=3&ns=team', { ...NODE, Heartbeat: '1m' }],
  ]);
});
