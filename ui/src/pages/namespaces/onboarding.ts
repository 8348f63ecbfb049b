// The steps of `konsulctl namespace onboard`. Each reads first, so they can be repeated.
import { api, apiDuration, apiPath, type Query } from '../../lib';
import { objectPath, type AclObject } from '../acls/model';
import { find, pathOf, UNLIMITED, type Namespace, type Quota } from './model';

const ROLE = 'admin';
const POLICY = 'namespace-management';
const TOKEN_DESCRIPTION = 'Administrator token from onboarding';

export interface Team {
  name: string;
  description: string;
  quota: Quota;
  method: string;
  groups: string[];
  token: boolean;
  ttl: string;
}

type Report = (step: string) => void;

async function ensureNamespace({ name, description, quota }: Team, report: Report) {
  const before = await find<Namespace>(pathOf(name));
  // An empty field keeps the stored value, like an omitted flag.
  const given = Object.fromEntries(Object.entries(quota).filter(([, limit]) => limit));
  const json = {
    ...before,
    Name: name,
    Description: description || before?.Description,
    Quota: { ...UNLIMITED, ...before?.Quota, ...given },
    Suspended: undefined,
  };
  const after = await api.put<Namespace>(pathOf(before ? name : ''), { json });
  const action = !before
    ? 'Created'
    : before.ModifyIndex === after.ModifyIndex
      ? 'Kept'
      : 'Updated';
  report(`${action} the namespace ${name}.`);
}

/** Reports each completed step, and returns the administrator token if one was asked for. */
export async function onboard(team: Team, acls: boolean, report: Report) {
  await ensureNamespace(team, report);
  if (!acls) return undefined;
  const inside = (path: string, query?: Query) => apiPath(path, { ...query, ns: team.name });

  let role = await find<AclObject>(inside(`/v1/acl/role/name/${ROLE}`));
  const linked = role?.Policies?.some(({ Name }) => Name === POLICY);
  const action = linked ? 'Kept' : role ? 'Updated' : 'Created';
  if (!linked) {
    const Policies = [...(role?.Policies ?? []), { Name: POLICY }];
    const json = { Name: ROLE, Description: 'Administers this namespace', ...role, Policies };
    role = await api.put<AclObject>(inside(objectPath('roles', role?.ID)), { json });
  }
  report(`${action} the role ${ROLE} with the policy ${POLICY}.`);
  const Role = { ID: role!.ID };
  const withRole = <T>(path: string) => api.get<T[]>(inside(path, { role: Role.ID }));

  type Assignment = { AuthMethod?: string; Group?: string };
  const assignments = team.groups.length ? await withRole<Assignment>('/v1/acl/assignments') : [];
  for (const Group of team.groups) {
    const exists = assignments.some(
      (a) => a.Group === Group && a.AuthMethod?.toLowerCase() === team.method.toLowerCase(),
    );
    if (!exists)
      await api.put(inside('/v1/acl/assignment'), {
        json: { Role, AuthMethod: team.method, Group },
      });
    report(
      `${exists ? 'Kept' : 'Created'} the assignment of ${ROLE} to the group ${Group} of ${team.method}.`,
    );
  }

  if (!team.token) return undefined;
  const kept = (await withRole<AclObject>('/v1/acl/tokens')).find(
    ({ Description }) => Description === TOKEN_DESCRIPTION,
  );
  const json = {
    Description: TOKEN_DESCRIPTION,
    Roles: [Role],
    ExpirationTTL: apiDuration(team.ttl) || undefined,
  };
  const token = kept ?? (await api.put<AclObject>(inside('/v1/acl/token'), { json }));
  report(`${kept ? 'Kept' : 'Created'} the administrator token.`);
  return token;
}
