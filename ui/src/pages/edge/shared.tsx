import { PageHeader, Tabs } from '../../components';
import { api, apiPath, href } from '../../lib';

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

export const createWith = (command: string) => (
  <>
    Create one with <code>konsulctl {command} set</code>.
  </>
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
