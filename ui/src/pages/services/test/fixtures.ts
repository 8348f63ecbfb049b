import type { Check, Instance, Node, Service } from '../model';

export const check = (fields: Partial<Check> = {}): Check => ({
  CheckID: 'ping',
  Name: 'Ping',
  Status: 'passing',
  Notes: '',
  Output: '',
  ServiceID: 'web-1',
  ...fields,
});

export const agentCheck = (Status = 'passing') =>
  check({ CheckID: 'serfHealth', Name: 'Serf Health Status', ServiceID: '', Status });

export const service = (Name: string, fields: Partial<Service> = {}): Service => ({
  Name,
  Kind: '',
  Tags: [],
  Status: 'passing',
  Instances: 2,
  Passing: 2,
  Warning: 0,
  Critical: 0,
  Maintenance: 0,
  ...fields,
});

export const instance = (
  fields: Partial<Instance> = {},
  registration: Partial<Instance['Service']> = {},
): Instance => ({
  Node: { Node: 'w1', Address: '10.0.0.1' },
  Service: {
    ID: 'web-1',
    Service: 'web',
    Tags: null,
    Address: '',
    Port: 80,
    Meta: null,
    ...registration,
  },
  Checks: [],
  Status: 'passing',
  Maintenance: false,
  ...fields,
});

export const node = (name: string, fields: Partial<Node> = {}): Node => ({
  Node: name,
  ID: '',
  Address: '10.0.0.1',
  Meta: null,
  Status: 'passing',
  Maintenance: false,
  Agent: false,
  Services: 0,
  Checks: [],
  ...fields,
});
