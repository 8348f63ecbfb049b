import { expect, it } from 'vitest';
import Edge from '.';
import { mockApi, renderAt, requests, screen } from '../../test';

const STORED = { Name: 'shop.s1', Type: 'sensor', Meta: { a: 'b' }, Desired: {}, ModifyIndex: 7 };
const DEVICE = { ...STORED, Status: { Firmware: '<b>1</b>', Reported: { a: '<i>' } } };
const writes = () =>
  requests.filter((r) => r.method === 'PUT').map((r) => [`${r.query}`, JSON.parse(r.body)]);

function show(path: string, routes = {}) {
  mockApi({ '/v1/edge/nodes': [], '/v1/edge/types': [{ Name: 'sensor' }], ...routes });
  const { user } = renderAt(`/ui/dc1/edge${path}`, <Edge />);
  const click = async (name: string) => user.click(await screen.findByRole('button', { name }));
  return { user, click };
}

it('lists nodes and conflicts', async () => {
  const Status = { Online: true, PendingWrites: 3, QueuedBytes: 2048, Error: '<b>quota</b>' };
  show('', {
    '/v1/edge/nodes': [{ Name: 'shop', Status }],
    '/v1/edge/conflicts': [{ ID: 1, Key: 'stock/a', Node: '' }],
  });
  for (const text of ['Online', '2 KiB', '<b>quota</b>', 'The cluster'])
    await screen.findByText(text);
});

it('pages, searches and filters 5,000 devices', async () => {
  const all = Array.from({ length: 5000 }, (_, i) => ({ ...DEVICE, Name: `shop.s${i}` }));
  const { user } = show('/devices?node=shop', { '/v1/edge/devices': all });
  expect(await screen.findAllByText('<b>1</b>')).toHaveLength(25);
  await user.type(screen.getByLabelText('Search devices'), 'S4999');
  await screen.findByText('shop.s4999');
  mockApi({ '/v1/edge/devices': [] });
  await user.selectOptions(screen.getByLabelText('Filter by type'), 'sensor');
  await screen.findByText('No matching devices');
  expect(`${requests.at(-1)!.query}`).toBe('node=shop&type=sensor');
});

it('saves a device in its namespace, and reports a concurrent change', async () => {
  const { user, click } = show('/devices/shop.s1?ns=team', {
    '/v1/edge/device/shop.s1': DEVICE,
    'PUT /v1/edge/device/shop.s1': false,
  });
  await screen.findByText(/"a": "<i>"/);
  await click('Edit');
  await user.click(screen.getByRole('checkbox'));
  await click('Save');
  await screen.findByText(/The device has changed/);
  expect(writes()).toEqual([['cas=7&ns=team', { ...STORED, Disabled: true }]]);
});

it.each(['id', 'seed'])('does not save an altered 64-bit %s', async (key) => {
  const device = { ...DEVICE, Desired: { [key]: 2 ** 60 } };
  const { click } = show('/devices/shop.s1', { '/v1/edge/device/shop.s1': device });
  await click('Edit');
  await click('Save');
  await screen.findByText(/too large to save exactly/);
  expect(writes()).toEqual([]);
});

it('resumes a rollout', async () => {
  const rollout = { Name: 'sensor', Waves: ['1', '100%'], ModifyIndex: 9 };
  const Status = { State: 'paused', Wave: 1, Devices: 9, Released: 1, Succeeded: 0, Failed: 0 };
  const { click } = show('/rollouts', {
    '/v1/edge/rollouts': [{ ...rollout, Paused: true, Status }],
    'PUT /v1/edge/rollout/sensor': true,
  });
  await screen.findByText('1 of 2');
  await click('Resume sensor');
  await click('Resume');
  await expect.poll(writes).toEqual([['cas=9', { ...rollout, Paused: false }]]);
});
