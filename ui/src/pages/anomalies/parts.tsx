import { Activity, Radar } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import {
  Async,
  Button,
  Card,
  Checkbox,
  Empty,
  List,
  Notice,
  RelativeTime,
  SearchInput,
  Tag,
  type Column,
} from '../../components';
import {
  api,
  href,
  need,
  useAction,
  useDc,
  useFetch,
  usePolled,
  useQueryParam,
  type Resource,
} from '../../lib';
import { ChartCard } from '../metrics/ChartCard';
import { formatValue, type ChartData } from '../metrics/charts';
import { POLL_MS, type Series, type Watch } from './model';

export const seriesColumn = (section: string): Column<Pick<Series, 'Service' | 'Metric'>> => ({
  header: 'Series',
  width: '26%',
  cell: (s) => (
    <a href={href([section, s.Service], { metric: s.Metric })}>
      {s.Service} {s.Metric}
    </a>
  ),
});

/** Renders its children, or offers to create the first watch. */
export function Watched(props: { children: (watches: Resource<Watch[]>) => ComponentChildren }) {
  const watches = usePolled<Watch[]>('/v1/anomaly/watches', POLL_MS);
  const create = useAction(() =>
    api.put('/v1/anomaly/watch/all?cas=0', { json: {} }).finally(watches.refresh),
  );
  // A token may read a service's series without seeing the watch that covers all services.
  const series = useFetch<Series[]>(watches.data?.length === 0 ? '/v1/anomaly/series' : null);
  if (watches.data?.length || watches.filtered || series.data?.length)
    return <>{props.children(watches)}</>;
  const button = (
    <Button
      variant="primary"
      needs={need('service:write')}
      busy={create.busy}
      onClick={() => create.run()}
    >
      Watch all services
    </Button>
  );
  const empty = (
    <Empty icon={Radar} title="No services are watched" action={button}>
      A watch samples healthy instances, check latency, lookups and key changes every minute. To
      watch one service, use <code>konsulctl anomaly watch write</code>.
    </Empty>
  );
  return (
    <Card>
      <Async<unknown>
        resource={watches.data ? series : watches}
        empty={empty}
        requires="service:read"
      >
        {() => null}
      </Async>
      {create.error && <Notice tone="critical">{create.error}</Notice>}
    </Card>
  );
}

const COLUMNS: Column<Series>[] = [
  { header: 'Last value', cell: (s) => formatValue(s.Value, 'amount') },
  { header: 'Sampled', cell: (s) => <RelativeTime time={s.Time} /> },
  { header: 'Baseline', cell: (s) => (s.Learning ? <Tag>Learning</Tag> : 'Learned') },
];

/** Links to each series' page in `section`, except for the metrics in `omit`. */
export function SeriesList({ section, omit }: { section: string; omit?: string[] }) {
  const [q, setQ] = useQueryParam('q');
  // The route has no pages, and 10,000 series take over a megabyte.
  const [large, setLarge] = useState(false);
  const series = usePolled<Series[]>('/v1/anomaly/series', large ? 60_000 : POLL_MS);
  if (!large && series.data && series.data.length > 1000) setLarge(true);
  const words = q.toLowerCase().split(' ');
  const name = (s: Series) => `${s.Service} ${s.Metric}`.toLowerCase();
  const matches = (s: Series) =>
    !omit?.includes(s.Metric) && words.every((word) => name(s).includes(word));
  return (
    <List
      title="Series"
      empty={
        <Empty icon={Activity} title="No series">
          A series appears with its first sample.
        </Empty>
      }
      searching={q !== ''}
      actions={<SearchInput label="Search series" value={q} onChange={setQ} />}
      of={series}
      select={(rows) => rows.filter(matches)}
      columns={[seriesColumn(section), ...COLUMNS]}
      rowKey={name}
    />
  );
}

export const NO_SAMPLES = (
  <Empty icon={Activity} title="No samples">
    No watch has sampled this service and metric.
  </Empty>
);

export function Charts({ name, charts }: { name: string; charts: ChartData[] }) {
  const dc = useDc();
  const [view, setView] = useQueryParam('view');
  const asTable = view === 'table';
  const drawn = charts.filter((chart) => chart.times.length > 0);
  if (drawn.length === 0) return null;
  return (
    <>
      <Checkbox
        label="Show as table"
        checked={asTable}
        onChange={(on) => setView(on ? 'table' : '')}
      />
      {drawn.map((chart) => (
        <ChartCard key={`${chart.title} ${chart.period}`} node={name} {...{ chart, dc, asTable }} />
      ))}
    </>
  );
}
