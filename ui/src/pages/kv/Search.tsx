import { LoaderCircle, RefreshCw, SearchX, TextSearch } from 'lucide-preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import {
  Button,
  Card,
  Checkbox,
  Empty,
  ErrorState,
  FilterBar,
  PageHeader,
  SearchInput,
  Segmented,
  TextField,
} from '../../components';
import {
  api,
  apiPath,
  formatBytes,
  plural,
  useDebounced,
  useQueryParam,
  useToken,
  type ApiError,
  type Page,
} from '../../lib';
import { showName } from './keys';
import { KeyLink } from './parts';

interface Match {
  Key: string;
  Size: number;
  InKey: boolean;
  InValue: boolean;
  Before: string;
  Match: string;
  After: string;
}

type SearchQuery = { q: string; prefix: string; in?: string; case?: boolean };

const BATCH = 100;

interface Scan {
  matches: Match[];
  cursor: string;
  requests: number;
  /** The scan pauses at this many matches. */
  wanted: number;
  state: 'running' | 'paused' | 'done';
  error?: ApiError;
}

const START: Scan = { matches: [], cursor: '', requests: 0, wanted: BATCH, state: 'running' };

/** Follows the cursor, one request at a time, while the scan is running. */
function useScan(path: string) {
  const [scan, setScan] = useState(START);
  useLayoutEffect(() => {
    if (scan.state !== 'running') return;
    const controller = new AbortController();
    const { signal } = controller;
    const url = apiPath(path, { cursor: scan.cursor, limit: scan.wanted - scan.matches.length });
    api.get<Page<Match>>(url, { signal }).then(
      ({ Items, Next }) => {
        if (signal.aborted) return;
        const matches = [...scan.matches, ...Items];
        const more = matches.length < scan.wanted ? 'running' : 'paused';
        setScan({
          ...scan,
          matches,
          cursor: Next,
          requests: scan.requests + 1,
          state: Next ? more : 'done',
        });
      },
      (error: ApiError) => signal.aborted || setScan({ ...scan, state: 'paused', error }),
    );
    return () => controller.abort();
  }, [path, scan]);
  return {
    ...scan,
    cancel: () => setScan({ ...scan, state: 'paused' }),
    resume: () =>
      setScan({ ...scan, state: 'running', error: undefined, wanted: scan.matches.length + BATCH }),
    restart: () => setScan({ ...START }),
  };
}

function Highlighted({ text, query }: { text: string; query: SearchQuery }) {
  const literal = query.q.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
  const parts = text.split(new RegExp(`(${literal})`, query.case ? 'u' : 'iu'));
  return (
    <>{parts.map((part, i) => (i % 2 ? <mark key={i}>{showName(part)}</mark> : showName(part)))}</>
  );
}

function Results({ path, query }: { path: string; query: SearchQuery }) {
  const scan = useScan(path);
  const { matches, state, error } = scan;
  const found = plural(matches.length, 'match', 'matches');
  const status = {
    running: `Searching… ${found} in ${plural(scan.requests, 'batch', 'batches')} of keys so far`,
    paused:
      error && matches.length === 0
        ? 'The search failed.'
        : `${found} so far. Some keys have not been searched.`,
    done: found,
  }[state];
  return (
    <Card flush>
      <div class="card-header">
        {state === 'running' && <LoaderCircle size={15} class="spin" aria-hidden />}
        <span class="grow muted" role="status">
          {status}
        </span>
        {state === 'running' && (
          <Button small onClick={scan.cancel}>
            Cancel
          </Button>
        )}
        {state === 'paused' && !error && (
          <Button small onClick={scan.resume}>
            Continue search
          </Button>
        )}
        {state !== 'running' && (
          <Button
            small
            variant="ghost"
            icon={RefreshCw}
            label="Search again"
            onClick={scan.restart}
          />
        )}
      </div>
      {error && <ErrorState error={error} retry={scan.resume} requires="key:read" />}
      {state === 'done' && matches.length === 0 && (
        <Empty icon={SearchX} title="No matches">
          Nothing that you may read{query.prefix && ` in ${showName(query.prefix)}`} contains “
          {query.q}”.
        </Empty>
      )}
      {matches.length > 0 && (
        <ul class="kv-matches" aria-label="Search results">
          {matches.map((match, i) => (
            <li key={i}>
              <div class="kv-match-key">
                <KeyLink name={match.Key}>
                  {match.InKey ? <Highlighted text={match.Key} query={query} /> : undefined}
                </KeyLink>
                <span class="muted small nowrap">{formatBytes(match.Size)}</span>
              </div>
              {match.InValue && (
                <div class="mono muted">
                  {match.Before}
                  <mark>{match.Match}</mark>
                  {match.After}
                </div>
              )}
            </li>
          ))}
        </ul>
      )}
    </Card>
  );
}

/** Starts again when the query or the token changes. */
export function SearchResults({ query }: { query: SearchQuery }) {
  const path = apiPath('/v1/search/kv', query);
  return <Results key={`${useToken()} ${path}`} path={path} query={query} />;
}

const PLACES = [
  { value: 'both', label: 'Both' },
  { value: 'keys', label: 'Keys' },
  { value: 'values', label: 'Values' },
];

export function SearchPage() {
  const [q, setQ] = useQueryParam('q');
  const [typedPrefix, setPrefix] = useQueryParam('prefix');
  const [place, setPlace] = useQueryParam('in', 'both');
  const [matchCase, setMatchCase] = useQueryParam('case');
  const prefix = useDebounced(typedPrefix);
  return (
    <>
      <PageHeader
        title="Key search"
        description="Find text in key names and values, at any depth."
      />
      <FilterBar>
        <SearchInput label="Search keys and values" value={q} onChange={setQ} />
        <TextField
          label="Prefix"
          hideLabel
          placeholder="Prefix, such as app/"
          value={typedPrefix}
          onChange={setPrefix}
        />
        <div class="row">
          <Segmented label="Search in" value={place} options={PLACES} onChange={setPlace} />
          <Checkbox
            label="Match case"
            checked={!!matchCase}
            onChange={(on) => setMatchCase(on ? '1' : '')}
          />
        </div>
      </FilterBar>
      {q ? (
        <SearchResults query={{ q, prefix, in: place, case: !!matchCase }} />
      ) : (
        <Card flush>
          <Empty icon={TextSearch} title="Search the key/value store">
            Enter a host name, a port or any other text. A prefix makes the search faster.
          </Empty>
        </Card>
      )}
    </>
  );
}
