import { Download, Radio, SearchX, Zap } from 'lucide-preact';
import { useMemo, useState } from 'preact/hooks';
import {
  Async,
  Button,
  Card,
  Empty,
  FilterBar,
  PageHeader,
  Pager,
  RelativeTime,
  SearchInput,
  Table,
  Tags,
  type Column,
} from '../../components';
import {
  apiPath,
  downloadCsv,
  formatBytes,
  need,
  useAgent,
  useDc,
  usePaged,
  useQueryParam,
  withQuery,
} from '../../lib';
import { csvRows, filtersOf, payloadOf, type UserEvent } from './event';
import { EventDialog } from './EventDialog';
import './events.css';
import { BLANK, FireDialog } from './FireDialog';

const PREVIEW_LENGTH = 200;

function Preview({ event }: { event: UserEvent }) {
  const { text, size } = useMemo(() => payloadOf(event), [event]);
  if (text) return <span class="mono events-preview">{text.slice(0, PREVIEW_LENGTH)}</span>;
  return <span class="muted">{size ? `Binary, ${formatBytes(size)}` : 'None'}</span>;
}

function Recipients({ event }: { event: UserEvent }) {
  const filters = filtersOf(event);
  return filters.length ? <Tags tags={filters} /> : <span class="muted nowrap">All nodes</span>;
}

export default function Events() {
  const dc = useDc();
  const { ACLsEnabled } = useAgent();
  const [name, setName] = useQueryParam('name');
  const events = usePaged<UserEvent>(apiPath('/v1/browse/events', { name }), { limit: 25 });
  const [selected, setSelected] = useState<UserEvent>();
  const [firing, setFiring] = useState(false);
  const [draft, setDraft] = useState(BLANK);

  function onFired(fired: string) {
    setFiring(false);
    setDraft(BLANK);
    if (name && name !== fired) setName('');
    else events.refresh();
  }
  const columns: Column<UserEvent>[] = [
    {
      header: 'Name',
      width: '22%',
      cell: (e) => <a href={withQuery({ name: e.Name })}>{e.Name}</a>,
    },
    { header: 'Payload', cell: (e) => <Preview event={e} /> },
    { header: 'Sent to', width: '20%', optional: true, cell: (e) => <Recipients event={e} /> },
    { header: 'Fired', width: '110px', cell: (e) => <RelativeTime time={e.Time} /> },
    {
      header: 'Details',
      hideHeader: true,
      align: 'right',
      width: '1%',
      cell: (e) => (
        <Button
          small
          label={`Details of ${e.Name}, event ${e.LTime}`}
          onClick={() => setSelected(e)}
        >
          Details
        </Button>
      ),
    },
  ];
  const empty = name ? (
    <Empty
      icon={SearchX}
      title="No events with this name"
      action={<Button onClick={() => setName('')}>Clear filter</Button>}
    >
      The filter matches the whole name, including case.
    </Empty>
  ) : (
    <Empty
      icon={Radio}
      title="No events"
      action={
        <Button needs={need('event:write-any')} onClick={() => setFiring(true)}>
          Fire the first event
        </Button>
      }
    >
      Events appear here as they are fired, for example with <code>konsulctl event</code>.
      {ACLsEnabled && (
        <>
          {' '}
          Listing an event requires <code>event:read</code> on its name.
        </>
      )}
    </Empty>
  );
  const actions = (
    <>
      <Button
        icon={Download}
        title="Export the events on this page"
        disabled={!events.data?.length || events.loading}
        onClick={() => downloadCsv(`events-${dc}.csv`, csvRows(events.data!))}
      >
        Export CSV
      </Button>
      <Button
        variant="primary"
        icon={Zap}
        needs={need('event:write-any')}
        onClick={() => setFiring(true)}
      >
        Fire an event
      </Button>
    </>
  );
  return (
    <>
      <PageHeader
        title="Events"
        description="Recent user events, newest first."
        actions={actions}
      />
      <FilterBar>
        <SearchInput
          label="Filter by name"
          placeholder="Filter by exact name"
          value={name}
          onChange={setName}
        />
      </FilterBar>
      <Card flush>
        <Async resource={events} empty={empty} noun={!name && 'events'} requires="event:read">
          {(rows) => <Table label="Events" columns={columns} rows={rows} rowKey={(e) => e.ID} />}
        </Async>
        <Pager paged={events} />
      </Card>
      {selected && <EventDialog event={selected} onClose={() => setSelected(undefined)} />}
      {firing && (
        <FireDialog {...{ draft, onFired }} onChange={setDraft} onClose={() => setFiring(false)} />
      )}
    </>
  );
}
