import { FlaskConical, SearchX } from 'lucide-preact';
import {
  Async,
  Card,
  CodeBlock,
  CopyButton,
  Empty,
  KeyValues,
  LinkButton,
  Notice,
  PageHeader,
  RelativeTime,
  Stat,
  StatusBadge,
  StatusIcon,
  Table,
  Tags,
  type Column,
} from '../../components';
import { formatCount, formatDuration, href, plural, usePolled } from '../../lib';
import { Verdict, verdictOf, worldOf, type Distribution, type Effect, type Run } from './run';

const POLL_MS = 10_000;

const duration = (ns: number) => formatDuration(ns / 1e9);

const EFFECTS: Column<Effect>[] = [
  { header: 'Fault', cell: (effect) => <strong>{effect.fault}</strong> },
  { header: 'Injections', align: 'right', cell: (effect) => formatCount(effect.injections) },
  {
    header: 'Effect',
    cell: ({ injections, count, unit }) =>
      count ? (
        `${formatCount(count)} ${unit}`
      ) : (
        <StatusBadge status="warning">{injections ? 'No effect' : 'Not injected'}</StatusBadge>
      ),
  },
];

function Measurement({ label, of }: { label: string; of: Distribution }) {
  if (of.count === 0) return <Stat label={label} value="–" detail="Not measured" />;
  const detail = (
    <>
      p99 {duration(of.p99_ns)} · <span class="nowrap">max {duration(of.max_ns)}</span>
      <br />
      {plural(of.count, 'sample')}
    </>
  );
  return <Stat label={`${label}, p50`} value={duration(of.p50_ns)} detail={detail} />;
}

function Invariants({ run: { findings, checked, unchecked } }: { run: Run }) {
  const violated = new Set(findings.map(({ invariant }) => invariant));
  const groups = [
    ['Violated', 'critical', [...violated]],
    ['Could not be checked', 'warning', unchecked.filter((name) => !violated.has(name))],
    ['Checked without a violation', 'passing', checked.filter((name) => !violated.has(name))],
  ] as const;
  const present = groups.filter(([, , names]) => names.length > 0);
  return (
    <Card title="Invariants">
      {present.length === 0 && <p class="muted">No invariant was checked.</p>}
      {present.map(([label, tone, names]) => (
        <div key={label} class="chaos-group" role="group" aria-label={label}>
          <StatusBadge status={tone}>
            {label}: {names.length}
          </StatusBadge>
          <Tags tags={names} />
        </div>
      ))}
    </Card>
  );
}

function Result({ run }: { run: Run }) {
  const { findings, effects, inconclusive_runs: inconclusive } = run;
  const runs = `${inconclusive ? `${formatCount(inconclusive)} inconclusive · ` : ''}${duration(run.elapsed_ns)} of cluster time`;
  const seed = (
    <>
      <span class="mono">{run.seed}</span> <CopyButton text={String(run.seed)} label="Copy seed" />
    </>
  );
  return (
    <>
      {run.reason && findings.length === 0 && (
        <Notice tone={verdictOf(run).tone}>{run.reason}</Notice>
      )}
      {findings.length > 0 && (
        <Card title="Findings">
          {findings.map(({ invariant, text }, i) => (
            <div key={i} class="chaos-group">
              <h3>
                <StatusIcon status="critical" decorative /> {invariant}
              </h3>
              <CodeBlock label={`finding ${i + 1}`} text={text} />
            </div>
          ))}
        </Card>
      )}
      <div class="stats">
        <Stat label="Runs" value={run.runs} detail={runs} />
        <Measurement label="Failover" of={run.failover} />
        <Measurement label="Write latency" of={run.write_latency} />
        <Measurement label="Read latency" of={run.read_latency} />
      </div>
      {run.repeat && (
        <Card
          title="Repeat this run"
          description={
            run.world === 'sim'
              ? 'The same build and seed repeat a simulated run exactly.'
              : 'Timing varies between real runs, so the result may differ.'
          }
        >
          <CodeBlock label="command" text={run.repeat} />
        </Card>
      )}
      <div class="columns">
        <div class="stack">
          <Card title="Faults" flush>
            {effects.length ? (
              <Table label="Faults" columns={EFFECTS} rows={effects} rowKey={(e) => e.fault} />
            ) : (
              <Empty icon={FlaskConical} title="No faults were injected">
                The experiment has none, or ended before its first one.
              </Empty>
            )}
          </Card>
          <Invariants run={run} />
        </div>
        <Card title="Details">
          <KeyValues
            items={[
              ['Seed', seed],
              ['World', worldOf(run) + (run.backend && ` (${run.backend})`)],
              ['Started', run.started],
              ['Time taken', duration(run.wall_ns)],
              ['Directory', <span class="mono">{run.directory}</span>],
              ['Files', <Tags tags={run.files} />],
            ]}
          />
          <p class="muted small">
            The agent does not serve these files. Open them on its host, or with{' '}
            <code>konsulctl chaos report</code>.
          </p>
        </Card>
      </div>
    </>
  );
}

export function RunDetail({ id }: { id: string }) {
  const path = `/v1/chaos/runs/${encodeURIComponent(id)}`;
  const resource = usePolled<Run>(path, POLL_MS);
  const run = resource.data;
  const list = href(['chaos']);
  const title = run?.experiment ?? 'Chaos result';
  const notFound = (
    <Card>
      <Empty
        icon={SearchX}
        title="Result not found"
        action={<LinkButton href={list}>Show all results</LinkButton>}
      >
        It may have been deleted from the results directory.
      </Empty>
    </Card>
  );
  return (
    <>
      <PageHeader
        title={title}
        crumbs={[{ label: 'Chaos results', href: list }, { label: title }]}
        badge={run && <Verdict run={run} />}
        description={
          run && (
            <>
              {worldOf(run)} · started <RelativeTime time={run.started} />
            </>
          )
        }
      />
      <Async resource={resource} notFound={notFound} requires="operator:read">
        {(loaded) => <Result run={loaded} />}
      </Async>
    </>
  );
}
