import { DatabaseBackup } from 'lucide-preact';
import { Empty, List, StatusBadge, type Column } from '../../components';
import { apiPath, DEFAULT_NS, href, useLive } from '../../lib';

interface Runner {
  Node: { Node: string };
  Service: { ID: string };
  Checks: Record<'ServiceID' | 'Name' | 'Status' | 'Output', string>[];
}

const SERVICE = 'konsul-backup';

/** A failed node counts too: its agent can no longer expire the backup's check. */
function stateOf({ Checks }: Runner): { tone: string; label: string; detail: string } {
  const withStatus = (status: string) => Checks.find(({ Status }) => Status === status);
  const failed = withStatus('critical') ?? withStatus('warning');
  if (failed) {
    const detail = failed.ServiceID
      ? failed.Output || failed.Name
      : `The node's check "${failed.Name}" fails.`;
    return {
      tone: failed.Status,
      label: failed.Status === 'critical' ? 'Failing' : 'Warning',
      detail,
    };
  }
  const own = Checks.find(({ ServiceID, Status }) => ServiceID && Status === 'passing');
  return own
    ? { tone: 'passing', label: 'On schedule', detail: own.Output }
    : { tone: 'warning', label: 'Unknown', detail: 'The instance has no health check.' };
}

const COLUMNS: Column<Runner>[] = [
  {
    header: 'Instance',
    cell: ({ Node, Service }) => (
      <a
        href={href(['services', SERVICE, 'instances', Node.Node, Service.ID], undefined, {
          ns: DEFAULT_NS,
        })}
      >
        {Service.ID}
      </a>
    ),
  },
  { header: 'Node', cell: ({ Node }) => Node.Node },
  {
    header: 'Status',
    cell: (row) => <StatusBadge status={stateOf(row).tone}>{stateOf(row).label}</StatusBadge>,
  },
  { header: 'Details', width: '45%', cell: (row) => stateOf(row).detail },
];

/** The health checks that `konsulctl backup run` maintains. */
export function Schedule() {
  const runners = useLive<Runner[]>(apiPath(`/v1/health/service/${SERVICE}`, { ns: DEFAULT_NS }));
  const empty = (
    <Empty icon={DatabaseBackup} tone="warning" title="No scheduled backup is known">
      <p>
        Start one with <code>konsulctl backup run -interval=1h DIRECTORY</code>.
      </p>
      <p>
        Backups from cron, or under another <code>-service</code> name, are not shown here.
      </p>
    </Empty>
  );
  return (
    <List
      title="Scheduled backups"
      description={`The health checks of the service ${SERVICE}.`}
      of={runners}
      empty={empty}
      columns={COLUMNS}
      rowKey={({ Node, Service }) => `${Node.Node}/${Service.ID}`}
    />
  );
}
