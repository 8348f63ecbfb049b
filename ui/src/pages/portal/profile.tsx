import type { ComponentChildren } from 'preact';
import { Select, StatusBadge, type Column } from '../../components';
import { apiPath, hasFeature, href, useFetch, usePolled, useQueryParam } from '../../lib';

const LINKS = [
  ['Repository', 'Repository'],
  ['Runbook', 'Runbook'],
  ['APIDocs', 'API docs'],
] as const;

type Label = 'Owner' | 'System' | 'Lifecycle' | 'Description' | (typeof LINKS)[number][0];
export type FailedRule = Record<'Rule' | 'Fix', string>;

export interface Profile extends Record<'Name' | Label, string> {
  Page?: string;
  Instances: number;
  Healthy: number;
  HasEntry: boolean;
  Rules: number;
  Failed: FailedRule[];
}

export const POLL_MS = 10_000;
const BUILT_IN = 'production';

export const useProfile = (name: string, scorecard?: string) =>
  usePolled<Profile>(
    hasFeature('portal')
      ? apiPath(`/v1/portal/service/${encodeURIComponent(name)}`, { scorecard })
      : null,
    POLL_MS,
  );

export const useScorecard = () => useQueryParam('scorecard')[0];

export function ScorecardSelect() {
  const [value, onChange] = useQueryParam('scorecard', BUILT_IN);
  const own = useFetch<{ Name: string }[]>('/v1/config/scorecard').data ?? [];
  const shared = useFetch<typeof own>('/v1/config/scorecard?ns=default').data ?? [];
  const names = new Set([BUILT_IN, ...[...own, ...shared].map(({ Name }) => Name), value]);
  const options = [...names].map((name) => ({ value: name, label: `Scorecard: ${name}` }));
  return <Select label="Scorecard" hideLabel {...{ options, value, onChange }} />;
}

/** A link from users' text. With another scheme, only its label is shown. */
export function SafeLink({ url, children }: { url: string; children?: ComponentChildren }) {
  if (!/^(https?:\/\/|mailto:)/i.test(url)) return <>{children}</>;
  return (
    <a href={url} target="_blank" rel="noopener noreferrer">
      {children}
    </a>
  );
}

/** A link that keeps the chosen scorecard. */
export function PortalLink({ to, children }: { to: string[]; children: ComponentChildren }) {
  return <a href={href(to, { scorecard: useScorecard() })}>{children}</a>;
}

export const teamLink = (owner: string) => (
  <PortalLink to={['portal', 'teams', owner]}>{owner || 'No owner'}</PortalLink>
);

export function Score({ of: { Rules, Failed } }: { of: Pick<Profile, 'Rules' | 'Failed'> }) {
  if (!Rules) return <span class="muted">No rule applies</span>;
  return (
    <StatusBadge status={Failed.length ? 'warning' : 'passing'}>
      {Rules - Failed.length} of {Rules} passed
    </StatusBadge>
  );
}

export const RULE_COLUMNS: Column<FailedRule>[] = [
  { header: 'Failed rule', width: '20%', cell: (f) => f.Rule },
  { header: 'Fix', cell: (f) => f.Fix },
];

/** The labels and links in the header of a service's page. */
export function Labels({ of }: { of: Profile }) {
  return (
    <div class="catalog-labels" role="group" aria-label="Ownership">
      {of.Description && <p>{of.Description}</p>}
      <div class="row catalog-description">
        <span>
          {of.Owner && 'Owner: '}
          {teamLink(of.Owner)}
        </span>
        {of.System && <span>System: {of.System}</span>}
        {of.Lifecycle && <span>Lifecycle: {of.Lifecycle}</span>}
        {LINKS.map(
          ([field, label]) =>
            of[field] && (
              <SafeLink key={field} url={of[field]}>
                {label}
              </SafeLink>
            ),
        )}
      </div>
    </div>
  );
}
