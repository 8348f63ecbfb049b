import { expect, it } from 'vitest';
import Kv from '.';
import { mockApi, renderAt, reply, screen } from '../../test';

function records(kinds: Record<string, Record<string, unknown>>) {
  for (const kind of ['scopes', 'status', 'rollouts']) {
    const prefix = `konsul/owners/${kind}/`;
    const entries = Object.entries(kinds[kind] ?? {}).map(([owner, value]) => ({
      Key: prefix + owner,
      Value: btoa(typeof value === 'string' ? value : JSON.stringify(value)),
    }));
    mockApi({ [`/v1/kv/${prefix}`]: entries.length ? entries : reply(404) });
  }
  renderAt('/ui/dc1/kv/?tab=gitops', <Kv />);
}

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

it('shows the state of each owner', async () => {
  records({
    scopes: { manual: { Source: '/srv/manual' }, web: { Source: 'old' } },
    status: {
      web: { State: 'drifted', Source: 'web.git', Commit: 'a'.repeat(40), Drift: ['update key'] },
      db: { State: 'error', Error: '<b>cannot fetch</b>' },
    },
    rollouts: { web: {} },
  });
  for (const text of ['Drifted', 'update key', 'web.git', 'a'.repeat(12), '<b>cannot fetch</b>']) {
    await screen.findByText(text);
  }
  screen.getByText('/srv/manual');
  expect(await screen.findAllByText(/staged rollout/)).toHaveLength(1);
});

it('tolerates records that apply did not write', async () => {
  records({ status: { a: 'not JSON', b: 'null', c: { State: 'constructor', Drift: [{}] } } });
  expect(await screen.findAllByText('No follower status')).toHaveLength(3);
});

it('explains an empty list of owners', async () => {
  records({});
  expect((await screen.findByText('No owners')).parentElement!.textContent).toContain('apply');
});
