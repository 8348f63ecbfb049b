import { HeartPulse, Play } from 'lucide-preact';
import { useState } from 'preact/hooks';
import {
  Button,
  Confirm,
  Empty,
  List,
  NotFound,
  Notice,
  PageHeader,
  RelativeTime,
  StatusBadge,
  TextField,
  useObjectEditor,
  type Column,
} from '../../components';
import { api, apiPath, href, need, useDc, usePolled, useRoute } from '../../lib';
import { patternNeed } from '../alerts/service';
import { ManualDialog } from './Manual';
import { POLICY, type Policy } from './policy';
import { badge, BASE, isActive, POLL_MS, RunPage, stepsText, type Run } from './Run';

const POLICY_COLUMNS: Column<Policy>[] = [
  { header: 'Name', width: '14%', cell: (p) => p.Name },
  { header: 'Service', cell: (p) => p.Service },
  { header: 'Rule', width: '14%', cell: (p) => (p.Metric ? `${p.Rule} (${p.Metric})` : p.Rule) },
  { header: 'Steps', cell: (p) => stepsText(p.Steps) },
  {
    header: 'Mode',
    width: '12%',
    cell: (p) => (
      <StatusBadge status={p.DryRun ? 'neutral' : 'passing'}>
        {p.DryRun ? 'Dry run' : 'Live'}
      </StatusBadge>
    ),
  },
  { header: 'Blocked', cell: (p) => p.Blocked || 'No' },
];

const RUN_COLUMNS: Column<Run>[] = [
  {
    header: 'Run',
    cell: (r) => (
      <a class="nowrap" href={href(['remediation', String(r.ID)])}>
        Run {r.ID}
      </a>
    ),
  },
  { header: 'Status', width: '15%', cell: badge },
  { header: 'Service', width: '14%', cell: (r) => r.Service },
  { header: 'Policy', width: '14%', cell: (r) => r.Policy || 'Manual run' },
  {
    header: 'Reason',
    cell: (r) => (
      <div>
        {r.Reason}
        <div class="muted small">{r.Cause}</div>
      </div>
    ),
  },
  { header: 'Started', cell: (r) => <RelativeTime time={r.Events?.[0]?.Time} /> },
];

function StopDialog({ onClose }: { onClose: () => void }) {
  const [reason, setReason] = useState('');
  const stop = () => api.put(apiPath(`${BASE}/stop`, { reason }));
  return (
    <Confirm title="Stop all remediation" confirmLabel="Stop" onConfirm={stop} onClose={onClose}>
      <div class="stack">
        <p>
          Stops active runs and prevents new ones in every namespace of {useDc()}. Rollbacks stay in
          place.
        </p>
        <TextField label="Reason (optional)" value={reason} onChange={setReason} />
      </div>
    </Confirm>
  );
}

function Overview() {
  const dc = useDc();
  const status = usePolled<{ Stopped: boolean; Reason: string }>(`${BASE}/status`, POLL_MS);
  // Listing policies makes the server check every service for a mass failure.
  const policies = usePolled<Policy[]>(`${BASE}/policies`, 10_000);
  const runs = usePolled<Run[]>(`${BASE}/runs`, POLL_MS);
  const [dialog, setDialog] = useState<'stop' | 'resume' | 'manual' | Policy>();
  function close() {
    setDialog(undefined);
    for (const each of [status, policies, runs]) each.refresh();
  }
  const editor = useObjectEditor(POLICY, policies, {
    buttons: (p) =>
      p.Blocked && (
        <Button
          small
          label={`Reset ${p.Name}`}
          needs={patternNeed(p.Service)}
          onClick={() => setDialog(p)}
        >
          Reset
        </Button>
      ),
  });
  const stopped = status.data?.Stopped;
  // The button stays available without either, since it also stops the other namespaces.
  const inUse = !!policies.data?.length || runs.data?.some(isActive);
  const actions = (
    <>
      <Button needs={need('service:write-any')} onClick={() => setDialog('manual')}>
        Preview a run
      </Button>
      <Button
        variant={stopped ? 'primary' : inUse ? 'danger' : 'ghost'}
        needs={need('operator:write')}
        onClick={() => setDialog(stopped ? 'resume' : 'stop')}
      >
        {stopped ? 'Resume' : 'Stop all'}
      </Button>
    </>
  );
  return (
    <>
      <PageHeader
        title="Remediation"
        description="Policies run their steps when an alert fires."
        actions={actions}
      />
      {stopped && (
        <Notice tone="critical" title={`All remediation in ${dc} is stopped.`}>
          {status.data?.Reason}
        </Notice>
      )}
      <List
        title="Policies"
        actions={editor.create}
        empty={
          <Empty icon={HeartPulse} title="No policies" action={editor.createFirst}>
            A policy can roll back a change, drain or restart instances, or call a webhook. It
            starts as a dry run.
          </Empty>
        }
        of={policies}
        columns={[...POLICY_COLUMNS, editor.column]}
        rowKey={(p) => p.Name}
      />
      <List
        title="Runs"
        description="Newest first. Open a run to see its events, approve it or cancel it."
        empty={
          <Empty icon={Play} title="No runs">
            A policy starts a run when its alert fires. To start one by hand, preview it first.
          </Empty>
        }
        of={runs}
        select={(rows) => [...rows].reverse()}
        columns={RUN_COLUMNS}
        rowKey={(r) => r.ID}
      />
      {editor.dialog}
      {dialog === 'manual' && (
        <ManualDialog policies={policies.data?.map((p) => p.Name) ?? []} onClose={close} />
      )}
      {dialog === 'stop' && <StopDialog onClose={close} />}
      {dialog === 'resume' && (
        <Confirm
          title="Resume remediation"
          confirmLabel="Resume"
          destructive={false}
          onConfirm={() => api.put(`${BASE}/resume`)}
          onClose={close}
        >
          Policies in every namespace of {dc} may act at once on firing alerts.
        </Confirm>
      )}
      {typeof dialog === 'object' && (
        <Confirm
          title="Reset policy"
          confirmLabel="Reset"
          destructive={false}
          onConfirm={() => api.put(`${BASE}/reset/${encodeURIComponent(dialog.Name)}`)}
          onClose={close}
        >
          Closes the circuit breaker of {dialog.Name} and ends its cooldown, so it may act at once.
        </Confirm>
      )}
    </>
  );
}

export default function Remediation() {
  const [id, extra] = useRoute().params;
  if (id === undefined) return <Overview />;
  return extra === undefined && /^\d+$/.test(id) ? <RunPage key={id} id={id} /> : <NotFound />;
}
