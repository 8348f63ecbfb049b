// The objects that resources stand for: the part of cmd/konsulctl/apply/objects.cc that the UI has.
import { lowerAscii } from '../../lib';
import { KINDS } from '../config/model';
import { fail, mapOf, resourceOf, textOf, unsupported } from './template';

export const OWNERS = 'konsul/owners/';

export interface Wanted {
  type: 'policy' | 'schema' | 'key' | 'config';
  /** As in its ownership record. */
  name: string;
  value: unknown;
  retain: boolean;
}

const CLUSTER_WIDE = ['mesh', 'proxy-defaults', 'jwt-provider', 'exported-services'];
const PLACEMENT = /^(kind|name|namespace|partition|datacenter|cluster)$/i;
const WRITE_ORDER = ['policy', 'schema', 'key', ...KINDS.keys()];

function expand(document: unknown): Wanted[] {
  const { kind, name, spec: all } = resourceOf(document);
  const { deletionPolicy = 'Delete', ...spec } = all;
  const retain = deletionPolicy === 'Retain';
  if (!retain && deletionPolicy !== 'Delete') fail('deletionPolicy must be Delete or Retain.');
  const text = (field: string, fallback?: string) =>
    textOf(field in spec ? spec[field] : fallback, `${field} of ${kind}`);
  switch (kind) {
    case 'KVConfig': {
      const { data } = mapOf(spec, kind, ['prefix', 'data']);
      return Object.entries(mapOf(data, 'data')).map(([suffix, value]) => {
        const key = text('prefix', '') + suffix;
        if (key.startsWith(OWNERS)) fail(`${OWNERS} is reserved.`);
        return { type: 'key', name: key, value: textOf(value, key), retain };
      });
    }
    case 'KVSchema': {
      const { schema } = mapOf(spec, kind, ['prefix', 'schema']);
      return [{ type: 'schema', name: text('prefix'), value: mapOf(schema, 'schema'), retain }];
    }
    case 'ACLPolicy': {
      mapOf(spec, kind, ['name', 'description', 'rules']);
      const Name = text('name', name);
      const value = { Name, Description: text('description', ''), Rules: text('rules') };
      return [{ type: 'policy', name: lowerAscii(Name), value, retain }];
    }
    case 'ConfigEntry': {
      mapOf(spec, kind, ['Kind', 'Name', ...Object.keys(spec).filter((f) => !PLACEMENT.test(f))]);
      const [Kind, Name] = [text('Kind'), text('Name', name)];
      if (!KINDS.has(Kind) || CLUSTER_WIDE.includes(Kind)) unsupported(`${Kind} entries`);
      const value = { ...spec, Name };
      return [{ type: 'config', name: lowerAscii(`${Kind}/${Name}`), value, retain }];
    }
  }
  return unsupported(`the kind ${kind}`);
}

/** In the order of their dependencies. Throws for a kind or a field that only konsulctl handles. */
export function objectsOf(documents: unknown[]): Wanted[] {
  const objects = new Map<string, Wanted>();
  for (const each of documents.flatMap(expand)) {
    const id = `${each.type} ${each.name}`;
    if (objects.has(id)) fail(`The ${id} is defined twice.`);
    objects.set(id, each);
  }
  const rank = ({ type, name }: Wanted) =>
    WRITE_ORDER.indexOf(type === 'config' ? name.split('/')[0]! : type);
  return [...objects.values()].sort((a, b) => rank(a) - rank(b));
}
