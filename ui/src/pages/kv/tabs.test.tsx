import { expect, it } from 'vitest';
import Kv from '.';
import { mockApi, renderAt, screen } from '../../test';

it("lists a folder's schemas, and shows an earlier version", async () => {
  const schema = (Prefix: string) => ({ Prefix, Version: 3, OldestVersion: 2 });
  mockApi({
    '/v1/schemas': ['', 'app/db/', 'other/'].map(schema),
    '/v1/schema': ({ query }) => ({ Schema: `${query.get('prefix')} ${query.get('version')}` }),
  });
  const { user } = renderAt('/ui/dc1/kv/app/?tab=schemas', <Kv />);
  await screen.findByText('all keys');
  expect(screen.queryByText('other/')).toBeNull();
  await user.click(screen.getByLabelText('View the schema for app/db/'));
  await screen.findByText('app/db/ 3');
  await user.selectOptions(screen.getByLabelText('Version'), '2');
  await screen.findByText('app/db/ 2');
});
