import { FlaskConical, SearchX } from 'lucide-preact';
import {
  Async,
  Button,
  Card,
  Empty,
  FilterBar,
  PageHeader,
  Pager,
  RelativeTime,
  SearchInput,
  Segmented,
  Select,
  Table,
  type Column,
} from '../../components';
import {
  apiPath,
  formatCount,
  href,
  plural,
  setQuery,
  useAgent,
  usePolled,
  useRoute,
} from '../../lib';
import { Verdict, VERDICTS, worldOf, WORLDS, type RunSummary } from './run';

const PAGE_SIZE = 50;
const POLL_MS = 5000;

const COLUMNS: Column<RunSummary>[] = [
  {
    header: 'Experiment',
    cell: (run) => (
      <>
        <a href={href(['chaos', run.id])}>{run.experiment}</a>
        {run.reason && <div class="muted small chaos-reason">{run.reason}</div>}
      </>
    ),
  },
  { header: 'Verdict', cell: (run) => <Verdict run={run} /> },
  { header: 'World', optional: true, cell: (run) => <span class="nowrap">{worldOf(run)}</span> },
  { header: 'Seed', cell: (run) => <span class="mono nowrap">{run.seed}</span> },
  {
    header: 'Runs',
    align: 'right',
    optional: true,
    cell: (run) => <span class="nowrap">{formatCount(run.runs)}</span>,
  },
  { header: 'Started', align: 'right', cell: (run) => <RelativeTime time={run.started} /> },
];

export function RunList() {
  const { Node } = useAgent();
  const { query } = useRoute();
  const choice = (name: string, options: { value: string }[]) =>
    options.find(({ value }) => value === query.get(name))?.value ?? '';
  const filters = {
    experiment: query.get('experiment') ?? '',
    world: choice('world', WORLDS),
    verdict: choice('verdict', VERDICTS),
  };
  const page = Number(/^[1-9]\d{0,3}$/.exec(query.get('page') ?? '')?.[0] ?? 1);
  const offset = (page - 1) * PAGE_SIZE;
  const list = usePolled<{ total: number; runs: RunSummary[] }>(
    apiPath('/v1/chaos/runs', { ...filters, offset, limit: PAGE_SIZE }),
    POLL_MS,
    { keepPrevious: true },
  );
  const total = list.data?.total ?? 0;
  const filter = (name: keyof typeof filters) => ({
    value: filters[name],
    onChange: (value: string) => setQuery({ [name]: value, page: undefined }),
  });
  const go = (to: number) => () => setQuery({ page: to > 1 && to });
  const paged = {
    page,
    previous: page > 1 ? go(page - 1) : undefined,
    next: offset + PAGE_SIZE < total ? go(page + 1) : undefined,
  };

  const clear = () => setQuery({ experiment: '', world: '', verdict: '', page: '' });
  const empty =
    page > 1 || Object.values(filters).some(Boolean) ? (
      <Empty
        icon={SearchX}
        title="No matching results"
        action={<Button onClick={clear}>Show all results</Button>}
      />
    ) : (
      <Empty icon={FlaskConical} title="No results yet">
        Run an experiment, such as <code>konsulctl chaos run leader-kill</code>, with{' '}
        <code>-out</code> set to the agent’s results directory.
      </Empty>
    );
  return (
    <>
      <PageHeader
        title="Chaos results"
        description={`Fault injection experiments in the results directory of ${Node}, newest first.`}
      />
      <FilterBar>
        <SearchInput
          label="Filter by experiment"
          placeholder="Filter by exact experiment name"
          {...filter('experiment')}
        />
        <Segmented
          label="World"
          options={[{ value: '', label: 'All' }, ...WORLDS]}
          {...filter('world')}
        />
        <Select
          label="Verdict"
          hideLabel
          options={[{ value: '', label: 'All verdicts' }, ...VERDICTS]}
          {...filter('verdict')}
        />
      </FilterBar>
      <Card flush>
        <Async resource={{ ...list, data: list.data?.runs }} empty={empty} requires="operator:read">
          {(rows) => (
            <Table label="Chaos results" columns={COLUMNS} rows={rows} rowKey={(run) => run.id} />
          )}
        </Async>
        <Pager paged={paged} />
      </Card>
      {total > 0 && <p class="muted small">{plural(total, 'result')}</p>}
    </>
  );
}
