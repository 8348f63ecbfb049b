// Small pieces that the service and node pages share.
import { SearchX, X, type LucideIcon } from 'lucide-preact';
import {
  Button,
  Card,
  CopyButton,
  Empty,
  HealthBar,
  KeyValues,
  SearchInput,
  Select,
  StatusFilter,
} from '../../components';
import {
  openLogin,
  setQuery,
  useAgent,
  useQueryList,
  useQueryParam,
  useRoute,
  useToken,
  withQuery,
} from '../../lib';
import type { Meta } from './model';
import './catalog.css';

const SORTS = [
  { value: 'health', label: 'Failing first' },
  { value: 'name', label: 'By name' },
];

const NO_FILTERS = { q: '', status: '', tag: '', filter: '', owner: '', 'node-meta': '' };

/** The list parameters of the page's URL, which have the same names in /v1/browse. */
export function useListQuery(...extra: (keyof typeof NO_FILTERS)[]) {
  const { query } = useRoute();
  const filters = ['q', 'status', ...extra].map((name) => [name, query.getAll(name)] as const);
  return {
    query: { ...Object.fromEntries(filters), sort: query.get('sort') },
    filtered: filters.some(([, values]) => values.some(Boolean)),
  };
}

export function ListControls({ noun, placeholder }: { noun: string; placeholder: string }) {
  const [q, setQ] = useQueryParam('q');
  const [status, setStatus] = useQueryParam('status');
  const [sort, setSort] = useQueryParam('sort', 'health');
  return (
    <>
      <SearchInput label={`Search ${noun}`} placeholder={placeholder} value={q} onChange={setQ} />
      <StatusFilter value={status} onChange={setStatus} />
      <Select label="Sort" hideLabel options={SORTS} value={sort} onChange={setSort} />
    </>
  );
}

/** The current URL with one more value of a repeated parameter. */
export const withValue = (name: string, value: string) =>
  withQuery({ [name]: [...new Set(new URLSearchParams(location.search).getAll(name)).add(value)] });

/** The values of a repeated parameter, as buttons that remove them. */
export function ActiveFilters({ name, label }: { name: string; label: string }) {
  const [values, setValues] = useQueryList(name);
  if (values.length === 0) return null;
  return (
    <div class="row catalog-chips">
      <span class="muted small">Filtered by {label}</span>
      {values.map((value) => (
        <Button
          key={value}
          small
          icon={X}
          label={`Remove filter ${value}`}
          onClick={() => setValues(values.filter((other) => other !== value))}
        >
          <span class="truncate">{value}</span>
        </Button>
      ))}
    </div>
  );
}

export function NoMatches({ noun }: { noun: string }) {
  const action = <Button onClick={() => setQuery(NO_FILTERS)}>Clear filters</Button>;
  return <Empty icon={SearchX} title={`No ${noun} match the filters`} action={action} />;
}

/** An unfiltered list without rows. Anonymous callers are not told that ACLs removed rows. */
export function NoneVisible(props: { noun: string; icon: LucideIcon; command?: string }) {
  const { noun, icon, command = 'services register' } = props;
  const acls = useAgent().ACLsEnabled;
  const anonymous = useToken() === '';
  const login = acls && anonymous && (
    <Button variant="primary" onClick={openLogin}>
      Log in
    </Button>
  );
  return (
    <Empty icon={icon} title={`No ${noun} to show`} action={login}>
      {acls
        ? `None are registered, or ${anonymous ? 'they are hidden until you log in' : 'your token cannot read them'}.`
        : 'None are registered.'}{' '}
      Add one with <code>konsulctl {command}</code>.
    </Empty>
  );
}

export function Counts({ of }: { of: { Passing: number; Warning: number; Critical: number } }) {
  return <HealthBar passing={of.Passing} warning={of.Warning} critical={of.Critical} />;
}

export function Copyable({ text, label }: { text: string; label: string }) {
  if (!text) return <span class="muted">–</span>;
  return (
    <span class="catalog-copyable">
      <span class="mono">{text}</span>
      <CopyButton text={text} label={`Copy ${label}`} />
    </span>
  );
}

interface MetaProps {
  meta: Meta;
  /** Makes each value a link. */
  href?: (key: string, value: string) => string;
}

export function MetaCard({ meta, href }: MetaProps) {
  const items = Object.entries(meta ?? {}).map(
    ([key, value]) =>
      [key, href && value ? <a href={href(key, value)}>{value}</a> : value] as const,
  );
  return (
    <Card title="Metadata">
      {items.length ? <KeyValues items={items} /> : <p class="muted">No metadata.</p>}
    </Card>
  );
}
