import { Radar } from 'lucide-preact';
import {
  Async,
  Empty,
  LinkButton,
  List,
  NotFound,
  Notice,
  PageHeader,
  RelativeTime,
  StatusBadge,
  StatusIcon,
  type Column,
} from '../../components';
import {
  apiPath,
  hasFeature,
  href,
  shortDuration,
  usePolled,
  useQueryParam,
  useRoute,
  type Resource,
} from '../../lib';
import {
  historyPath,
  POLL_MS,
  seconds,
  trackChart,
  type Anomaly,
  type History,
  type Watch,
} from './model';
import { Charts, NO_SAMPLES, seriesColumn, SeriesList, Watched } from './parts';

const COLUMNS: Column<Anomaly>[] = [
  seriesColumn('anomalies'),
  { header: 'Severity', width: '14%', cell: (a) => <StatusBadge status={a.Severity} /> },
  { header: 'Explanation', cell: (a) => a.Explanation },
  { header: 'Started', cell: (a) => <RelativeTime time={a.StartsAt} /> },
  {
    header: 'Ended',
    cell: (a) =>
      a.EndsAt ? <RelativeTime time={a.EndsAt} /> : <strong class="nowrap">Open</strong>,
  },
];

const WATCH_COLUMNS: Column<Watch>[] = [
  { header: 'Name', cell: (w) => w.Name },
  { header: 'Service', cell: (w) => w.Service },
  { header: 'Interval', cell: (w) => shortDuration(w.Interval ?? '') },
  { header: 'Query', cell: (w) => (w.Query ? <code>{w.Query}</code> : 'Built-in metrics') },
  {
    header: 'Error',
    width: '36%',
    cell: (w) =>
      w.Error ? (
        <>
          <StatusIcon status="critical" /> {w.Error}
        </>
      ) : (
        'None'
      ),
  },
];

const rank = (a: Anomaly) => (a.EndsAt ? 2 : a.Severity === 'critical' ? 0 : 1);
const byUrgency = (a: Anomaly, b: Anomaly) =>
  rank(a) - rank(b) || seconds(b.StartsAt) - seconds(a.StartsAt);

const AnomalyList = ({ of }: { of: Resource<Anomaly[]> }) => (
  <List
    title="Open and past anomalies"
    empty={
      <Empty icon={Radar} title="No anomalies">
        An unusual value appears here once its series has learned a baseline.
      </Empty>
    }
    of={of}
    select={(rows) => [...rows].sort(byUrgency)}
    columns={COLUMNS}
    rowKey={(a) => a.ID}
  />
);

function SeriesPage({ service, anomalies }: { service: string; anomalies: Resource<Anomaly[]> }) {
  const [metric] = useQueryParam('metric', 'healthy');
  const history = usePolled<History>(historyPath(service, metric), POLL_MS);
  const name = `${service} ${metric}`;
  const marks = anomalies.data ?? [];
  const timeline = href(['services', service, 'timeline']);
  return (
    <>
      <PageHeader
        title={name}
        crumbs={[{ label: 'Anomalies', href: href(['anomalies']) }]}
        actions={hasFeature('timeline') && <LinkButton href={timeline}>Timeline</LinkButton>}
      />
      <Async resource={history} requires="service:read" notFound={NO_SAMPLES}>
        {(h) => (
          <>
            {h.Learning && (
              <Notice title="Learning.">This series has too few samples for a baseline.</Notice>
            )}
            <Charts
              name={name}
              charts={[trackChart(h, 'Recent', marks), trackChart(h, 'Hourly', marks)]}
            />
          </>
        )}
      </Async>
      <AnomalyList of={anomalies} />
    </>
  );
}

export default function Anomalies() {
  const [service, extra] = useRoute().params;
  const anomalies = usePolled<Anomaly[]>(apiPath('/v1/anomalies?all', { service }), POLL_MS);
  if (extra !== undefined) return <NotFound />;
  if (service) return <SeriesPage service={service} anomalies={anomalies} />;
  return (
    <>
      <PageHeader
        title="Anomalies"
        description="Unusual values in the series of watched services."
      />
      <Watched>
        {(watches) => (
          <>
            <AnomalyList of={anomalies} />
            <List
              title="Watches"
              empty={
                <Empty icon={Radar} title="No watches">
                  Add one with <code>konsulctl anomaly watch write</code>.
                </Empty>
              }
              of={watches}
              select={(rows) => [...rows].sort((a, b) => Number(!a.Error) - Number(!b.Error))}
              columns={WATCH_COLUMNS}
              rowKey={(w) => w.Name}
            />
            <SeriesList section="anomalies" />
          </>
        )}
      </Watched>
    </>
  );
}
