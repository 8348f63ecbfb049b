import {
  Async,
  Card,
  Checkbox,
  CodeBlock,
  FilterBar,
  Notice,
  RelativeTime,
  Segmented,
  Tag,
} from '../../components';
import { apiPath, formatCount, plural, usePolled, useQueryParam } from '../../lib';

type Entry = Record<'Time' | 'Summary' | 'Detail', string>;
type Change = Entry & Record<'Kind' | 'Service' | 'Undo' | 'Hint', string> & { Why?: string };

interface Report {
  Instances: number;
  Healthy: number;
  Dependencies: string[] | null;
  Prefixes: string[] | null;
  Failure: (Entry & { Index: number; Ongoing: boolean }) | null;
  Causes: Change[] | null;
  Changes: Change[] | null;
  Truncated: boolean;
}

const PERIODS = [
  { value: '1h', label: '1 h' },
  { value: '24h', label: '24 h' },
  { value: '168h', label: '7 d' },
  { value: '720h', label: '30 d' },
];

function Changes(props: {
  title: string;
  note: string;
  changes?: Change[] | null;
  undo?: boolean;
}) {
  const { title, note, changes, undo } = props;
  if (!changes?.length) return <Card title={title}>None found in this period.</Card>;
  return (
    <Card title={title} description={note} flush>
      <ol class="catalog-list" aria-label={title}>
        {changes.map((c, i) => (
          <li key={i} class="catalog-check">
            <div class="row muted small">
              <RelativeTime time={c.Time} /> <Tag>{c.Kind}</Tag>
              {[c.Service || 'Cluster-wide', c.Why].filter(Boolean).join(' · ')}
            </div>
            <strong>{c.Summary}</strong>
            {c.Detail && <p class="muted small">{c.Detail}</p>}
            {undo && c.Undo && <CodeBlock text={c.Undo} label="undo command" />}
            {undo && c.Hint && <p>{c.Hint}</p>}
          </li>
        ))}
      </ol>
    </Card>
  );
}

export default function Timeline({ service }: { service: string }) {
  const [since, setSince] = useQueryParam('since', '24h');
  const [at, setAt] = useQueryParam('at');
  const path = apiPath(`/v1/timeline/${encodeURIComponent(service)}`, { since, at, limit: 100 });
  const report = usePolled<Report>(path, 5000, { keepPrevious: true });
  return (
    <>
      <FilterBar>
        <Segmented label="Period" options={PERIODS} value={since} onChange={setSince} />
        <Checkbox
          label="Rank causes as of now"
          checked={at === 'now'}
          onChange={(now) => setAt(now ? 'now' : '')}
        />
      </FilterBar>
      <Async resource={report} requires="service:read">
        {({ Failure, ...r }) => (
          <>
            {Failure?.Index ? (
              <Notice
                tone={Failure.Ongoing ? 'critical' : 'info'}
                title={Failure.Ongoing ? 'Ongoing failure:' : 'Past failure:'}
                action={
                  <span aria-live="off">
                    <RelativeTime time={Failure.Time} />
                  </span>
                }
              >
                {Failure.Summary}
                <p class="mono">{Failure.Detail}</p>
              </Notice>
            ) : (
              <Notice>No failure found in this period.</Notice>
            )}
            <p class="muted small">
              {formatCount(r.Healthy)} of {plural(r.Instances, 'instance')} healthy. Dependencies:{' '}
              {r.Dependencies?.join(', ') || 'none'}. KV prefixes:{' '}
              {r.Prefixes?.join(', ') || 'none'}.
            </p>
            {!!(Failure?.Index || at) && (
              <Changes title="Likely causes" note="Most likely first." changes={r.Causes} undo />
            )}
            <Changes
              title="Changes"
              note={`Newest first.${r.Truncated ? ' Older changes are omitted.' : ''}`}
              changes={r.Changes?.slice().reverse()}
            />
          </>
        )}
      </Async>
    </>
  );
}
