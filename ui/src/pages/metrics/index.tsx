import { Activity, ChartLine, Download, Pause, Play, Table2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import {
  Async,
  Button,
  Card,
  Empty,
  FilterBar,
  Notice,
  PageHeader,
  Segmented,
  Stat,
} from '../../components';
import {
  apiPath,
  downloadCsv,
  formatDuration,
  useAgent,
  useDc,
  usePolled,
  useQueryParam,
} from '../../lib';
import { ChartCard, fileName } from './ChartCard';
import { chartsOf, csvRows, formatClock, formatValue, type History, type Unit } from './charts';

const RANGES = [
  { value: '5m', label: '5 min', seconds: 300, pollMs: 2000 },
  { value: '15m', label: '15 min', seconds: 900, pollMs: 2000 },
  { value: '1h', label: '1 h', seconds: 3600, pollMs: 10_000 },
  { value: '6h', label: '6 h', seconds: 21_600, pollMs: 10_000 },
  { value: '24h', label: '24 h', seconds: 86_400, pollMs: 10_000 },
] as const;

const VIEWS = [
  { value: 'charts', label: 'Charts', icon: ChartLine },
  { value: 'tables', label: 'Tables', icon: Table2 },
];

const CURRENT: [series: string, label: string, Unit][] = [
  ['requests', 'API requests', 'per second'],
  ['request_latency_p99', 'Request latency, p99', 'seconds'],
  ['write_latency_p99', 'Write latency, p99', 'seconds'],
  ['store_bytes', 'Store size', 'bytes'],
  ['memory_bytes', 'Memory', 'bytes'],
];

function Current({ history: { Series } }: { history: History }) {
  return (
    <div class="stats" role="group" aria-label="Current values">
      {CURRENT.map(([name, label, unit]) => {
        const values = Series[name];
        if (!values) return null;
        const known = values.filter((value) => value !== null);
        const detail = known.length
          ? `Peak ${formatValue(Math.max(...known), unit)}`
          : 'No samples';
        return <Stat key={name} {...{ label, detail }} value={formatValue(values.at(-1), unit)} />;
      })}
    </div>
  );
}

function Dashboard(props: { history: History; seconds: number; asTable: boolean }) {
  const { history, seconds, asTable } = props;
  const { Datacenter, Server } = useAgent();
  const { Node, Interval, Times } = history;
  if (Times.length === 0) {
    return (
      <Card>
        <Empty icon={Activity} title="No samples yet">
          The agent has just started. Charts appear in a few seconds.
        </Empty>
      </Card>
    );
  }
  return (
    <>
      <Current history={history} />
      <div class="metrics-grid">
        {chartsOf(history).map((chart) => (
          <ChartCard key={chart.title} {...{ chart, asTable }} node={Node} dc={Datacenter} />
        ))}
      </div>
      <p class="muted small">
        One sample every {formatDuration(Interval)}, in local time.
        {(Times.length + 2) * Interval < seconds &&
          ` The history begins at ${formatClock(Times[0]!)}; a restart of the agent clears it.`}
        {!Server && ' Only servers have store and replication metrics.'}
      </p>
    </>
  );
}

export default function Metrics() {
  const agent = useAgent();
  const dc = useDc();
  const [chosen, setRange] = useQueryParam('range', '5m');
  const [view, setView] = useQueryParam('view', 'charts');
  const [paused, setPaused] = useState(false);
  const range = RANGES.find(({ value }) => value === chosen) ?? RANGES[0];
  const asTable = view === 'tables';
  const path = apiPath('/v1/agent/metrics/history', { range: range.value });
  const history = usePolled<History>(path, paused ? 0 : range.pollMs, { keepPrevious: true });
  const { data } = history;

  const exportAll = ({ Node, Times }: History) =>
    downloadCsv(`${fileName(Node, 'metrics', Times)}.csv`, csvRows(chartsOf(data!)));
  return (
    <>
      <PageHeader
        title="Metrics"
        description={
          <>
            Measured by <strong>{data?.Node ?? agent.Node}</strong>, the{' '}
            {agent.Server ? 'server' : 'client agent'} in {agent.Datacenter} that serves this page.
          </>
        }
        actions={
          <Button icon={Download} disabled={!data?.Times.length} onClick={() => exportAll(data!)}>
            Export CSV
          </Button>
        }
      />
      {dc !== agent.Datacenter && (
        <Notice tone="warning" title={`These metrics are not from ${dc}.`}>
          Each agent keeps only its own history. Open the UI of an agent in {dc} to see its metrics.
        </Notice>
      )}
      <FilterBar>
        <Segmented label="Time range" options={RANGES} value={range.value} onChange={setRange} />
        <Button icon={paused ? Play : Pause} onClick={() => setPaused(!paused)}>
          {paused ? 'Resume' : 'Pause'}
        </Button>
        <span class="grow" />
        <Segmented
          label="View"
          options={VIEWS}
          value={asTable ? view : 'charts'}
          onChange={setView}
        />
      </FilterBar>
      <Async resource={history} requires="agent:read" skeletonRows={8}>
        {(loaded) => <Dashboard history={loaded} seconds={range.seconds} asTable={asTable} />}
      </Async>
    </>
  );
}
