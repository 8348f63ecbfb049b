import { Async, Confirm, Notice, toast } from '../../components';
import { api, apiPath, formatDuration, plural, usePaged } from '../../lib';
import { sessionName, type Session } from './session';

interface InvalidateProps {
  session: Session;
  onClose: () => void;
  onDone?: () => void;
}

export function InvalidateDialog({ session, onClose, onDone }: InvalidateProps) {
  const found = usePaged<Session>(
    apiPath('/v1/browse/sessions', { node: session.Node, q: session.ID }),
  );
  const locks = found.data?.find(({ ID }) => ID === session.ID)?.Locks;
  async function invalidate() {
    await api.put(`/v1/session/destroy/${encodeURIComponent(session.ID)}`);
    toast.success(`Invalidated session ${sessionName(session)}.`);
    onDone?.();
  }
  return (
    <Confirm
      title="Invalidate session"
      confirmLabel="Invalidate"
      disabled={locks === undefined}
      onConfirm={invalidate}
      onClose={onClose}
    >
      <Async
        resource={{ ...found, filtered: false }}
        requires="session:read"
        skeletonRows={2}
        empty={<Notice>This session has already ended.</Notice>}
      >
        {() => (
          <>
            <p>
              This ends session <code>{sessionName(session)}</code> on <code>{session.Node}</code>{' '}
              and{' '}
              <strong>
                {session.Behavior === 'delete'
                  ? `deletes ${plural(locks ?? 0, 'key')}`
                  : `releases ${plural(locks ?? 0, 'lock')}`}
              </strong>
              {found.filtered && ', plus any that your token cannot read'}.
            </p>
            {!!locks && session.LockDelay > 0 && (
              <p class="muted">
                No session can acquire its keys for the next{' '}
                {formatDuration(session.LockDelay / 1e9)}.
              </p>
            )}
          </>
        )}
      </Async>
    </Confirm>
  );
}
