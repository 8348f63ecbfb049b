import { LockOpen } from 'lucide-preact';
import { Async, Card, Empty, Pager, Table, type Column } from '../../components';
import { apiPath, href, useFetch, usePaged } from '../../lib';
import { KeyLink } from '../kv/parts';
import { infoPath, sessionName, type Session } from './session';

interface Lock {
  Key: string;
  Session: string;
  LockIndex: number;
}

function Holder({ id }: { id: string }) {
  const session = useFetch<Session[]>(infoPath(id)).data?.[0];
  return (
    <>
      <a href={href(['sessions', id])}>{session ? sessionName(session) : id.slice(0, 8)}</a>
      {session && <span class="muted"> on {session.Node}</span>}
    </>
  );
}

const KEY: Column<Lock> = { header: 'Key', cell: (lock) => <KeyLink name={lock.Key} /> };
const HOLDER: Column<Lock> = { header: 'Holder', cell: (lock) => <Holder id={lock.Session} /> };
const INDEX: Column<Lock> = {
  header: 'Lock index',
  align: 'right',
  cell: (lock) => lock.LockIndex,
};

/** The keys that one session holds, or all locked keys. */
export function Locks({ session }: { session?: string }) {
  const locks = usePaged<Lock>(apiPath('/v1/browse/locks', { session }), { limit: 25 });
  const empty = (
    <Empty icon={LockOpen} title="No locks">
      A key is locked when a session acquires it, for example in a leader election.
    </Empty>
  );
  return (
    <Card flush title={session && 'Held keys'}>
      <Async resource={locks} empty={empty} noun="locks" requires="key:read">
        {(rows) => (
          <Table
            label="Locks"
            columns={session ? [KEY, INDEX] : [KEY, HOLDER, INDEX]}
            rows={rows}
            rowKey={(lock) => lock.Key}
          />
        )}
      </Async>
      <Pager paged={locks} />
    </Card>
  );
}
