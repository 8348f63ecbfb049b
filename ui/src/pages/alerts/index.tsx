import { useState } from 'preact/hooks';
import {
  Button,
  Confirm,
  List,
  Notice,
  PageHeader,
  RelativeTime,
  Select,
  StatusBadge,
  Tag,
  TextField,
  type Column,
} from '../../components';
import { api, apiPath, formatCount, usePolled } from '../../lib';
import { ALERT_COLUMNS, byUrgency, POLL_MS, type Alert } from './Firing';

type Silence = Record<'Name' | 'Rule' | 'Service' | 'Comment' | 'EndsAt', string>;
type Destination = Record<'Name' | 'Type' | 'Host' | 'Error', string> & {
  Pending: number;
  Owners?: string[];
};
type Rule = Record<'Name' | 'Type' | 'Service' | 'For' | 'Severity' | 'Description', string> & {
  Threshold: number;
  Disabled: boolean;
  ModifyIndex: number;
};

const UNITS: Record<string, string> = {
  'healthy-percent': '%',
  flapping: ' failures in 10 min',
  'replica-lag': ' replica(s)',
  'replication-lag': ' s',
  'certificate-expiry': ' d',
  quota: '%',
  destination: ' failed attempts',
};

/** The meanings of the thresholds 1 and 2, for types whose threshold is not a quantity. */
const LEVELS: Record<string, string[]> = {
  anomaly: ['All', 'Critical only'],
  remediation: ['All', 'Failures and approvals'],
};
const WITHOUT_ALERTS = ['action', 'grpc', 'prometheus'];

const ENDED: Column<Alert> = { header: 'Resolved', cell: (a) => <RelativeTime time={a.EndsAt} /> };

const SILENCE_COLUMNS: Column<Silence>[] = [
  { header: 'Rule', cell: (s) => s.Rule || 'All rules' },
  { header: 'Service', cell: (s) => s.Service || 'All' },
  { header: 'Comment', cell: (s) => s.Comment },
  { header: 'Ends', cell: (s) => <RelativeTime time={s.EndsAt} /> },
];

const RULE_COLUMNS: Column<Rule>[] = [
  {
    header: 'Name',
    width: '36%',
    cell: (r) => (
      <>
        {r.Name} {r.ModifyIndex === 0 && <Tag>Built in</Tag>}
        <div class="muted small">{r.Description}</div>
      </>
    ),
  },
  { header: 'Type', cell: (r) => r.Type },
  { header: 'Service', cell: (r) => r.Service || 'All' },
  {
    header: 'Threshold',
    cell: (r) => LEVELS[r.Type]?.[r.Threshold - 1] ?? `${r.Threshold}${UNITS[r.Type] ?? ''}`,
  },
  { header: 'For', cell: (r) => <span class="nowrap">{r.For}</span> },
  {
    header: 'Severity',
    cell: (r) => (r.Disabled ? 'Disabled' : <StatusBadge status={r.Severity} />),
  },
];

const DESTINATION_COLUMNS: Column<Destination>[] = [
  { header: 'Name', cell: (d) => d.Name },
  { header: 'Type', cell: (d) => d.Type },
  { header: 'Host', cell: (d) => d.Host },
  {
    header: 'Owners',
    cell: (d) => !WITHOUT_ALERTS.includes(d.Type) && (d.Owners?.join(', ') || 'All'),
  },
  {
    header: 'Pending',
    align: 'right',
    cell: (d) => (WITHOUT_ALERTS.includes(d.Type) ? 'Gets no alerts' : formatCount(d.Pending)),
  },
];

function action<T>(text: string, name: (row: T) => string, run: (row: T) => void): Column<T> {
  const cell = (row: T) => (
    <Button small label={`${text} ${name(row)}`} onClick={() => run(row)}>
      {text}
    </Button>
  );
  return { header: 'Actions', hideHeader: true, align: 'right', cell };
}

