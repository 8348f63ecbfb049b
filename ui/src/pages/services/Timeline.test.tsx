import { expect, it } from 'vitest';
import Services from '.';
import { mockApi, page, renderAt, reply, requestsTo, screen, waitFor, within } from '../../test';

const PATH = '/v1/timeline/a%2Fb';
const QUIET = { Instances: 0, Healthy: 0, Failure: { Index: 0 } };
const change = (Summary: string, fields = {}) => ({
  Index: 7,
  Time: '',
  Kind: 'kv',
  Summary,
  ...fields,
});

function show(response: object) {
  mockApi({ '/v1/browse/services': page([]), [PATH]: response });
  return renderAt('/ui/dc1/services/a%2Fb/timeline', <Services />);
}

it('explains the failure of a service without instances, with markup as text', async () => {
  const { user } = show({
    ...QUIET,
    Failure: { Index: 9, Summary: '<b>down</b>', Detail: '<b>refused</b>', Ongoing: true },
    Causes: [
      change('<b>key</b>', { Undo: 'undo <b>', Why: '12s before' }),
      change('v2', { Hint: '<b>Redeploy</b>' }),
    ],
    Changes: [change('step 1'), change('step 2')],
    Truncated: true,
  });
  await user.click(await screen.findByRole('button', { name: 'Copy undo command' }));
  expect(await navigator.clipboard.readText()).toBe('undo <b>');
  expect(screen.getByRole('alert').textContent).toContain('<b>down</b><b>refused</b>');
  expect(screen.getByRole('list', { name: 'Likely causes' }).textContent).toMatch(
    /12s before<b>key.*<b>Redeploy/,
  );
  const steps = within(screen.getByRole('list', { name: 'Changes' })).getAllByText(/step/);
  expect(steps.map((s) => s.textContent)).toEqual(['step 2', 'step 1']);
  screen.getByText(/Older changes are omitted/);
});

it.each([[[]], [null]])('accepts lists that are %j, and sends the period', async (none) => {
  const { user } = show({
    ...QUIET,
    Dependencies: none,
    Prefixes: none,
    Causes: none,
    Changes: none,
  });
  await screen.findByText('No failure found in this period.');
  expect(screen.queryByText('Likely causes')).toBeNull();
  await user.click(screen.getByRole('button', { name: '7 d' }));
  await user.click(screen.getByRole('checkbox'));
  await waitFor(() =>
    expect(String(requestsTo(PATH).at(-1)!.query)).toBe('since=168h&at=now&limit=100'),
  );
  screen.getByText('Likely causes');
});

it('names the missing permission', async () => {
  show(reply(403, 'Permission denied'));
  await screen.findByText('service:read');
});
