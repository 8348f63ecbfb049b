import { expect, it } from 'vitest';
import { mockApi, reply, requests } from '../test/fakes';
import { api, request } from './api';
import { formatBytes, formatDuration, formatRelative, plural } from './format';
import { navigate } from './router';
import { setToken } from './session';

it('sends the token as a header, and the datacenter where it applies', async () => {
  const headers = { 'X-Consul-Index': '7', 'X-Consul-Results-Filtered-By-ACLs': 'true' };
  mockApi({ '/v1/*': reply(200, [1], headers), 'PUT /v1/x': reply(200) });
  setToken('secret');
  navigate('/ui/dc2/services');
  expect(await request('/v1/x?a=1')).toMatchObject({ data: [1], index: 7, filtered: true });
  expect(await api.get('/v1/agent/self', { as: 'text' })).toBe('[1]');
  expect(await api.put('/v1/x?dc=dc3', { json: { A: 1 }, token: '' })).toBeNull();
  expect(requests.map((r) => [String(r.query), r.token, r.body])).toEqual([
    ['a=1&dc=dc2', 'secret', ''],
    ['', 'secret', ''],
    ['dc=dc3', null, '{"A":1}'],
  ]);
});

it('reports denied requests, network failures and responses that are not JSON', async () => {
  mockApi({
    '/v1/denied': reply(403, 'Permission denied\n'),
    '/v1/down': () => Promise.reject(new TypeError('Failed to fetch')),
    '/v1/proxy': reply(200, '<html>'),
  });
  await expect(api.get('/v1/denied')).rejects.toMatchObject({
    status: 403,
    message: 'Permission denied',
  });
  await expect(api.get('/v1/down')).rejects.toMatchObject({ status: 0 });
  await expect(api.get('/v1/proxy')).rejects.toThrow('not JSON');
});

it('formats quantities', () => {
  expect([0, 1023, 1536, 2 ** 30].map(formatBytes)).toEqual(['0 B', '1023 B', '1.5 KiB', '1 GiB']);
  expect([0, 2e-5, 0.25, 90, 7200].map(formatDuration)).toEqual([
    '0 ms',
    '20 µs',
    '250 ms',
    '1.5 min',
    '2 h',
  ]);
  expect([0, -119e3, 2e8].map((time) => formatRelative(time, 0))).toEqual([
    'just now',
    '1 min ago',
    'in 2 d',
  ]);
  expect([0, 1, 2000].map((n) => plural(n, 'key'))).toEqual(['0 keys', '1 key', '2,000 keys']);
});
