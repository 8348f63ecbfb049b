import { useState } from 'preact/hooks';
import { Button, Card } from '../../components';
import { href, need, useLive } from '../../lib';
import { InvalidateDialog } from './InvalidateDialog';
import { infoPath, SessionFacts, sessionName, type Session } from './session';

/** The card that a locked key shows about its session. */
export function LockHolder({ id }: { id: string }) {
  const session = useLive<Session[]>(infoPath(id)).data?.[0];
  const [ending, setEnding] = useState<Session>();
  return (
    <Card title="Lock">
      <p>
        Held by <a href={href(['sessions', id])}>{session ? sessionName(session) : id}</a>. Saving
        keeps the lock.
      </p>
      {session && <SessionFacts session={session} />}
      {session && (
        <Button needs={need('session:write', session.Node)} onClick={() => setEnding(session)}>
          Invalidate session
        </Button>
      )}
      {ending && <InvalidateDialog session={ending} onClose={() => setEnding(undefined)} />}
    </Card>
  );
}
