import { TimerOff } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Async, Button, Card, CopyButton, Empty, LinkButton, PageHeader } from '../../components';
import { href, navigate, need, useLive } from '../../lib';
import { InvalidateDialog } from './InvalidateDialog';
import { Locks } from './Locks';
import { infoPath, SessionFacts, sessionName, type Session } from './session';

export function SessionPage({ id }: { id: string }) {
  const info = useLive<Session[]>(infoPath(id));
  const session = info.data?.[0];
  const [ending, setEnding] = useState<Session>();
  const list = href(['sessions']);
  const ended = (
    <Empty
      icon={TimerOff}
      title="Session not found"
      action={<LinkButton href={list}>All sessions</LinkButton>}
    >
      It has expired or was invalidated, or your token lacks <code>session:read</code> on its node.
    </Empty>
  );
  return (
    <>
      <PageHeader
        title={session ? sessionName(session) : 'Session'}
        crumbs={[{ label: 'Sessions', href: list }]}
        description={
          <>
            <span class="mono">{id}</span> <CopyButton text={id} label="Copy session ID" />
          </>
        }
        actions={
          session && (
            <Button
              icon={TimerOff}
              needs={need('session:write', session.Node)}
              onClick={() => setEnding(session)}
            >
              Invalidate session
            </Button>
          )
        }
      />
      <div class="columns">
        <Card title={session && 'Details'}>
          <Async resource={info} empty={ended} requires="session:read">
            {([found]) => <SessionFacts session={found!} />}
          </Async>
        </Card>
        {session && <Locks session={id} />}
      </div>
      {ending && (
        <InvalidateDialog
          session={ending}
          onClose={() => setEnding(undefined)}
          onDone={() => navigate(list)}
        />
      )}
    </>
  );
}
