import {
  Async,
  FilterBar,
  NotFound,
  Notice,
  PageHeader,
  Select,
  Stat,
  TextField,
} from '../../components';
import {
  apiPath,
  formatCount,
  href,
  shortDuration,
  useDebounced,
  usePolled,
  useQueryParam,
  useRoute,
} from '../../lib';
import { historyPath, meaningOf, seconds, timesOf, type History } from '../anomalies/model';
import { Charts, NO_SAMPLES, SeriesList, Watched } from '../anomalies/parts';
import { formatValue, type ChartData } from '../metrics/charts';

type Bound = 'Value' | 'Low' | 'High';
type Plan = Record<'Metric' | 'Status' | 'Note', string> &
  Record<'Instances' | 'PerInstance' | 'Replicas', number> &
  Record<'Load' | 'Peak' | 'BacktestError' | 'YesterdayError' | 'LastWeekError', number | null> & {
    Forecast: ({ Time: string } & Record<Bound, number | null>)[];
  };

const POLL_MS = 30_000;
const HOURS_SHOWN = 168;

function forecastChart({ Hourly, Metric }: History, { Forecast }: Plan): ChartData {
  const past = new Map(timesOf(Hourly).map((time, i) => [time, Hourly.Values[i]]));
  const future = new Map(Forecast.map((point) => [seconds(point.Time), point]));
  // Both may have the present hour.
  const times = [...new Set([...[...past.keys()].slice(-HOURS_SHOWN), ...future.keys()])].sort(
    (a, b) => a - b,
  );
  const bound = (name: Bound) => times.map((time) => future.get(time)?.[name] ?? null);
  const lines: ChartData['lines'] = [
    { label: 'History', color: '--chart-1', values: times.map((time) => past.get(time) ?? null) },
    { label: 'Forecast', color: '--chart-3', values: bound('Value') },
    { label: '90% low', color: '--chart-5', values: bound('Low'), style: 'dashed' },
    { label: '90% high', color: '--chart-5', values: bound('High'), style: 'dashed' },
  ];
  return {
    title: 'Load',
    description: `${meaningOf(Metric)}, as hourly means in UTC`,
    unit: 'amount',
    period: 'hour',
    times,
    lines: future.size > 0 ? lines : lines.slice(0, 1),
  };
}

const percent = (value: number | null) => (value === null ? '–' : `${value.toFixed(1)}%`);

function Forecast({ service }: { service: string }) {
  const [metric] = useQueryParam('metric');
  const [horizon, setHorizon] = useQueryParam('horizon', '24h');
  const [each, setEach] = useQueryParam('per-instance');
  const query = { metric, horizon, 'per-instance': useDebounced(each) };
  const path = apiPath(`/v1/capacity/${encodeURIComponent(service)}`, query);
  const plan = usePolled<Plan>(path, POLL_MS, { keepPrevious: true });
  const history = usePolled<History>(
    plan.data ? historyPath(service, plan.data.Metric) : null,
    POLL_MS,
  );
  const name = `${service} ${plan.data?.Metric ?? metric}`;
  return (
    <>
      <PageHeader title={name} crumbs={[{ label: 'Capacity', href: href(['capacity']) }]} />
      <FilterBar>
        <Select
          label="Horizon"
          options={[...new Set(['1h', '6h', '24h', '168h', horizon])].map((value) => ({
            value,
            label: shortDuration(value),
          }))}
          value={horizon}
          onChange={setHorizon}
        />
        <TextField
          label="Load per instance"
          inputMode="numeric"
          placeholder="From the watch"
          value={each}
          onChange={setEach}
        />
      </FilterBar>
      <Async resource={plan} requires="service:read" notFound={NO_SAMPLES}>
        {(p) => (
          <>
            {p.Note && <Notice tone={p.Status === 'ok' ? 'info' : 'warning'}>{p.Note}</Notice>}
            <div class="stats">
              <Stat
                label="Recommended replicas"
                value={p.Replicas}
                detail={
                  p.PerInstance
                    ? `At a load of ${formatCount(p.PerInstance)} each`
                    : 'Enter a load per instance to size by load'
                }
              />
              <Stat label="Present instances" value={p.Instances} />
              <Stat
                label="Peak load"
                value={formatValue(p.Peak, 'amount')}
                detail={`Now ${formatValue(p.Load, 'amount')}`}
              />
              <Stat
                label="Backtest error (sMAPE)"
                value={percent(p.BacktestError)}
                detail={
                  <>
                    Same as yesterday: {percent(p.YesterdayError)}
                    <br />
                    Same as last week: {percent(p.LastWeekError)}
                  </>
                }
              />
            </div>
            <Async resource={history}>
              {(h) => <Charts name={name} charts={[forecastChart(h, p)]} />}
            </Async>
          </>
        )}
      </Async>
    </>
  );
}

export default function Capacity() {
  const [service, extra] = useRoute().params;
  if (extra !== undefined) return <NotFound />;
  return (
    <>
      {service ? (
        <Forecast key={service} service={service} />
      ) : (
        <>
          <PageHeader
            title="Capacity"
            description="Choose a series to forecast its load and get a replica count."
          />
          <Watched>{() => <SeriesList section="capacity" omit={['healthy', 'latency']} />}</Watched>
        </>
      )}
      <p class="muted small">
        For idle and over-provisioned services and estimated savings, run{' '}
        <code>konsulctl usage advice</code>.
      </p>
    </>
  );
}
