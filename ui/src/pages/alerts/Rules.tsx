import { BellRing } from 'lucide-preact';
import {
  Empty,
  List,
  StatusBadge,
  Tag,
  useObjectEditor,
  type Column,
  type ObjectKind,
} from '../../components';
import { currentNs, DEFAULT_NS, need, shortDuration, usePolled } from '../../lib';
import { POLL_MS } from './Firing';
import { patternNeed, ServiceHint } from './service';

type Rule = Record<'Name' | 'Type' | 'Service' | 'For' | 'Severity' | 'Description', string> & {
  Threshold: number;
  Disabled: boolean;
  ModifyIndex: number;
};

interface RuleType {
  /** The meaning of the threshold. */
  fires: string;
  unit?: string;
  /** The meanings of the thresholds 1 and 2, if the threshold is not a quantity. */
  levels?: string[];
  /** The namespaces in which a type that is not about services works. */
  only?: 'default' | 'teams' | 'any';
}

const TYPES: Record<string, RuleType> = {
  'healthy-instances': { fires: 'Fires if fewer instances are healthy. Default: 1.' },
  'healthy-percent': { fires: 'Fires if a lower percentage is healthy. Default: 50.', unit: '%' },
  flapping: {
    fires: 'Failures of one check in 10 minutes. Default: 5.',
    unit: ' failures in 10 min',
  },
  'multiple-primaries': { fires: 'The number of database primaries. Default: 2.' },
  'no-primary': { fires: 'Fires if no database instance accepts writes. Only 1 is valid.' },
  vanished: { fires: 'Seconds for which an instance was registered. Default: 60.', unit: ' s' },
  'stale-results': {
    fires: 'Nodes of one source that has stopped. Default: 1.',
    unit: ' node(s)',
    only: 'any',
  },
  'replica-lag': { fires: 'Replicas that are not passing. Default: 1.', unit: ' replica(s)' },
  anomaly: { fires: '1 for all anomalies, 2 for critical ones.', levels: ['All', 'Critical only'] },
  'proxy-rejection': {
    fires: '1 if a proxy rejects its configuration, 2 only if it then denies traffic.',
    levels: ['All', 'Denials only'],
  },
  remediation: {
    fires: '1 for all runs, 2 for failures and approvals.',
    levels: ['All', 'Failures and approvals'],
  },
  quota: { fires: 'The percentage of a quota in use. Default: 90.', unit: '%', only: 'teams' },
  'replication-lag': { fires: 'Seconds of lag. Default: 60.', unit: ' s', only: 'default' },
  'certificate-expiry': {
    fires: 'Days until the expiry. Default: 7.',
    unit: ' d',
    only: 'default',
  },
  destination: {
    fires: 'Failed notifications in a row. Default: 3.',
    unit: ' failed attempts',
    only: 'default',
  },
};

const RULE: ObjectKind<Rule> = {
  noun: 'rule',
  path: '/v1/alert/rule',
  initial: { Type: 'healthy-instances', For: '30s', Severity: 'critical' },
  fields({ Type, Service }) {
    const type = TYPES[String(Type)];
    const here = currentNs() === DEFAULT_NS ? 'default' : 'teams';
    const options = Object.keys(TYPES).filter((name) =>
      [here, 'any'].includes(TYPES[name]!.only ?? here),
    );
    return [
      { name: 'Type', label: 'Type', options },
      {
        name: 'Service',
        label: 'Service',
        hint: (
          <ServiceHint pattern={Service}>
            A name, or a prefix followed by *. If empty, all services.
          </ServiceHint>
        ),
        omit: !!type?.only,
      },
      { name: 'Threshold', label: 'Threshold', kind: 'number', hint: type?.fires },
      {
        name: 'For',
        label: 'For',
        kind: 'duration',
        hint: 'How long the condition must hold, such as 30s or 1d.',
      },
      { name: 'Severity', label: 'Severity', options: ['critical', 'warning'] },
      { name: 'Description', label: 'Description' },
      { name: 'Disabled', label: 'Disabled', kind: 'checkbox' },
    ];
  },
  createdWith: [need('service:write-any'), need('operator:write')],
  needsFor: ({ Type = '', Service }) => patternNeed(TYPES[Type]?.only ? '' : Service),
  deleteNote: () => 'A built-in rule of the same name applies again.',
};

const COLUMNS: Column<Rule>[] = [
  {
    header: 'Name',
    width: '30%',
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
    cell: ({ Type, Threshold }) =>
      TYPES[Type]?.levels?.[Threshold - 1] ?? `${Threshold}${TYPES[Type]?.unit ?? ''}`,
  },
  { header: 'For', cell: (r) => <span class="nowrap">{shortDuration(r.For)}</span> },
  {
    header: 'Severity',
    cell: (r) => (r.Disabled ? 'Disabled' : <StatusBadge status={r.Severity} />),
  },
];

export function Rules() {
  const rules = usePolled<Rule[]>('/v1/alert/rules', POLL_MS);
  const editor = useObjectEditor(RULE, rules);
  const empty = (
    <Empty icon={BellRing} title="No rules" action={editor.createFirst}>
      A rule fires an alert once its condition has held for some time.
    </Empty>
  );
  return (
    <>
      <List
        title="Rules"
        actions={editor.create}
        of={rules}
        empty={empty}
        rowKey={(r) => r.Name}
        columns={[...COLUMNS, editor.column]}
      />
      {editor.dialog}
    </>
  );
}
