import {
  Async,
  Button,
  Can,
  Card,
  KeyValues,
  Notice,
  PageHeader,
  RelativeTime,
  StatusBadge,
  Table,
  type Column,
  type Tone,
} from '../../components';
import { api, hasFeature, href, need, shortDuration, useAction, usePolled } from '../../lib';

export type Step = { Action: string; For?: string; Destination?: string; Weight?: number };
type RunEvent = Record<'Status' | 'Message' | 'Time', string> & { Step: number };
export interface Run extends Record<
  'Policy' | 'Service' | 'Status' | 'Reason' | 'Trigger' | 'Cause' | 'Entry',
  string
> {
  ID: number;
  Steps: Step[] | null;
  Instances: { Node: string; ID: string }[] | null;
  Keys: string[] | null;
  Events: RunEvent[] | null;
}

export const BASE = '/v1/remediation';
export const POLL_MS = 2000;

const TONES: Record<string, Tone> = {
  running: 'info',
  waiting: 'warning',
  succeeded: 'passing',
  done: 'passing',
  failed: 'critical',
};
export const badge = ({ Status }: { Status: string }) => (
  <StatusBadge status={TONES[Status] ?? 'neutral'}>{Status}</StatusBadge>
);

export const isActive = ({ Status }: Run) => Status === 'waiting' || Status === 'running';

export const stepsText = (steps: Step[] | null) =>
  steps
    ?.map((s) =>
      [s.Action, s.Destination, s.Weight, s.For && `(${shortDuration(s.For)})`]
        .filter(Boolean)
        .join(' '),
    )
    .join(', ');

const serviceHref = (run: Run) =>
  href(['services', run.Service, ...(hasFeature('timeline') ? ['timeline'] : [])]);

export const Plan = ({ run }: { run: Run }) => (
  <KeyValues
    items={[
      ['Service', <a href={serviceHref(run)}>{run.Service}</a>],
      !!run.Policy && ['Policy', run.Policy],
      ['Reason', run.Reason],
      ['Steps', stepsText(run.Steps)],
      ['Instances', run.Instances?.map((i) => `${i.ID} on ${i.Node}`).join(', ')],
      !!run.Cause && ['Cause', run.Cause],
      !!run.Keys?.length && [
        'Keys',
        run.Keys.map((key) => (
          <div key={key} class="mono">
            {key}
          </div>
        )),
      ],
      !!run.Entry && ['Config entry', run.Entry],
    ]}
  />
);

export function RunPage({ id }: { id: string }) {
  const resource = usePolled<Run>(`${BASE}/run/${id}`, POLL_MS);
  const run = resource.data;
  const decide = useAction(async (verb: string) => {
    const applied = await api.put(`${BASE}/${verb}/${id}`).finally(resource.refresh);
    if (applied === false) throw new Error('The run has changed. Review it, and try again.');
  });
  const waiting = run?.Status === 'waiting';
  const actions = run && isActive(run) && (
    <Can needs={need('service:write', run.Service)}>
      {waiting && (
        <Button variant="primary" busy={decide.busy} onClick={() => decide.run('approve')}>
          Approve
        </Button>
      )}
      <Button busy={decide.busy} onClick={() => decide.run('cancel')}>
        Cancel run
      </Button>
    </Can>
  );
  const columns: Column<RunEvent>[] = [
    {
      header: 'Step',
      width: '18%',
      cell: (e) => (e.Step ? `${e.Step}. ${run?.Steps?.[e.Step - 1]?.Action}` : 'Run'),
    },
    { header: 'Status', width: '16%', cell: badge },
    { header: 'Message', cell: (e) => e.Message },
    { header: 'Time', cell: (e) => <RelativeTime time={e.Time} /> },
  ];
  const events = run?.Events ?? [];
  return (
    <>
      <PageHeader
        title={`Run ${id}`}
        crumbs={[{ label: 'Remediation', href: href(['remediation']) }]}
        badge={run && badge(run)}
        actions={actions}
      />
      {decide.error && <Notice tone="critical">{decide.error}</Notice>}
      <Async resource={resource} requires="service:read">
        {(shown) => (
          <>
            <Card title="Plan">
              <Plan run={shown} />
            </Card>
            <Card title="Events" flush>
              <Table
                label="Events"
                columns={columns}
                rows={events}
                rowKey={(e) => events.indexOf(e)}
              />
            </Card>
          </>
        )}
      </Async>
    </>
  );
}
