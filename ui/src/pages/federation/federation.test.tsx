import { beforeEach, expect, it, vi } from 'vitest';
import Federation from '.';
import {
  act,
  captureDownloads,
  mockApi,
  renderAt,
  reply,
  requestsTo,
  screen,
  waitFor,
} from '../../test';
import { POLL_MS, roundTrip } from './model';

const STATUS = '/v1/operator/replication';
const CONFLICTS = '/v1/browse/conflicts';
const DOWN = reply(500, 'Remote DC has no server currently reachable: refused');

const member = (node: string, dc: string, Status = 1) => ({
  Name: `${node}.${dc}`,
  Addr: 'addr',
  Status,
  Tags: { dc },
});
const located = (Datacenter: string, xs: number[], Adjustment = 0) => ({
  Datacenter,
  Coordinates: xs.map((x) => ({ Node: 'n', Coord: { Vec: [x, 0], Height: 0.001, Adjustment } })),
});
const stream = (Stream: string, State: string, LagMillis: number, rest = {}) => ({
  Stream,
  Source: 'dc2',
  State,
  LagMillis,
  ReplicatedIndex: 7,
  LastSuccess: '',
  LastError: '',
  Verified: '',
  Repairs: 0,
  Skipped: [],
  ...rest,
});
const status = (rest = {}) => ({
  Primary: null,
  DR: null,
  Streams: [],
  SplitBrain: [],
  Conflicts: 0,
  ...rest,
});
const conflict = (ID: number, rest = {}) => ({
  ID,
  Kind: 'conflict',
  Type: 'key',
  Key: `k${ID}`,
  Value: null,
  Deleted: false,
  Time: '',
  Winner: 'dc2',
  ...rest,
});
const PAIR = { Primary: 'dc1', Standby: 'dc2', Witness: '', Epoch: 1 };

const open = (dc = 'dc1') => renderAt(`/ui/${dc}/federation`, <Federation />);
const poll = () => act(async () => void (await vi.advanceTimersByTimeAsync(POLL_MS + 100)));

/** Waits until the table has these rows, with cells separated by `|`. */
const expectRows = (label: string, rows: string[]) =>
  waitFor(() => {
    const found = [...screen.getByLabelText(label).querySelectorAll('tbody tr')];
    expect(found.map((row) => [...row.children].map((td) => td.textContent).join('|'))).toEqual(
      rows,
    );
  });

beforeEach(() => {
  vi.useFakeTimers({ shouldAdvanceTime: true });
  mockApi({
    '/v1/catalog/datacenters': ['dc1', 'dc2'],
    '/v1/agent/members': [member('a', 'dc1'), member('b', 'dc2')],
    '/v1/coordinate/datacenters': [],
    '/v1/status/leader': '10.0.0.1:8300',
    [STATUS]: status(),
    [`${STATUS}/kv`]: [],
  });
});

it('estimates the median round trip from measured coordinates', () => {
  const from = located('a', [0.01]);
  expect(roundTrip([from, located('b', [0.9, 0.02, 0.05], 0.003)], 'a', 'b')).toBeCloseTo(0.045, 6);
  expect(roundTrip([from, located('b', [0.05], -1)], 'a', 'b')).toBeCloseTo(0.042, 6);
  expect(roundTrip([from, located('b', [0])], 'a', 'b')).toBeUndefined();
  expect(roundTrip([from], 'a', 'b')).toBeUndefined();
});

it('reports each datacenter from a request to it, not only from gossip', async () => {
  mockApi({
    '/v1/catalog/datacenters': ['dc1', 'dc10', 'dc3', 'dc2'],
    '/v1/agent/members': [
      member('a', 'dc1'),
      member('c', 'dc2', 4),
      member('b.x', 'dc2'),
      member('d', 'dc3'),
    ],
    '/v1/coordinate/datacenters': [located('dc1', [0.01]), located('dc2', [0.05])],
    '/v1/status/leader': ({ query }) => ({ dc3: DOWN, dc10: '' })[query.get('dc')!] ?? 'leader',
    [STATUS]: status({ Primary: { Primary: 'dc2' } }),
  });
  open();
  await expectRows('Datacenters', [
    'dc1Local|Reachable|a addr, alive|–',
    'dc2ACL primary|Degraded|b.x addr, alivec addr, failed|42 ms',
    'dc3|Unreachablerefused|d addr, alive|–',
    'dc10|No leader|–|–',
  ]);
  expect(screen.getByText('b.x').getAttribute('href')).toBe('/ui/dc2/nodes/b.x');
});

it('does not blame the datacenters when the agent is down', async () => {
  open();
  await screen.findAllByText('Reachable');
  mockApi({ '/v1/status/leader': () => Promise.reject(new TypeError()) });
  await poll();
  await waitFor(() => expect(screen.getAllByText('Unknown')).toHaveLength(2));
});