const key = (row: Alert | { Name: string }) => ('ID' in row ? row.ID + row.StartsAt : row.Name);

const silencePath = (name: string) => `/v1/alert/silence/${encodeURIComponent(name)}`;

function SilenceDialog({ alert, onClose }: { alert: Alert; onClose: () => void }) {
  const { Rule, Service, Namespace } = alert;
  // One name for the dialog, so that a retry cannot create a second silence.
  const [name] = useState(() => `ui-${Math.random().toString(36).slice(2)}`);
  const [Duration, setDuration] = useState('2h');
  const [Comment, setComment] = useState('');
  const path = apiPath(silencePath(name), { ns: Namespace });
  const save = () => api.put(path, { json: { Rule, Service, Comment, Duration } });
  return (
    <Confirm
      title="Silence alert"
      confirmLabel="Silence"
      destructive={false}
      onConfirm={save}
      onClose={onClose}
    >
      <div class="stack">
        <p>
          Silences the rule {Rule} for {Service || 'every subject'}.
        </p>
        <Select
          label="Duration"
          options={['30m', '2h', '8h', '24h', '168h']}
          value={Duration}
          onChange={setDuration}
        />
        <TextField label="Comment (optional)" value={Comment} onChange={setComment} />
      </div>
    </Confirm>
  );
}

export default function Alerts() {
  const alerts = usePolled<Alert[]>('/v1/alerts?all', POLL_MS);
  const silences = usePolled<Silence[]>('/v1/alert/silences', POLL_MS);
  const rules = usePolled<Rule[]>('/v1/alert/rules', POLL_MS);
  const destinations = usePolled<Destination[]>('/v1/alert/destinations', POLL_MS);
  const [silencing, setSilencing] = useState<Alert>();
  const [removing, setRemoving] = useState<Silence>();
  function close() {
    setSilencing(undefined);
    setRemoving(undefined);
    alerts.refresh();
    silences.refresh();
  }
  const only = (status: Alert['Status'], order: typeof byUrgency) => ({
    ...alerts,
    data: alerts.data && alerts.data.filter((a) => a.Status === status).sort(order),
  });
  const resolved = only('resolved', (a, b) => Date.parse(b.EndsAt) - Date.parse(a.EndsAt));
  const silence = action<Alert>('Silence', (a) => `${a.Rule} for ${a.Subject}`, setSilencing);
  const remove = action<Silence>('Remove', (s) => `silence ${s.Name}`, setRemoving);
  return (
    <>
      <PageHeader
        title="Alerts"
        description="Firing alerts, and alerts resolved in the last day."
      />
      {destinations.data
        ?.filter((d) => d.Error)
        .map((d) => (
          <Notice key={d.Name} tone="critical" title={`Delivery to ${d.Name} failed.`}>
            {d.Error}
          </Notice>
        ))}
      <List
        title="Firing alerts"
        of={only('firing', byUrgency)}
        rowKey={key}
        columns={[...ALERT_COLUMNS, silence]}
      />
      <List
        title="Resolved alerts"
        of={resolved}
        rowKey={key}
        columns={[...ALERT_COLUMNS, ENDED]}
      />
      <List title="Silences" of={silences} rowKey={key} columns={[...SILENCE_COLUMNS, remove]} />
      <List title="Rules" of={rules} rowKey={key} columns={RULE_COLUMNS} />
      {!destinations.error?.forbidden && (
        <List title="Destinations" of={destinations} rowKey={key} columns={DESTINATION_COLUMNS} />
      )}
      {silencing && <SilenceDialog alert={silencing} onClose={close} />}
      {removing && (
        <Confirm
          title="Remove silence"
          confirmLabel="Remove"
          onConfirm={() => api.delete(silencePath(removing.Name))}
          onClose={close}
        >
          Ends the silence of {removing.Rule || 'all rules'} for{' '}
          {removing.Service || 'every subject'}.
        </Confirm>
      )}
    </>
  );
}
