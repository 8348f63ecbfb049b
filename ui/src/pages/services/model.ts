// The catalog's types as /v1/browse returns them, and what the pages derive from them.
import type { Health, Tone } from '../../components';
import { currentNs, href } from '../../lib';

export type Meta = Record<string, string> | null;

export interface Check {
  CheckID: string;
  Name: string;
  Status: string;
  Notes: string;
  Output: string;
  ServiceID: string;
  Type?: string;
}

export interface Service {
  Name: string;
  Kind: string;
  Tags: string[] | null;
  Status: Health;
  Instances: number;
  Passing: number;
  Warning: number;
  Critical: number;
  Maintenance: number;
  Primaries?: number;
  Sidecars?: number;
}

export interface Instance {
  Node: { Node: string; Address: string; TaggedAddresses?: Meta; Meta?: Meta };
  Service: {
    ID: string;
    Service: string;
    Kind?: string;
    Tags: string[] | null;
    Address: string;
    Port: number;
    Ports?: { Name: string; Port: number; Default: boolean }[];
    SocketPath?: string;
    TaggedAddresses?: Record<string, { Address: string; Port: number }> | null;
    Meta: Meta;
    Weights?: { Passing: number; Warning: number };
    Proxy?: { DestinationServiceName?: string };
  };
  Checks: Check[];
  Sidecar?: { ID: string; Service: string; Checks: Check[] };
  Status: Health;
  Maintenance: boolean;
}

export interface Node {
  Node: string;
  ID: string;
  Address: string;
  Meta: Meta;
  Status: Health;
  Maintenance: boolean;
  Agent: boolean;
  Services: number;
  Checks: Check[];
}

export const SERVICES = '/v1/browse/services?fold-sidecars';
export const INSTANCES = '/v1/browse/instances?fold-sidecars';

/** The checks that decide an instance's status. */
export const allChecks = ({ Checks, Sidecar, Maintenance }: Instance): Check[] => [
  ...Checks,
  // During maintenance, the sidecar's alias check fails too and would hide the reason.
  ...(Sidecar && !Maintenance ? Sidecar.Checks : []).map((check) => ({
    ...check,
    Name: `Sidecar: ${check.Name || check.CheckID}`,
  })),
];

export const AGENT_CHECK = 'serfHealth';
export const NODE_MAINTENANCE = '_node_maintenance';
export const SERVICE_MAINTENANCE = '_service_maintenance:';

export const isMaintenance = ({ CheckID }: Pick<Check, 'CheckID'>) =>
  CheckID === NODE_MAINTENANCE || CheckID.startsWith(SERVICE_MAINTENANCE);

export const checkTone = (check: Pick<Check, 'CheckID' | 'Status'>) =>
  check.Status === 'critical' && isMaintenance(check) ? 'maintenance' : check.Status;

/** The status of an instance or node. */
export const toneOf = (item: Instance | Node): Tone =>
  item.Maintenance ? 'maintenance' : item.Status;

/** Maintenance if that explains every instance that does not pass. */
export const serviceTone = (service: Service): Tone =>
  service.Maintenance > 0 && service.Maintenance + service.Passing === service.Instances
    ? 'maintenance'
    : service.Status;

// An unknown status sorts first: a query for passing instances excludes it too.
const ORDER = ['critical', 'maintenance', 'warning', 'passing'];

export const worstFirst = (checks: Check[]) =>
  [...checks].sort((a, b) => ORDER.indexOf(checkTone(a)) - ORDER.indexOf(checkTone(b)));

export const failingChecks = (checks: Check[]) =>
  worstFirst(checks).filter((check) => check.Status !== 'passing');

/** Node names, service names and IDs are case-insensitive. */
export const sameName = (a: string, b: string) => a.toLowerCase() === b.toLowerCase();

export function hostPort(host: string, port: number | string): string {
  if (!port) return host;
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

export const addressOf = ({ Node, Service }: Instance) =>
  Service.SocketPath || hostPort(Service.Address || Node.Address, Service.Port);

const WITH_ROLES = ['postgresql', 'mysql', 'mariadb', 'redis', 'mongodb'];

/** What a database check last stored, such as "replica, lag 2s". Empty without a role. */
export function roleOf({ Service, Checks }: Instance): string {
  const check = Checks.find(({ Type }) => WITH_ROLES.includes(Type ?? ''));
  const role = ['primary', 'replica', 'failed-primary'].find((tag) => Service.Tags?.includes(tag));
  if (!check || !role) return '';
  const lag = /: replica, (lag \d\S*|not replicating)/.exec(check.Output)?.[1];
  return role === 'replica' && lag ? `${role}, ${lag}` : role;
}

/** When the source of the instance's results stopped. Empty while they are current. */
export const staleSince = ({ Node }: Instance) => Node.Meta?.['konsul-stale-since'] ?? '';

/** The system that the instance was synced from. */
export const sourceOf = ({ Service }: Instance) => Service.Meta?.['external-source'] ?? '';

export const instanceHref = ({ Node, Service }: Instance) =>
  href(['services', Service.Service, 'instances', Node.Node, Service.ID]);

/** Fills in `ui_config.dashboard_url_templates.service`. Undefined unless the result is HTTP(S). */
export function dashboardUrl(template: string | undefined, service: string, dc: string) {
  const values = new Map([
    ['Service.Name', service],
    ['Datacenter', dc],
    ['Service.Namespace', currentNs()],
    ['Service.Partition', 'default'],
  ]);
  const url = template?.replace(/{{\s*([\w.]+)\s*}}/g, (_, name: string) =>
    encodeURIComponent(values.get(name) ?? ''),
  );
  return url && /^https?:\/\//i.test(url) ? url : undefined;
}