it('lists failing streams first, with rules and split brain', async () => {
  const Streams = [
    stream('acl', 'replicating', 60, { Skipped: ['token x'], Repairs: 1 }),
    stream('kv:<b>/', 'failing', -1, { LastError: 'timeout' }),
  ];
  mockApi({
    [STATUS]: status({ Streams, SplitBrain: ['dc2 follows dc3'] }),
    [`${STATUS}/kv`]: [
      { Prefix: 'a/b', Mode: 'mirrored', Writer: 'dc2', Datacenters: ['dc1', 'dc2'] },
      { Prefix: 'c/', Mode: 'shared', Writer: '', Datacenters: ['dc1', 'dc2'] },
    ],
  });
  open();
  await expectRows('Replication streams', [
    'Keys in <b>/|dc2|Failingtimeout|Unknown|7|–|–',
    'ACLs|dc2|ReplicatingSkipped: token x1 repair|60 ms|7|–|–',
  ]);
  await expectRows('Replicated KV prefixes', [
    'a/b|Mirrored|dc2|dc1dc2',
    'c/|Shared|All; the last write wins|dc1dc2',
  ]);
  expect(screen.getByText('a/b').getAttribute('href')).toBe('/ui/dc1/kv/a/');
  expect(screen.getByRole('alert').textContent).toBe('Split brain. dc2 follows dc3');
});

it('takes the lag from the standby, and drops it when the standby is lost', async () => {
  let standby: object = { Role: 'standby', Replication: stream('dr', 'replicating', 1500) };
  mockApi({
    [STATUS]: status({ DR: PAIR }),
    '/v1/operator/dr': ({ query }) =>
      query.get('dc') === 'dc2' ? standby : { Role: 'primary', Writable: true },
  });
  open();
  await screen.findByText('1.5 s');
  await screen.findByText('Accepts writes');
  standby = DOWN;
  await poll();
  await screen.findByText('Cannot query dc2');
  expect(screen.queryByText('1.5 s')).toBeNull();
});

it('describes a pending automatic failover', async () => {
  const DR = {
    ...PAIR,
    Previous: 'dc2',
    Witness: 'dc3',
    Automatic: true,
    FailoverAfter: '15s',
    Pending: true,
  };
  mockApi({ [STATUS]: status({ DR }), '/v1/operator/dr': { Role: 'demoted', Writable: false } });
  open('dc2');
  await screen.findByText('Demoted');
  screen.getByText('Read-only');
  screen.getByText('After 15s · Witness: dc3');
  screen.getByText(/Neither dc2 nor dc1 accepts writes/);
});

it('loads conflicts again only when their count changes', async () => {
  const list = [conflict(1, { Value: btoa('=1') })];
  mockApi({
    [STATUS]: () => status({ Conflicts: list.length }),
    [CONFLICTS]: () => ({ Items: list, Next: '' }),
  });
  const files = captureDownloads();
  const { user } = open();
  await screen.findByText('=1');
  await poll();
  expect(requestsTo(CONFLICTS)).toHaveLength(1);
  list.push(
    conflict(2, { Value: '/wAB' }),
    conflict(3, { Kind: 'lost', Type: 'policy', Deleted: true }),
  );
  await poll();
  await expectRows('Conflicts and lost writes', [
    'k1|Conflict|=1|dc2|–',
    'k2|Conflict|Binary, 3 B|dc2|–',
    'policy k3|Lost write|Deletion|dc2|–',
  ]);
  await user.click(screen.getByText('Export page'));
  expect(await files[0]!.blob.text()).toContain(
    "false,'=1,text,default\r\n2,conflict,key,k2,,dc2,false,/wAB,base64",
  );
});

it('loads conflicts page by page', async () => {
  mockApi({
    [STATUS]: status({ Conflicts: 26 }),
    [CONFLICTS]: ({ query }) =>
      query.get('cursor')
        ? { Items: [conflict(26)], Next: '' }
        : { Items: [conflict(1)], Next: 'c' },
  });
  const { user } = open();
  await screen.findByText('k1');
  await user.click(screen.getByText('Next'));
  await screen.findByText('k26');
  expect(requestsTo(CONFLICTS).map(({ query }) => query.get('limit'))).toEqual(['25', '25']);
});

it('replaces the last known lag while the selected datacenter is down', async () => {
  const healthy = status({ Streams: [stream('dr', 'replicating', 60)] });
  mockApi({ [STATUS]: healthy });
  open('dc2');
  await screen.findByText('60 ms');
  mockApi({ [STATUS]: DOWN });
  await poll();
  await screen.findByText('Cannot reach dc2');
  expect(screen.queryByText('60 ms')).toBeNull();
  mockApi({ [STATUS]: healthy });
  await poll();
  await screen.findByText('60 ms');
});

it('explains a single datacenter, unless it still has streams', async () => {
  mockApi({ '/v1/catalog/datacenters': ['dc1'] });
  open();
  await screen.findByText('dc1 is not federated');
  mockApi({ [STATUS]: status({ Streams: [stream('dr', 'held', -1)] }) });
  await poll();
  await screen.findByText('Held');
});

it('lists the datacenters without permissions', async () => {
  mockApi({
    [STATUS]: reply(403, 'Permission denied'),
    '/v1/agent/members': [],
  });
  open();
  await screen.findByText('operator:read');
  await expectRows('Datacenters', [
    'dc1Local|Reachable|Requires node:read|–',
    'dc2|Reachable|Requires node:read|–',
  ]);
});
