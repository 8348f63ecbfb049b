// The mapping of cmd/konsulctl/portal/backstage.cc. tests/sdk/test_backstage.py compares the two.
import { createHash } from 'node:crypto';
import type { ComponentEntity } from '@backstage/catalog-model';
import type { Schemas } from '@konsul/sdk';

export type Profile = Required<Schemas['PortalService']>;

const NAME_MAX = 63;
const HASH_DIGITS = 8;
const NAME = /^[A-Za-z0-9]+([-_.][A-Za-z0-9]+)*$/;
const FULL_REFERENCE = /^(group|user|system):([a-z0-9-]+\/)?[\w.-]+$/;
const TAG = /^[a-z0-9:+#]+(-[a-z0-9:+#]+)*$/;
const LINK = /^https?:\/\/([a-zA-Z0-9-]+\.)*[a-zA-Z][a-zA-Z0-9-]*(:[1-5]?\d{1,4})?([/?#][^\n]*)?$/;
const LINK_LABELS = [
  ['Repository', 'konsul.io/repository'],
  ['Runbook', 'konsul.io/runbook'],
  ['APIDocs', 'konsul.io/api-docs'],
] as const;

/** The hash keeps the names apart that Backstage would refuse. */
function entityName(text: string): string {
  if (text.length <= NAME_MAX && NAME.test(text)) return text;
  const lower = text.replace(/[A-Z]/g, (letter) => letter.toLowerCase());
  const hash = createHash('sha256').update(lower).digest('hex').slice(0, HASH_DIGITS);
  const slug = lower.replace(/[^a-z0-9]+/g, '-').slice(0, NAME_MAX - HASH_DIGITS - 1);
  return `${slug.replace(/-$/, '')}-${hash}`.replace(/^-/, '');
}

function reference(kind: string, text: string): string {
  return FULL_REFERENCE.test(text) ? text : `${kind}:default/${entityName(text)}`;
}

export function entityOf(profile: Profile, namespace: string): ComponentEntity {
  const labels = LINK_LABELS.filter(([field]) => profile[field]);
  return {
    apiVersion: 'backstage.io/v1alpha1',
    kind: 'Component',
    metadata: {
      name: entityName(profile.Name),
      namespace,
      title: profile.Name,
      description: profile.Description,
      annotations: {
        'backstage.io/managed-by-location': `konsul:${namespace}`,
        'backstage.io/managed-by-origin-location': `konsul:${namespace}`,
        'konsul.io/service': profile.Name,
        ...Object.fromEntries(labels.map(([field, annotation]) => [annotation, profile[field]])),
      },
      tags: profile.Tags.filter((tag) => tag.length <= NAME_MAX && TAG.test(tag)),
      // Backstage rejects the whole entity for a link that it cannot parse.
      links: labels
        .map(([title]) => ({ url: profile[title], title }))
        .filter(({ url }) => LINK.test(url) && !/xn--/i.test(url)),
    },
    spec: {
      type: profile.Type || 'service',
      lifecycle: profile.Lifecycle || 'unknown',
      owner: reference('group', profile.Owner || 'unknown'),
      dependsOn: profile.DependsOn.map((name) => `component:${entityName(name)}`),
      ...(profile.System && { system: reference('system', profile.System) }),
    },
  };
}
