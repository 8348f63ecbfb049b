import { History, VolumeX } from 'lucide-preact';
import { useState } from 'preact/hooks';
import {
  Button,
  Confirm,
  Empty,
  List,
  Notice,
  PageHeader,
  RelativeTime,
  Select,
  TextField,
  type Column,
} from '../../components';
import { api, apiDuration, apiPath, usePolled } from '../../lib';
import { Destinations, type Destination } from './Destinations';
import { ALERT_COLUMNS, byUrgency, NO_ALERTS, POLL_MS, type Alert } from './Firing';
import { Rules } from './Rules';
import { patternNeed } from './service';

type Silence = Record<'Name' | 'Rule' | 'Service' | 'Comment' | 'EndsAt', string>;

const ENDED: Column<Alert> = { header: 'Resolved', cell: (a) => <RelativeTime time={a.EndsAt} /> };

const SILENCE_COLUMNS: Column<Silence>[] = [
  { header: 'Rule', cell: (s) => s.Rule || 'All rules' },
  { header: 'Service', cell: (s) => s.Service || 'All' },
  { header: 'Comment', cell: (s) => s.Comment },
  { header: 'Ends', cell: (s) => <RelativeTime time={s.EndsAt} /> },
];

const NO_RESOLVED = (
  <Empty icon={History} title="No resolved alerts">
    A resolved alert stays here for a day.
  </Empty>
);
const NO_SILENCES = (
  <Empty icon={VolumeX} title="No silences">
    Silence a firing alert above, or plan ahead with <code>konsulctl alert silence write</code>.
  </Empty>
);

function action<T extends { Service: string; Namespace?: string }>(
  text: string,
  name: (row: T) => string,
  run: (row: T) => void,
): Column<T> {
  const cell = (row: T) => (
    <Button
      small
      needs={patternNeed(row.Service, row.Namespace || undefined)}
      label={`${text} ${name(row)}`}
      onClick={() => run(row)}
    >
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
  const save = () =>
    api.put(path, { json: { Rule, Service, Comment, Duration: apiDuration(Duration) } });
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
          options={['30m', '2h', '8h', '1d', '7d']}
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
        empty={NO_ALERTS}
        of={only('firing', byUrgency)}
        rowKey={key}
        columns={[...ALERT_COLUMNS, silence]}
      />
      <List
        title="Resolved alerts"
        empty={NO_RESOLVED}
        of={resolved}
        rowKey={key}
        columns={[...ALERT_COLUMNS, ENDED]}
      />
      <List
        title="Silences"
        of={silences}
        empty={NO_SILENCES}
        rowKey={key}
        columns={[...SILENCE_COLUMNS, remove]}
      />
      <Rules />
      <Destinations of={destinations} />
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
