import { PageHeader, Tabs } from '../../components';
import { api, apiPath, href, need } from '../../lib';

export const BASE = '/v1/edge';
export const POLL_MS = 5000;

export interface Stored {
  Name: string;
  ModifyIndex: number;
}

export const nameOf = (row: Stored) => row.Name;
export const pathOf = (kind: string, name: string) => `${BASE}/${kind}/${encodeURIComponent(name)}`;

/** Replaces an object, unless it has changed since it was read. */
export async function save<T extends Stored>(kind: string, row: T) {
  const path = apiPath(pathOf(kind, row.Name), { cas: row.ModifyIndex });
  if (!(await api.put(path, { json: { ...row, Status: undefined } })))
    throw new Error(`The ${kind} has changed, so nothing was saved. Cancel and try again.`);
}

/** The permission to change the devices and the rollout of a type. */
export const typeNeed = (type: string) => need('service:write', `device-${type}`);

export const devicesBy = (filter: string) => (row: Stored) => (
  <a href={href(['edge', 'devices'], { [filter]: row.Name })}>{row.Name}</a>
);

export function Header({ tab }: { tab: string }) {
  const tabs = ['Nodes', 'Devices', 'Rollouts'].map((label) => ({
    id: label,
    label,
    href: href(['edge', label.toLowerCase()]),
  }));
  return (
    <>
      <PageHeader title="Edge" />
      <Tabs label="Edge" current={tab} tabs={tabs} />
    </>
  );
}
