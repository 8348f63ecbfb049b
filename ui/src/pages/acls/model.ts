import { apiDuration, href, type Query } from '../../lib';

export interface Link {
  ID: string;
  Name: string;
}

export interface TemplatedPolicy {
  TemplateName: string;
  TemplateVariables?: { Name: string };
  Datacenters?: string[] | null;
}

/** A token, role or policy. The agent omits empty fields. */
export interface AclObject {
  ID?: string;
  AccessorID?: string;
  SecretID?: string;
  Name?: string;
  Namespace?: string;
  Description?: string;
  Rules?: string;
  Datacenters?: string[] | null;
  Policies?: Link[];
  Roles?: Link[];
  Inherits?: Link[];
  ServiceIdentities?: { ServiceName: string; Datacenters?: string[] | null }[];
  NodeIdentities?: { NodeName: string; Datacenter: string }[];
  TemplatedPolicies?: TemplatedPolicy[];
  Local?: boolean;
  AuthMethod?: string;
  User?: string;
  ExpirationTTL?: string;
  ExpirationTime?: string;
  CreateTime?: string;
  Hash?: string;
  CreateIndex?: number;
  ModifyIndex?: number;
}

export const KINDS = {
  tokens: { noun: 'token', title: 'Tokens' },
  roles: { noun: 'role', title: 'Roles' },
  policies: { noun: 'policy', title: 'Policies' },
};
export type Kind = keyof typeof KINDS;

export const idOf = (object: AclObject) => object.AccessorID ?? object.ID ?? '';
export const nameOf = (object: AclObject) =>
  object.Name || object.Description || `Token ${idOf(object).slice(0, 8)}`;
export const isBuiltIn = (object: AclObject) =>
  idOf(object).startsWith('00000000-0000-0000-0000-0000000000');

export const objectPath = (kind: Kind, id?: string) =>
  `/v1/acl/${KINDS[kind].noun}${id ? `/${encodeURIComponent(id)}` : ''}`;
export const pageHref = (kind: string, id?: string, query?: Query, ns?: string) =>
  href(id ? ['acls', kind, id] : ['acls', kind], query, { ns });

function without(object: AclObject, fields: (keyof AclObject)[]): AclObject {
  const rest = { ...object };
  for (const field of fields) delete rest[field];
  return rest;
}

/** The fields that an update sends back, including those that this UI does not know. */
export const contentOf = (object: AclObject) =>
  without(object, ['SecretID', 'Hash', 'CreateIndex', 'ModifyIndex', 'CreateTime']);

/** A new object with the same permissions and expiry. */
export function copyOf(object: AclObject): AclObject {
  const copy = without(contentOf(object), ['ID', 'AccessorID']);
  if (copy.Name) copy.Name = `${copy.Name.replace(/^builtin\//, '')}-copy`;
  else copy.Description = `Clone of ${nameOf(object)}`;
  return copy;
}

const comparable = (value: unknown) =>
  JSON.stringify(Array.isArray(value) && value.length === 0 ? null : value || null);

/** The fields of `value` that differ from `base`. */
export const changesOf = (base: AclObject, value: AclObject): AclObject =>
  Object.fromEntries(
    Object.entries(value).filter(
      ([field, next]) => comparable(next) !== comparable(base[field as keyof AclObject]),
    ),
  );

/** The request body. Datacenter lists are edited as comma-separated text and may hold blanks. */
export function bodyOf(value: AclObject): string {
  const body = without(value, value.ExpirationTTL ? ['ExpirationTime'] : ['ExpirationTTL']);
  if (value.ExpirationTTL) body.ExpirationTTL = apiDuration(value.ExpirationTTL);
  return JSON.stringify(body, (field, item: unknown) =>
    field === 'Datacenters' && Array.isArray(item)
      ? item.map((name: string) => name.trim()).filter(Boolean)
      : item,
  );
}

/** One line for each editable item, for a diff. */
export function describe(object: AclObject): string {
  const scope = (names?: string[] | null) => (names?.length ? ` in ${names.join(',')}` : '');
  const lines = [
    object.Name && `Name: ${object.Name}`,
    `Description: ${object.Description ?? ''}`,
    object.Datacenters?.length && `Valid${scope(object.Datacenters)}`,
    object.Policies?.map((link) => `Policy: ${link.Name}`),
    object.Roles?.map((link) => `Role: ${link.Name}`),
    object.Inherits?.map((link) => `Inherits: ${link.Name}`),
    object.ServiceIdentities?.map((s) => `Service: ${s.ServiceName}${scope(s.Datacenters)}`),
    object.NodeIdentities?.map((n) => `Node: ${n.NodeName} in ${n.Datacenter}`),
    object.TemplatedPolicies?.map(
      (t) =>
        `Template: ${t.TemplateName} ${t.TemplateVariables?.Name ?? ''}${scope(t.Datacenters)}`,
    ),
    object.Rules && `Rules:\n${object.Rules}`,
  ];
  return lines.flat().filter(Boolean).join('\n');
}
