import type { FieldList, ObjectKind } from '../../components';
import { need } from '../../lib';
import { patternNeed, ServiceHint } from '../alerts/service';
import { BASE, type Step } from './Run';

export interface Policy extends Record<'Name' | 'Service' | 'Rule' | 'Metric', string> {
  Steps: Step[];
  DryRun: boolean;
  Blocked?: string;
  ModifyIndex: number;
}

const ACTIONS = ['rollback', 'maintenance', 'weight', 'restart', 'call', 'approval', 'verify'];

const stepFields: FieldList = ({ Action }) => [
  { name: 'Action', label: 'Action', options: ACTIONS },
  { name: 'Weight', label: 'Weight', kind: 'number', required: true, omit: Action !== 'weight' },
  { name: 'Destination', label: 'Destination', required: true, omit: Action !== 'call' },
  {
    name: 'For',
    label: 'For',
    kind: 'duration',
    placeholder: 'Default',
    omit: Action === 'rollback' || Action === 'call',
  },
];

export const POLICY: ObjectKind<Policy> = {
  noun: 'policy',
  path: `${BASE}/policy`,
  initial: {
    Rule: 'service-down',
    Steps: [{ Action: 'rollback' }, { Action: 'verify' }],
    DryRun: true,
  },
  fields: ({ Service }) => [
    {
      name: 'Service',
      label: 'Service',
      required: true,
      hint: <ServiceHint pattern={Service}>A name, or a prefix followed by *.</ServiceHint>,
    },
    { name: 'Rule', label: 'Alert rule', required: true, hint: 'Its alerts start a run.' },
    { name: 'Metric', label: 'Metric', hint: 'Only for a rule of the type anomaly.' },
    { name: 'Steps', label: 'Step', rows: { fields: stepFields, initial: { Action: 'verify' } } },
    { name: 'DryRun', label: 'Dry run: only report what would be done', kind: 'checkbox' },
    {
      name: 'Token',
      label: 'Token',
      hint: 'The accessor ID of the token that it acts with. With ACLs, required unless it is a dry run.',
    },
    {
      name: 'Cooldown',
      label: 'Cooldown',
      kind: 'duration',
      hint: 'From the end of one run to the next. Default: 10m.',
    },
  ],
  unsent: ['Blocked'],
  createdWith: [need('service:write-any')],
  needsFor: ({ Service }) => (Service?.trim() ? patternNeed(Service) : []),
  deleteNote: () => 'Its active run stops.',
};
