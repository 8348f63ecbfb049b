import { Truck } from 'lucide-preact';
import { Async, Card, Empty, Notice, PageHeader, Stat, Tags } from '../../components';
import { formatCount, formatDuration, useDc, useLive } from '../../lib';
import { Text } from '../api/Text';
import { PATH, useRecord, type Migration, type Sample } from './model';

const PHASES: Record<string, string> = {
  forwarding: 'Konsul forwards requests to Consul',
  preparing: 'The cut-over is copying the data',
  holding: 'The cut-over is holding writes',
  'cut-over': 'The cut-over is complete',
};

function More({ of: { Count, Names } }: { of: Sample }) {
  const more = Count - (Names?.length ?? 0);
  return more > 0 ? <p class="muted small">{formatCount(more)} more not shown</p> : null;
}

function Machines({ title, of }: { title: string; of: Sample }) {
  return (
    <Card title={title}>
      {of.Count === 0 ? <p class="muted">None</p> : <Tags tags={of.Names} />}
      <More of={of} />
    </Card>
  );
}

function Progress({ Phase, Consul, BridgeActive, Report }: Migration) {
  const cutOver = Phase === 'cut-over';
  // An outdated report would look healthy while nothing is mirrored, so it is not shown.
  const report = BridgeActive && Report.NextStep ? Report : undefined;
  const lag = report && (report.Lag > 0 ? formatDuration(report.Lag / 1e9) : 'Under 1 s');
  const command = cutOver ? 'Run `konsulctl migrate finish`.' : 'Start `konsulctl migrate bridge`.';
  const step = BridgeActive ? Report.NextStep || 'Wait for the bridge’s first report.' : command;
  return (
    <>
      {!BridgeActive && (
        <Notice tone={cutOver ? 'info' : 'warning'} title="No bridge is active.">
          The machines, the lag and the problems are unknown.
        </Notice>
      )}
      <Notice title="Next step:">
        <Text text={step} />
      </Notice>
      <div class="stats">
        <Stat
          label="Owner of keys, sessions and locks"
          value={cutOver ? 'Konsul' : 'Consul'}
          detail={PHASES[Phase] ?? Phase}
        />
        <Stat
          label="Machines on Consul"
          value={report?.OnConsul.Count ?? 'Unknown'}
          detail={Consul.Servers?.length ? `Servers: ${Consul.Servers.join(', ')}` : undefined}
        />
        <Stat label="Machines on Konsul" value={report?.OnKonsul.Count ?? 'Unknown'} />
        <Stat label="Lag" value={lag ?? 'Unknown'} detail="Age of the oldest unmirrored change" />
        <Stat
          label="Problems"
          value={report?.Problems.Count ?? 'Unknown'}
          tone={report && (report.Problems.Count > 0 ? 'warning' : 'passing')}
        />
      </div>
      {!!report?.Problems.Count && (
        <Card title="Problems">
          {report.Problems.Names?.map((problem, i) => (
            <p key={i}>{problem}</p>
          ))}
          <More of={report.Problems} />
        </Card>
      )}
      {report && (
        <div class="columns">
          <Machines title="On Consul" of={report.OnConsul} />
          <Machines title="On Konsul" of={report.OnKonsul} />
        </div>
      )}
    </>
  );
}

export default function MigrationPage() {
  const status = useLive<Migration>(PATH);
  useRecord(status);
  const none = (
    <Empty icon={Truck} title={`${useDc()} is not migrating`}>
      To move machines from Consul one at a time, see <code>konsulctl migrate</code>.
    </Empty>
  );
  const running = status.data && status.data.Phase !== 'none';
  const content = (
    <Async resource={status} notFound={none} requires="operator:read">
      {(migration) => (running ? <Progress {...migration} /> : none)}
    </Async>
  );
  return (
    <>
      <PageHeader title="Migration" description="Progress of the move from Consul to Konsul." />
      {running ? content : <Card flush>{content}</Card>}
    </>
  );
}
