import { FileCog, Plus } from 'lucide-preact';
import { useState } from 'preact/hooks';
import {
  Button,
  CanAny,
  Card,
  Confirm,
  FilterBar,
  NoMatch,
  NotFound,
  PagedTable,
  PageHeader,
  SearchInput,
  Select,
  StatusBadge,
  TextField,
  type Column,
} from '../../components';
import { DEFAULT_NS, navigate, need, useLive, useNs, useQueryParam, useRoute } from '../../lib';
import { nameText } from '../mesh/name';
import { NoneVisible } from '../services/parts';
import { EntryPage } from './EntryPage';
import { entryHref, entryNeeds, isMet, KINDS, type Entry } from './model';

function status({ Status }: Entry) {
  if (!Status?.Conditions?.length) return null;
  const unmet = Status.Conditions.find((condition) => !isMet(condition));
  return (
    <StatusBadge status={unmet ? 'critical' : 'passing'}>
      {unmet ? unmet.Reason || unmet.Type : 'Accepted'}
    </StatusBadge>
  );
}

// As in Consul, the mesh entry has no name in responses.
const nameOf = ({ Name, Kind }: Entry) => Name || Kind;

const COLUMNS: Column<Entry>[] = [
  {
    header: 'Name',
    cell: (e) => (
      <a href={entryHref(e.Kind, nameOf(e), e.Namespace)}>
        {nameText({ name: nameOf(e), ns: e.Namespace })}
      </a>
    ),
  },
  { header: 'Kind', width: '30%', cell: (e) => e.Kind },
  { header: 'Status', width: '30%', cell: status },
];

function CreateDialog({ initial, onClose }: { initial: string; onClose: () => void }) {
  const [kind, setKind] = useState(KINDS.has(initial) ? initial : 'service-defaults');
  const [name, setName] = useState('');
  const [about, { Name: fixed }] = KINDS.get(kind)!;
  const ns = fixed || kind === 'jwt-provider' ? DEFAULT_NS : undefined;
  return (
    <Confirm
      title="Create config entry"
      confirmLabel="Continue"
      destructive={false}
      needs={fixed || name.trim() ? entryNeeds(kind, fixed ?? name.trim()) : []}
      disabled={!fixed && !name.trim()}
      onConfirm={() => navigate(entryHref(kind, fixed ?? name.trim(), ns))}
      onClose={onClose}
    >
      <div class="stack">
        <Select
          label="Kind"
          hint={about}
          options={[...KINDS.keys()]}
          value={kind}
          onChange={setKind}
        />
        <TextField label="Name" disabled={!!fixed} value={fixed ?? name} onChange={setName} />
      </div>
    </Confirm>
  );
}

function EntryList() {
  const [q, setQ] = useQueryParam('q');
  const [kind, setKind] = useQueryParam('kind');
  const [creating, setCreating] = useState(false);
  const entries = useLive<Entry[]>(`/v1/config/${encodeURIComponent(kind)}`);
  const rows = entries.data?.filter((e) => nameOf(e).toLowerCase().includes(q.toLowerCase()));
  const kinds = [{ value: '', label: 'All kinds' }, ...KINDS.keys()];
  const empty =
    q || kind ? (
      <NoMatch noun="config entries" />
    ) : (
      <NoneVisible icon={FileCog} noun="config entries" command="config write" />
    );
  return (
    <>
      <PageHeader
        title="Config entries"
        description="Protocols, routing, gateways and other central settings of the mesh."
        actions={
          <CanAny of={[need('service:write-any'), need('intention:write-any'), need('mesh:write')]}>
            <Button variant="primary" icon={Plus} onClick={() => setCreating(true)}>
              Create entry
            </Button>
          </CanAny>
        }
      />
      <FilterBar>
        <SearchInput label="Search config entries" value={q} onChange={setQ} />
        <Select label="Filter by kind" hideLabel options={kinds} value={kind} onChange={setKind} />
      </FilterBar>
      <Card flush>
        <PagedTable
          label="Config entries"
          resource={{ ...entries, data: rows }}
          columns={COLUMNS}
          rowKey={(e) => `${e.Kind}/${e.Namespace}/${e.Name}`}
          empty={empty}
          requires="service:read"
        />
      </Card>
      {creating && <CreateDialog initial={kind} onClose={() => setCreating(false)} />}
    </>
  );
}

export default function Config() {
  const selected = useNs();
  const [kind, name, ns = selected] = useRoute().params;
  if (kind === undefined) return <EntryList />;
  if (!kind || !name || ![selected, '*'].includes(ns)) return <NotFound />;
  return <EntryPage key={`${kind}/${ns}/${name}`} ns={ns} kind={kind} name={name} />;
}
