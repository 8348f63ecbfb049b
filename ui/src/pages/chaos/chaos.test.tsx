import { expect, it } from 'vitest';
import Chaos from '.';
import { mockApi, renderAt, reply, requests, requestsTo, screen, waitFor } from '../../test';
import type { Run } from './run';

const PATH = '/v1/chaos/runs';
const SEED = '18446744073709551601';
const NONE = { count: 0, p50_ns: 0, p99_ns: 0, max_ns: 0 };
const RUN: Run = {
  id: 'ab12',
  experiment: '<b>kill</b>',
  world: 'sim',
  verdict: 'fail',
  reason: 'durability: lost',
  seed: SEED,
  runs: 3,
  inconclusive_runs: 1,
  backend: '',
  started: '2026-01-02T03:04:05Z',
  wall_ns: 1e9,
  elapsed_ns: 9e9,
  repeat: `konsulctl chaos run kill -seed ${SEED}`,
  findings: [{ invariant: 'durability', text: `lost {"seed":${SEED}}` }],
  checked: ['durability', 'liveness'],
  unchecked: ['slo'],
  effects: [
    { fault: 'kill', injections: 4, count: 8, unit: 'nodes hit' },
    { fault: 'delay', injections: 2, count: 0, unit: '' },
    { fault: 'eio', injections: 0, count: 0, unit: '' },
  ],
  failover: { count: 4, p50_ns: 64_700_000, p99_ns: 80e6, max_ns: 81e6 },
  read_latency: NONE,
  write_latency: NONE,
  directory: '/out/kill',
  files: ['result.json'],
};

/** The agent sends seeds as bare 64-bit numbers. */
const json = (body: object) => reply(200, JSON.stringify(body).replaceAll(`"${SEED}"`, SEED));
const open = (rest = '') => renderAt(`/ui/dc1/chaos${rest}`, <Chaos />);
const group = (name: string) => screen.getByRole('group', { name }).textContent;

it('leads from the list to a result, with exact seeds', async () => {
  mockApi({ [PATH]: json({ total: 1, runs: [RUN] }), [`${PATH}/ab12`]: json(RUN) });
  const { user } = open();
  await screen.findByText(SEED);
  await user.click(screen.getByRole('link', { name: '<b>kill</b>' }));
  await screen.findByText('Findings');
  screen.getByText(SEED);
  expect(group('command')).toBe(RUN.repeat);
  expect(group('finding 1')).toBe(RUN.findings[0]!.text);
  expect(group('Violated')).toBe('Violated: 1durability');
  expect(group('Checked without a violation')).toMatch(/1liveness$/);
  expect(group('Could not be checked')).toMatch(/1slo$/);
  expect(
    screen
      .getAllByRole('row')
      .slice(1)
      .map((row) => row.textContent),
  ).toEqual(['kill48 nodes hit', 'delay2No effect', 'eio0Not injected']);
  screen.getByText('64.7 ms');
  expect(screen.getAllByText('Not measured')).toHaveLength(2);
});

it('explains a real run that could not start', async () => {
  const empty = { findings: [], checked: [], unchecked: [], effects: [], repeat: '' };
  const reason = 'user namespaces are disabled';
  mockApi({
    [`${PATH}/ab12`]: json({
      ...RUN,
      ...empty,
      world: 'real',
      backend: 'netem',
      verdict: 'error',
      reason,
    }),
  });
  open('/ab12');
  expect((await screen.findByRole('alert')).textContent).toBe(reason);
  screen.getByText('Real cluster (netem)');
  screen.getByText('No invariant was checked.');
  expect(screen.queryByText('Repeat this run')).toBeNull();
});

it('keeps filters and the page in the URL', async () => {
  mockApi({ [PATH]: json({ total: 51, runs: [RUN] }) });
  const last = () => String(requestsTo(PATH).at(-1)!.query);
  const { user } = open('?verdict=bogus&page=-1');
  await user.click(await screen.findByText('Next'));
  await waitFor(() => expect(last()).toBe('offset=50&limit=50'));
  expect(screen.getByText('Next').getAttribute('aria-disabled')).toBe('true');
  await user.selectOptions(screen.getByLabelText('Verdict'), 'fail');
  await user.click(screen.getByRole('button', { name: 'Simulator' }));
  expect(location.search).toBe('?verdict=fail&world=sim');
  await waitFor(() => expect(last()).toBe('world=sim&verdict=fail&offset=0&limit=50'));
});

it('distinguishes no matches from no results', async () => {
  mockApi({ [PATH]: { total: 0, runs: [] } });
  const { user } = open('?experiment=x');
  await user.click(await screen.findByText('Show all results'));
  await screen.findByText('No results yet');
});

it.each([
  ['Result not found', '/gone', reply(404)],
  ['operator:read', '', reply(403, 'Permission denied')],
  ['Page not found', '/~..', reply(404)],
])('shows "%s"', async (text, rest, response) => {
  mockApi({ [`${PATH}*`]: response });
  open(rest);
  await screen.findByText(text);
});

it('explains the setup when no directory is configured', () => {
  renderAt('/ui/dc1/chaos', <Chaos />, { agent: { ChaosResults: false } });
  expect(group('agent flag')).toBe('-chaos-results-dir=out/chaos');
  expect(requests).toHaveLength(0);
});
