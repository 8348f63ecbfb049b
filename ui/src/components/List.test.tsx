import { expect, it } from 'vitest';
import { Empty, List } from '.';
import { usePolled } from '../lib';
import { mockApi, renderAt, reply, screen } from '../test';

function Things({ searching }: { searching: boolean }) {
  const of = usePolled<string[]>('/v1/things', 60_000);
  const empty = <Empty title="No things">Add one.</Empty>;
  return <List title="Things" columns={[]} rowKey={String} {...{ of, empty, searching }} />;
}

const FILTERED = reply(200, [], { 'X-Consul-Results-Filtered-By-ACLs': 'true' });

it.each([
  ['No thingsAdd one.', [], false, 't'],
  ['No thingsAdd one.ACLs may hide results.Log in for more access', [], false, ''],
  ['No matching thingsChange the search or remove the filter.', [], true, 't'],
  [
    'No things that you may readACLs hide some results from your token.Use another token',
    FILTERED,
    false,
    't',
  ],
])('an empty list shows "%s"', async (text, response, searching, token) => {
  mockApi({ '/v1/things': response });
  renderAt('/ui/dc1/things', <Things searching={searching} />, { token });
  expect((await screen.findByText(/^No .*things/)).closest('.async')!.textContent).toBe(text);
});
