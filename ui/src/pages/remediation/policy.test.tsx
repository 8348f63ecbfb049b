import { expect, it } from 'vitest';
import Remediation from '.';
import { changes, formActions, mockApi, renderAt, screen } from '../../test';

const POLICY = {
  Service: 'web',
  Rule: 'service-down',
  Metric: '',
  DryRun: false,
  Token: 'id',
  Within: '7m',
  Cooldown: '24h',
  MaxInstances: 4,
  MaxFailures: 9,
};
const Steps = [
  { Action: 'weight', Weight: 2, For: '1m' },
  { Action: 'call', Destination: 'hook' },
];

function show(policies: object[], runs: object[] = []) {
  mockApi({
    '/v1/remediation/status': { Stopped: false },
    '/v1/remediation/policies': policies,
    '/v1/remediation/runs': runs,
    'PUT /v1/remediation/policy/*': true,
  });
  const { user } = renderAt('/ui/dc1/remediation', <Remediation />);
  return { user, ...formActions(user) };
}

it.each([
  [[], [], 'No policies', false],
  [[], [{ ID: 1, Status: 'failed' }], 'Run 1', false],
  [[], [{ ID: 1, Status: 'running' }], 'Run 1', true],
  [[{ Name: 'heal' }], [], 'heal', true],
])('with %j and %j, after "%s", Stop all is red: %s', async (policies, runs, text, red) => {
  show(policies, runs);
  await screen.findByText(text);
  expect((await screen.findByText('Stop all')).classList.contains('btn-danger')).toBe(red);
});

it('creates a dry-run policy with edited steps', async () => {
  const { user, click, fill } = show([]);
  await click('Create policy');
  await click('Remove step 1');
  await fill({ Name: 'heal', Service: 'web', For: '1d' });
  await click('Add step');
  await user.selectOptions(screen.getAllByLabelText('Action')[1]!, 'weight');
  await click('Create');
  await screen.findByText('Weight is required.');
  await fill({ Weight: '3' });
  await click('Create');
  await screen.findByText('Created the policy heal.');
  const steps = [
    { Action: 'verify', For: '24h' },
    { Action: 'weight', Weight: 3 },
  ];
  expect(changes()).toEqual([
    [
      'PUT /v1/remediation/policy/heal?cas=0',
      { Service: 'web', Rule: 'service-down', Metric: '', Token: '', DryRun: true, Steps: steps },
    ],
  ]);
});

it('keeps the members that the form does not show', async () => {
  const { click } = show([{ ...POLICY, Steps, Name: 'heal', Blocked: 'cooldown', ModifyIndex: 5 }]);
  await click('Edit policy heal');
  await click('Save');
  await screen.findByText('Saved the policy heal.');
  expect(changes()).toEqual([['PUT /v1/remediation/policy/heal?cas=5', { ...POLICY, Steps }]]);
});
