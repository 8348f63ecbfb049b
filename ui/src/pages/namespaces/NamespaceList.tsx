import { Plus, UserPlus } from 'lucide-preact';
import { useEffect, useState } from 'preact/hooks';
import {
  Async,
  Card,
  FilterBar,
  LinkButton,
  Meter,
  NoMatch,
  PageHeader,
  Pager,
  RelativeTime,
  SearchInput,
  StatusBadge,
  Table,
  useLocalPages,
  type Column,
} from '../../components';
import { api, formatBytes, href, useLive, useQueryParam, useToken, type ApiError } from '../../lib';
import { useCanWrite } from '../acls/checks';
import { namespaceHref, pathOf, STORED, type Namespace, type Quota } from './model';

const REFRESH_MS = 15_000;
const EXPIRES = 'konsul.io/expires';

/** The use of the listed namespaces. They are read one at a time, to spare the request quota. */
function useStoredByName(names: string[]) {
  const token = useToken();
  const [stored, setStored] = useState(new Map<string, Partial<Quota> | undefined>());
  const list = names.join();
  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    let timer: ReturnType<typeof setTimeout>;
    async function load() {
      let pause = REFRESH_MS;
      for (const name of list && !document.hidden ? list.split(',') : []) {
        const used = await api
          .get<Partial<Quota>>(`${pathOf(name)}/usage`, { signal })
          .catch((error: ApiError) => void (pause = Math.max(pause, error.retryMs)));
        if (signal.aborted) return;
        setStored((old) => new Map(old).set(name, used));
      }
      timer = setTimeout(load, pause);
    }
    setStored(new Map());
    void load();
    return () => {
      controller.abort();
      clearTimeout(timer);
    };
  }, [list, token]);
  return stored;
}

export function NamespaceList() {
  const [q, setQ] = useQueryParam('q');
  const spaces = useLive<Namespace[]>('/v1/namespaces');
  const paged = useLocalPages(
    (spaces.data ?? []).filter(({ Name, Description }) =>
      `${Name} ${Description}`.toLowerCase().includes(q.toLowerCase()),
    ),
  );
  const stored = useStoredByName(paged.rows.map(({ Name }) => Name));
  const columns: Column<Namespace>[] = [
    {
      header: 'Namespace',
      width: '30%',
      cell: ({ Name, Description, Suspended, Meta }) => (
        <>
          <div class="row">
            <a href={namespaceHref(Name)}>{Name}</a>
            {Suspended && <StatusBadge status="warning">Suspended</StatusBadge>}
            {Meta?.[EXPIRES] && (
              <StatusBadge status="info">
                Expires <RelativeTime time={Meta[EXPIRES]} />
              </StatusBadge>
            )}
          </div>
          <div class="muted small">{Description}</div>
        </>
      ),
    },
    ...STORED.map((name): Column<Namespace> => ({
      header: name === 'Bytes' ? 'Size' : name,
      optional: name === 'Sessions',
      cell: ({ Name, Quota }) => (
        <Meter
          used={stored.get(Name)?.[name]}
          limit={Quota[name]}
          format={name === 'Bytes' ? formatBytes : undefined}
        />
      ),
    })),
    {
      header: 'Rate limit',
      optional: true,
      cell: ({ Quota }) =>
        Quota.RequestsPerSecond ? `${Quota.RequestsPerSecond}/s` : <span class="muted">None</span>,
    },
  ];
  const actions = useCanWrite('operator') && (
    <>
      <LinkButton icon={Plus} href={href(['namespaces', '_create'])}>
        Create namespace
      </LinkButton>
      <LinkButton variant="primary" icon={UserPlus} href={href(['namespaces', '_onboard'])}>
        Onboard a team
      </LinkButton>
    </>
  );
  return (
    <>
      <PageHeader
        title="Namespaces"
        description="Each namespace has its own keys, services, sessions, ACLs and quotas."
        actions={actions}
      />
      <FilterBar>
        <SearchInput label="Search namespaces" value={q} onChange={setQ} />
      </FilterBar>
      <Card flush>
        <Async resource={spaces}>
          {() =>
            paged.rows.length === 0 ? (
              <NoMatch noun="namespaces" />
            ) : (
              <Table
                label="Namespaces"
                columns={columns}
                rows={paged.rows}
                rowKey={({ Name }) => Name}
              />
            )
          }
        </Async>
        <Pager paged={paged} />
      </Card>
    </>
  );
}
