import { StatusBadge, type Tone } from '../../components';

/** An entry of GET /v1/chaos/runs; see docs/reference/chaos-results.md. */
export interface RunSummary {
  id: string;
  experiment: string;
  world: string;
  verdict: string;
  reason: string;
  /** A string if a number cannot hold it exactly. */
  seed: number | string;
  runs: number;
  started: string;
}

export interface Distribution {
  count: number;
  p50_ns: number;
  p99_ns: number;
  max_ns: number;
}

export interface Effect {
  fault: string;
  injections: number;
  count: number;
  unit: string;
}

export interface Run extends RunSummary {
  inconclusive_runs: number;
  backend: string;
  wall_ns: number;
  elapsed_ns: number;
  repeat: string;
  findings: { invariant: string; text: string }[];
  checked: string[];
  unchecked: string[];
  effects: Effect[];
  failover: Distribution;
  read_latency: Distribution;
  write_latency: Distribution;
  directory: string;
  files: string[];
}

export const VERDICTS: { value: string; label: string; tone: Tone }[] = [
  { value: 'pass', label: 'Pass', tone: 'passing' },
  { value: 'fail', label: 'Fail', tone: 'critical' },
  { value: 'error', label: 'Error', tone: 'critical' },
  { value: 'inconclusive', label: 'Inconclusive', tone: 'warning' },
  { value: 'aborted', label: 'Aborted', tone: 'neutral' },
  { value: 'running', label: 'Running', tone: 'info' },
];

export const WORLDS = [
  { value: 'sim', label: 'Simulator' },
  { value: 'real', label: 'Real cluster' },
];

export const verdictOf = ({ verdict }: RunSummary) =>
  VERDICTS.find(({ value }) => value === verdict) ?? { label: verdict, tone: 'neutral' as const };

export const worldOf = ({ world }: RunSummary) =>
  WORLDS.find(({ value }) => value === world)?.label ?? world;

export function Verdict({ run }: { run: RunSummary }) {
  const { tone, label } = verdictOf(run);
  return <StatusBadge status={tone}>{label}</StatusBadge>;
}
