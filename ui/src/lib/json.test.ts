import { expect, test } from 'vitest';
import { mockApi, reply } from '../test';
import { api } from './api';

test('keeps 64-bit flags exact and leaves strings alone', async () => {
  const Key = '{"Flags":18446744073709551615}';
  const body = `[{"Key":${JSON.stringify(Key)},"Flags":18446744073709551615},{"Flags":7}]`;
  mockApi({ '/v1/kv/a': reply(200, body) });
  expect(await api.get('/v1/kv/a')).toEqual([{ Key, Flags: '18446744073709551615' }, { Flags: 7 }]);
});
