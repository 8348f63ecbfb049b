import { Boxes, EyeOff, ShieldCheck } from 'lucide-preact';
import { Async, Card, Empty, StatusBadge, Table, type Column } from '../../components';
import { apiPath, formatCount, href, plural, useAgent, usePaged } from '../../lib';
import { CheckSummary } from '../services/Checks';
import {
  allChecks,
  INSTANCES,
  SERVICES,
  serviceTone,
  toneOf,
  type Instance,
  type Node,
  type Service,
} from '../services/model';
import { Counts, NoneVisible } from '../services/parts';

export interface Totals {
  Total: number;
  Passing: number;
  Warning: number;
  Critical: number;
}

export const failing = (totals: Totals) => totals.Critical + totals.Warning;

const FAILING = { status: ['critical', 'warning'] };

/** The worst check of a service. It loads after the row, so it never delays the first view. */
function Cause({ service }: { service: Service }) {
  const path = apiPath(INSTANCES, { service: service.Name, ...FAILING });
  const instances = usePaged<Instance>(path, { limit: 3 }).data;
  // A failure matters more than planned maintenance.
  const worst = instances?.find((instance) => !instance.Maintenance) ?? instances?.[0];
  return (
    <div class="overview-cause">
      {worst && <CheckSummary checks={allChecks(worst)} on={worst.Node.Node} />}
    </div>
  );
}

const SERVICE_COLUMNS: Column<Service>[] = [
  {
    header: 'Service',
    width: '19%',
    cell: (s) => <a href={href(['services', s.Name])}>{s.Name}</a>,
  },
  { header: 'Status', width: '14%', cell: (s) => <StatusBadge status={serviceTone(s)} /> },
  { header: 'Instances', width: '25%', cell: (s) => <Counts of={s} /> },
  { header: 'Cause', cell: (s) => <Cause service={s} /> },
];

const NODE_COLUMNS: Column<Node>[] = [
  { header: 'Node', width: '19%', cell: (n) => <a href={href(['nodes', n.Node])}>{n.Node}</a> },
  { header: 'Status', width: '14%', cell: (n) => <StatusBadge status={toneOf(n)} /> },
  { header: 'Affects', width: '25%', cell: (n) => plural(n.Services, 'instance') },
  { header: 'Cause', cell: (n) => <CheckSummary checks={n.Checks} /> },
];

function ViewAll(props: { section: string; shown: number; totals?: Totals }) {
  const { section, shown, totals } = props;
  const count = totals ? failing(totals) : 0;
  return (
    <>
      {count > shown && (
        <span class="muted small">{`Showing ${shown} of ${formatCount(count)}`}</span>
      )}
      <a class="small" href={href([section])}>
        All {section}
      </a>
    </>
  );
}

function NoneFailing({ totals, partial }: { totals?: Totals; partial: boolean }) {
  const acls = useAgent().ACLsEnabled;
  if (totals?.Total === 0) return <NoneVisible icon={Boxes} noun="services" />;
  // Without the totals, an empty list may only mean that ACLs hide everything.
  if (!totals || failing(totals) > 0)
    return (
      <Empty icon={EyeOff} title="No failing services to show">
        The list of services shows the state of each one that you may read.
      </Empty>
    );
  const title = partial ? 'All visible services are healthy' : 'All services are healthy';
  return (
    <Empty icon={ShieldCheck} tone="passing" title={title}>
      No check fails for the {plural(totals.Total, 'service')}{' '}
      {acls ? 'that you can read' : 'in the catalog'}.
    </Empty>
  );
}

export function FailingServices({ totals }: { totals?: Totals }) {
  const services = usePaged<Service>(apiPath(SERVICES, FAILING), { limit: 8 });
  const shown = services.data?.length ?? 0;
  return (
    <Card
      title="Failing services"
      actions={<ViewAll section="services" shown={shown} totals={shown ? totals : undefined} />}
      flush
    >
      <Async
        resource={services}
        empty={<NoneFailing totals={totals} partial={services.filtered} />}
        requires="service:read"
      >
        {(rows) => (
          <Table
            label="Failing services"
            columns={SERVICE_COLUMNS}
            rows={rows}
            rowKey={(s) => s.Name}
          />
        )}
      </Async>
    </Card>
  );
}

/** Takes no space unless a node fails. */
export function FailingNodes({ totals }: { totals?: Totals }) {
  const nodes = usePaged<Node>(apiPath('/v1/browse/nodes', FAILING), { limit: 5 }).data;
  if (!nodes?.length) return null;
  return (
    <Card
      title="Failing nodes"
      actions={<ViewAll section="nodes" shown={nodes.length} totals={totals} />}
      flush
    >
      <Table label="Failing nodes" columns={NODE_COLUMNS} rows={nodes} rowKey={(n) => n.Node} />
    </Card>
  );
}
