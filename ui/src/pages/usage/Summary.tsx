import { Coins, Download } from 'lucide-preact';
import {
  Async,
  Button,
  Card,
  Checkbox,
  Empty,
  FilterBar,
  Pager,
  Segmented,
  Stat,
  Table,
  Tag,
  toast,
  useLocalPages,
  type Column,
} from '../../components';
import {
  api,
  apiPath,
  DEFAULT_NS,
  download,
  errorText,
  href,
  useAction,
  useDc,
  useNs,
  usePolled,
  useQueryParam,
  type Query,
} from '../../lib';
import { ChartCard } from '../metrics/ChartCard';
import { formatValue } from '../metrics/charts';
import {
  formatMoney,
  MEASURES,
  rangeOf,
  RANGES,
  trendOf,
  type Amounts,
  type Measure,
  type Report,
  type UsageRow,
} from './model';

const POLL_MS = 60_000;
const ALL = Object.keys(MEASURES) as Measure[];

const format = (amounts: Amounts, measure: Measure, currency: string) =>
  measure === 'Cost'
    ? formatMoney(amounts.Cost, currency)
    : formatValue(amounts[measure], 'amount');

function Breakdown({ report, query, measure }: { report: Report; query: Query; measure: Measure }) {
  const byService = query.by === 'service';
  const label = byService ? 'By service' : 'By namespace';
  const paged = useLocalPages(
    [...(report.Rows ?? [])].sort((a, b) => b.Total[measure] - a.Total[measure]),
    15,
  );
  const save = useAction(() =>
    api
      .get<Uint8Array<ArrayBuffer>>(apiPath('/v1/usage', { ...query, format: 'csv' }), {
        as: 'bytes',
      })
      .then(
        (csv) =>
          download(
            `konsul-usage-${byService ? 'services' : 'namespaces'}-${report.From.slice(0, 10)}.csv`,
            csv,
            'text/csv',
          ),
        (error) => toast.error(errorText(error)),
      ),
  );
  const name: Column<UsageRow> = {
    header: byService ? 'Service' : 'Namespace',
    width: '28%',
    cell: ({ Namespace: ns, Service, Deleted }) => (
      <span class="row">
        {Deleted ? (
          <strong>{Service || ns}</strong>
        ) : (
          <a
            href={
              Service ? href(['services', Service], undefined, { ns }) : href(['namespaces', ns])
            }
          >
            {Service || ns}
          </a>
        )}
        {Service && query.ns === '*' && <Tag>{ns}</Tag>}
        {Deleted && <Tag>deleted</Tag>}
      </span>
    ),
  };
  const amounts = ALL.filter((each) => !byService || each !== 'GiBHours').map(
    (each): Column<UsageRow> => ({
      header: MEASURES[each],
      align: 'right',
      cell: ({ Total }) => format(Total, each, report.Currency),
    }),
  );
  const actions = (
    <Button
      small
      icon={Download}
      label={`Export CSV ${label.toLowerCase()}`}
      busy={save.busy}
      onClick={save.run}
    >
      Export CSV
    </Button>
  );
  return (
    <Card title={label} actions={actions} flush>
      {paged.rows.length === 0 ? (
        <Empty icon={Coins} title="No services were metered">
          Choose a longer period, or another namespace.
        </Empty>
      ) : (
        <Table
          label={label}
          columns={[name, ...amounts]}
          rows={paged.rows}
          rowKey={(row) => JSON.stringify([row.Namespace, row.Service, row.Deleted])}
        />
      )}
      <Pager paged={paged} label={`Pages ${label.toLowerCase()}`} />
    </Card>
  );
}

export default function Summary() {
  const [range, setRange] = useQueryParam('range', 'month');
  const [chosen, setMeasure] = useQueryParam('measure', 'Cost');
  const [view, setView] = useQueryParam('view');
  const selected = useNs();
  const [scope, setScope] = useQueryParam('scope', selected === DEFAULT_NS ? 'all' : 'one');
  const dc = useDc();
  const measure = ALL.find((each) => each === chosen) ?? 'Cost';
  const { step, ...period } = rangeOf(range);
  const ns = scope === 'all' ? '*' : selected;
  const byNamespace = { ...period, ns, step };
  const byService = { ...period, ns, by: 'service' };
  const spaces = usePolled<Report>(apiPath('/v1/usage', byNamespace), POLL_MS);
  // Services are metered by the day.
  const services = usePolled<Report>(
    step === 'day' ? apiPath('/v1/usage', byService) : null,
    POLL_MS,
  );
  const scopes = [
    { value: 'all', label: 'All namespaces' },
    { value: 'one', label: selected },
  ];
  const content = (report: Report) =>
    report.Rows?.length ? (
      <>
        <div class="stats">
          {ALL.map((each) => (
            <Stat
              key={each}
              label={MEASURES[each]}
              value={format(report.Total, each, report.Currency)}
            />
          ))}
        </div>
        <div class="row spread">
          <Segmented
            label="Measure"
            options={ALL.map((value) => ({ value, label: MEASURES[value] }))}
            value={measure}
            onChange={setMeasure}
          />
          <Checkbox
            label="Show as a table"
            checked={view === 'table'}
            onChange={(on) => setView(on ? 'table' : '')}
          />
        </div>
        <ChartCard
          key={`${measure} ${step}`}
          chart={trendOf(report, measure, step)}
          node="usage"
          dc={dc}
          asTable={view === 'table'}
        />
        <Breakdown report={report} query={byNamespace} measure={measure} />
        <Async resource={services}>
          {(data) => <Breakdown report={data} query={byService} measure={measure} />}
        </Async>
      </>
    ) : (
      <Card>
        <Empty icon={Coins} title="No usage in this period">
          The servers store their counts every few minutes.
        </Empty>
      </Card>
    );
  return (
    <>
      <FilterBar>
        <Segmented label="Period" options={RANGES} value={range} onChange={setRange} />
        <Segmented label="Scope" options={scopes} value={scope} onChange={setScope} />
      </FilterBar>
      <Async resource={spaces} requires="operator:read">
        {content}
      </Async>
    </>
  );
}
