// Maintenance and deregistration. An agent owns its node's services and checks, and reverts
// changes that others make to them in the catalog, so the route depends on who runs the node.
import { api, ApiError, apiPath, nsParam, queryString, useAgent, useDc } from '../../lib';
import {
  AGENT_CHECK,
  hostPort,
  NODE_MAINTENANCE,
  sameName,
  SERVICE_MAINTENANCE,
  type Check,
  type Instance,
} from './model';

/** A node, or an instance on it. `checks` includes the node's. */
export interface Target {
  node: string;
  address: string;
  serviceId?: string;
  checks: Check[];
}

export const targetOf = ({ Node, Service, Checks }: Instance): Target => ({
  node: Node.Node,
  address: Node.Address,
  serviceId: Service.ID,
  checks: Checks,
});

/** The agent that serves the UI, another agent, or nobody but the catalog. */
export type Owner = 'local' | 'remote' | 'catalog';

export function useOwner({ node, checks }: Target): Owner {
  const agent = useAgent();
  if (useDc() === agent.Datacenter && sameName(node, agent.Node)) return 'local';
  return checks.some((check) => check.CheckID === AGENT_CHECK) ? 'remote' : 'catalog';
}

const maintenanceId = ({ serviceId }: Target) =>
  serviceId === undefined ? NODE_MAINTENANCE : SERVICE_MAINTENANCE + serviceId;

export const inMaintenance = (target: Target) =>
  target.checks.some((check) => sameName(check.CheckID, maintenanceId(target)));

function servicePath(action: string, id: string): string {
  if (id === '.' || id === '..') {
    throw new Error(`Browsers cannot put the ID "${id}" in a URL. Use konsulctl instead.`);
  }
  return `/v1/agent/service/${action}/${encodeURIComponent(id)}`;
}

export function setAgentMaintenance({ serviceId }: Target, enable: boolean, reason: string) {
  const path =
    serviceId === undefined ? '/v1/agent/maintenance' : servicePath('maintenance', serviceId);
  return api.put(apiPath(path, { enable: String(enable), reason: enable && reason }));
}

/** Registers or removes the check that an agent would. */
export function setCatalogMaintenance(target: Target, enable: boolean, reason: string) {
  const { node: Node, serviceId: ServiceID } = target;
  const CheckID = maintenanceId(target);
  if (!enable) return api.put('/v1/catalog/deregister', { json: { Node, CheckID } });
  const Name = `${ServiceID === undefined ? 'Node' : 'Service'} Maintenance Mode`;
  const Check = {
    CheckID,
    Name,
    ServiceID,
    Status: 'critical',
    Type: 'maintenance',
    Notes: reason,
  };
  const json = { Node, Address: target.address, SkipNodeUpdate: true, Check };
  return api.put('/v1/catalog/register', { json });
}

export async function deregisterInstance({ Node, Service }: Instance, owner: Owner) {
  if (owner === 'local') {
    try {
      return await api.put(servicePath('deregister', Service.ID));
    } catch (error) {
      // A 404 means that the instance is only in the catalog.
      if (!(error instanceof ApiError && error.status === 404)) throw error;
    }
  }
  return api.put('/v1/catalog/deregister', { json: { Node: Node.Node, ServiceID: Service.ID } });
}

/** Quotes a word for a POSIX shell. */
export const shellQuote = (word: string) =>
  /^[\w@%+:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;

/** The konsulctl flag for the selected namespace, with a leading space, or ''. */
export const namespaceFlag = (ns = nsParam()) => (ns ? ` -namespace=${shellQuote(ns)}` : '');

export function maintenanceCommand({ serviceId }: Target, enable: boolean, reason: string) {
  const words = ['konsulctl maint', enable ? '-enable' : '-disable'];
  if (serviceId !== undefined) words.push(`-service=${shellQuote(serviceId)}${namespaceFlag()}`);
  if (enable && reason) words.push(`-reason=${shellQuote(reason)}`);
  return words.join(' ');
}

/** This page on another agent, assuming the same scheme, port and content path. */
export function remotePageUrl(address: string): string | undefined {
  if (!/^([\w.-]+|[\da-f:.]+)$/i.test(address)) return undefined;
  const port = location.port || (location.protocol === 'https:' ? 8501 : 8500);
  return `${location.protocol}//${hostPort(address, port)}${location.pathname}${queryString({ ns: nsParam() })}`;
}
