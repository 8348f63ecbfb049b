import { expect, it } from 'vitest';
import GitOps from '.';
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
  renderAt('/ui/dc1/gitops', <GitOps />);
}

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
