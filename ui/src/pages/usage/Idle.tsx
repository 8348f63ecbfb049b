import { CircleCheck, Hourglass } from 'lucide-preact';
import {
  Async,
  Card,
  Empty,
  FilterBar,
  Pager,
  RelativeTime,
  Segmented,
  Table,
  useLocalPages,
  type Column,
} from '../../components';
import {
  apiPath,
  formatBytes,
  formatCount,
  href,
  kvHref,
  useAgent,
  useFetch,
  useNs,
  useQueryParam,
} from '../../lib';

interface List<T> {
  Count: number;
  /** LastUsed is '' if no use was seen. */
  Items: (T & { LastUsed: string })[] | null;
}

interface Report {
  ObservedSince: string;
  Observed: boolean;
  Services: List<{ Name: string; Instances: number }>;
  Keys: List<{ Key: string; Bytes: number }>;
  Tokens: List<{ AccessorID: string; Description: string }>;
}

const SPANS = [1, 7, 30, 90].map((days) => ({
  value: `${days * 24}h`,
  label: days === 1 ? '1 day' : `${days} days`,
}));

function IdleList<T>({
  noun,
  list,
  columns,
  rowKey,
}: {
  noun: string;
  list: List<T>;
  columns: Column<T>[];
  rowKey: (item: T) => string;
}) {
  const items = list.Items ?? [];
  const paged = useLocalPages(items, 10);
  const title = `Idle ${noun}`;
  const lastUsed: Column<(typeof items)[number]> = {
    header: 'Last used',
    align: 'right',
    width: '20%',
    cell: ({ LastUsed }) =>
      LastUsed ? <RelativeTime time={LastUsed} /> : <span class="muted">Not seen</span>,
  };
  return (
    <Card
      title={title}
      description={
        list.Count > items.length && `Showing ${items.length} of ${formatCount(list.Count)}.`
      }
      flush
    >
      {items.length === 0 ? (
        <Empty icon={CircleCheck} title={`No idle ${noun}`}>
          Choose a shorter period to find more.
        </Empty>
      ) : (
        <Table label={title} columns={[...columns, lastUsed]} rows={paged.rows} rowKey={rowKey} />
      )}
      <Pager paged={paged} label={`Pages of idle ${noun}`} />
    </Card>
  );
}

export function Idle() {
  const [span, setSpan] = useQueryParam('for', '720h');
  const { ACLsEnabled } = useAgent();
  const ns = useNs();
  const report = useFetch<Report>(apiPath('/v1/usage/idle', { for: span, limit: 100 }));
  const content = ({ Observed, ObservedSince, Services, Keys, Tokens }: Report) =>
    Observed ? (
      <>
        <IdleList
          noun="services"
          list={Services}
          rowKey={({ Name }) => Name}
          columns={[
            {
              header: 'Service',
              cell: ({ Name }) => <a href={href(['services', Name])}>{Name}</a>,
            },
            {
              header: 'Instances',
              align: 'right',
              cell: ({ Instances }) => formatCount(Instances),
            },
          ]}
        />
        <IdleList
          noun="keys"
          list={Keys}
          rowKey={({ Key }) => Key}
          columns={[
            { header: 'Key', cell: ({ Key }) => <a href={kvHref(Key)}>{Key}</a> },
            { header: 'Size', align: 'right', cell: ({ Bytes }) => formatBytes(Bytes) },
          ]}
        />
        {ACLsEnabled && (
          <IdleList
            noun="tokens"
            list={Tokens}
            rowKey={({ AccessorID }) => AccessorID}
            columns={[
              {
                header: 'Token',
                cell: ({ AccessorID, Description }) => (
                  <a href={href(['acls', 'tokens', AccessorID])}>{Description || AccessorID}</a>
                ),
              },
            ]}
          />
        )}
      </>
    ) : (
      <Card>
        <Empty icon={Hourglass} title="Not observed for long enough">
          {ObservedSince ? (
            <>
              Metering began <RelativeTime time={ObservedSince} />. Choose a shorter period, or come
              back later.
            </>
          ) : (
            'Metering has not stored anything yet.'
          )}
        </Empty>
      </Card>
    );
  return (
    <>
      <FilterBar>
        <div class="row">
          <span class="muted">Unused in {ns} for</span>
          <Segmented label="Idle period" options={SPANS} value={span} onChange={setSpan} />
        </div>
      </FilterBar>
      <Async resource={report} requires="operator:read">
        {content}
      </Async>
    </>
  );
}
