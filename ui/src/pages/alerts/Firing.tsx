import { BellOff } from 'lucide-preact';
import {
  Async,
  Card,
  Empty,
  RelativeTime,
  StatusBadge,
  Table,
  Tag,
  type Column,
} from '../../components';
import { formatCount, hasFeature, href, useAgent, usePolled } from '../../lib';

export interface Alert {
  ID: string;
  Rule: string;
  Namespace: string;
  Service: string;
  Owner?: string;
  Subject: string;
  Severity: 'critical' | 'warning';
  Status: 'firing' | 'resolved';
  Summary: string;
  StartsAt: string;
  EndsAt: string;
  Silenced: boolean;
}

export const POLL_MS = 2000;
const SHOWN = 5;

const rank = (a: Alert) => (a.Silenced ? 2 : 0) + (a.Severity === 'critical' ? 0 : 1);
export const byUrgency = (a: Alert, b: Alert) => rank(a) - rank(b);

const timelineHref = (a: Alert) =>
  href(['services', a.Service, ...(hasFeature('timeline') ? ['timeline'] : [])], undefined, {
    ns: a.Namespace || undefined,
  });

export const ALERT_COLUMNS: Column<Alert>[] = [
  {
    header: 'Subject',
    width: '19%',
    cell: (a) => (a.Service ? <a href={timelineHref(a)}>{a.Subject}</a> : a.Subject),
  },
  { header: 'Severity', width: '14%', cell: (a) => <StatusBadge status={a.Severity} /> },
  {
    header: 'Summary',
    cell: (a) => (
      <>
        {a.Summary} {a.Silenced && <Tag>Silenced</Tag>}
      </>
    ),
  },
  { header: 'Rule', optional: true, cell: (a) => a.Rule },
  { header: 'Started', cell: (a) => <RelativeTime time={a.StartsAt} /> },
];

export const NO_ALERTS = (
  <Empty icon={BellOff} title="No firing alerts">
    An alert appears here while the condition of a rule holds.
  </Empty>
);

/** The most urgent alerts, or a single line if there are none to show. */
export function FiringAlerts() {
  const alerts = usePolled<Alert[]>('/v1/alerts', POLL_MS);
  const acls = useAgent().ACLsEnabled;
  const count = alerts.data?.length ?? 0;
  const all = <a href={href(['alerts'])}>All alerts</a>;
  if (count === 0) {
    let text = acls ? 'No alerts that you can read are firing.' : 'No alerts are firing.';
    if (alerts.loading) text = 'Loading alerts…';
    if (alerts.error || alerts.stale) text = 'Alerts are unavailable.';
    if (alerts.error?.disabled) text = `${alerts.error.message}.`;
    return (
      <p class="muted small" aria-busy={alerts.loading}>
        {text} {all}
      </p>
    );
  }
  const actions = (
    <span class="row muted small">
      {count > SHOWN && `Showing ${SHOWN} of ${formatCount(count)}`} {all}
    </span>
  );
  return (
    <Card title="Firing alerts" actions={actions} flush>
      <Async resource={alerts}>
        {(rows) => (
          <Table
            label="Firing alerts"
            columns={ALERT_COLUMNS}
            rows={[...rows].sort(byUrgency).slice(0, SHOWN)}
            rowKey={(a) => a.ID}
          />
        )}
      </Async>
    </Card>
  );
}
