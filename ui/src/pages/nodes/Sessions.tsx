import { Timer } from 'lucide-preact';
import { Async, Card, Empty, Pager, Table, type Column } from '../../components';
import { apiPath, formatCount, href, shortDuration, usePaged } from '../../lib';

interface Session {
  ID: string;
  Name: string;
  TTL: string;
  Behavior: string;
  Locks: number;
}

export function Sessions({ node }: { node: string }) {
  const sessions = usePaged<Session>(apiPath('/v1/browse/sessions', { node }), { limit: 10 });
  const columns: Column<Session>[] = [
    {
      header: 'Session',
      cell: ({ ID, Name }) => <a href={href(['sessions', ID])}>{Name || ID}</a>,
    },
    { header: 'TTL', cell: (session) => shortDuration(session.TTL) || 'None' },
    { header: 'Behavior', cell: (session) => session.Behavior },
    { header: 'Locks', align: 'right', cell: (session) => formatCount(session.Locks) },
  ];
  const manage = <a href={href(['sessions'], { node })}>Manage sessions</a>;
  const empty = (
    <Empty icon={Timer} title="No sessions">
      Applications create sessions to hold locks. Try <code>konsulctl lock</code>.
    </Empty>
  );
  return (
    <Card title="Lock sessions" actions={!!sessions.data?.length && manage} flush>
      <Async
        resource={sessions}
        empty={empty}
        noun="sessions"
        requires="session:read"
        skeletonRows={1}
      >
        {(rows) => (
          <Table label="Lock sessions" columns={columns} rows={rows} rowKey={(s) => s.ID} />
        )}
      </Async>
      <Pager paged={sessions} label="Pages of sessions" />
    </Card>
  );
}
