import { Send } from 'lucide-preact';
import {
  Empty,
  List,
  Notice,
  useObjectEditor,
  type Column,
  type FieldSpec,
  type ObjectKind,
} from '../../components';
import { formatCount, need, type Resource } from '../../lib';

export type Destination = Record<'Name' | 'Type' | 'Host' | 'Error', string> & {
  Pending: number;
  Owners?: string[];
  ModifyIndex: number;
};

const WITHOUT_ALERTS = ['action', 'grpc', 'prometheus'];
const SIGNED = ['webhook', 'action'];
const PATTERNS = 'One name, or prefix followed by *, per line. If empty, all.';

const DESTINATION: ObjectKind<Destination> = {
  noun: 'destination',
  path: '/v1/alert/destination',
  initial: { Type: 'alertmanager', MinSeverity: 'warning', GroupWait: '5s' },
  fields(draft, stored) {
    const signed = SIGNED.includes(String(draft.Type));
    const omit = WITHOUT_ALERTS.includes(String(draft.Type));
    // A write replaces the whole object, and the API does not reveal whether these members are set.
    const removal = (member: string, noun: string, applies = true): FieldSpec => ({
      name: `Without${member}`,
      label: `Save without a ${noun}, and remove any stored one`,
      kind: 'checkbox',
      required: true,
      omit: !stored || !applies || String(draft[member] ?? '').trim() !== '',
    });
    return [
      {
        name: 'Type',
        label: 'Type',
        options: ['alertmanager', 'slack', 'webhook', ...WITHOUT_ALERTS],
      },
      {
        name: 'URL',
        label: 'URL',
        required: true,
        hint: stored && `The stored URL has the host ${stored.Host}.`,
      },
      {
        name: 'Secret',
        label: 'Secret',
        kind: 'secret',
        required: signed,
        hint: signed ? 'The signing key, from konsulctl keygen.' : 'An optional bearer token.',
      },
      removal('Secret', 'secret', !signed),
      {
        name: 'CACert',
        label: 'CA certificate',
        kind: 'multiline',
        hint: 'PEM. Needed if the servers do not trust the host.',
      },
      removal('CACert', 'CA certificate'),
      { name: 'Namespaces', label: 'Namespaces', kind: 'list', hint: PATTERNS },
      { name: 'Services', label: 'Services', kind: 'list', hint: PATTERNS },
      { name: 'Owners', label: 'Owners', kind: 'list', hint: PATTERNS, omit },
      { name: 'MinSeverity', label: 'Minimum severity', options: ['warning', 'critical'], omit },
      {
        name: 'GroupWait',
        label: 'Group wait',
        kind: 'duration',
        hint: 'How long alerts are collected into one message.',
        omit,
      },
      {
        name: 'Heartbeat',
        label: 'Heartbeat',
        kind: 'duration',
        hint: 'The interval of an optional message that shows that alerting works.',
        omit,
      },
    ];
  },
  unsent: ['Host', 'Pending', 'Error', 'WithoutSecret', 'WithoutCACert'],
  needs: need('operator:write'),
  editNote: () => (
    <Notice tone="warning" title="Enter the URL, secret and CA certificate again.">
      The agent never returns them, and saving replaces all three.
    </Notice>
  ),
  deleteNote: () => 'It gets no further alerts, and its URL and secret cannot be recovered.',
};

const COLUMNS: Column<Destination>[] = [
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

export function Destinations({ of }: { of: Resource<Destination[]> }) {
  const editor = useObjectEditor(DESTINATION, of);
  const empty = (
    <Empty icon={Send} title="No destinations" action={editor.createFirst}>
      Alerts are not sent anywhere until an operator adds Alertmanager, Slack or a webhook.
    </Empty>
  );
  return (
    <>
      {!of.error?.forbidden && (
        <List
          title="Destinations"
          actions={editor.create}
          of={of}
          empty={empty}
          rowKey={(d) => d.Name}
          columns={[...COLUMNS, editor.column]}
        />
      )}
      {editor.dialog}
    </>
  );
}
