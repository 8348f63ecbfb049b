import { KeyValues, Tags } from '../../components';
import { formatDuration, href, shortDuration } from '../../lib';

export interface Session {
  ID: string;
  Name: string;
  Node: string;
  TTL: string;
  Behavior: string;
  /** In nanoseconds. */
  LockDelay: number;
  Checks?: string[] | null;
  NodeChecks?: string[] | null;
  ServiceChecks?: { ID: string }[] | null;
  /** Only in /v1/browse/sessions. */
  Locks?: number;
}

export const infoPath = (id: string) => `/v1/session/info/${encodeURIComponent(id)}`;

export const sessionName = (session: Session) => session.Name || session.ID.slice(0, 8);

export const checksOf = ({ Checks, NodeChecks, ServiceChecks }: Session) => [
  ...new Set([...(Checks ?? []), ...(NodeChecks ?? []), ...(ServiceChecks ?? []).map((c) => c.ID)]),
];

export const ttlOf = ({ TTL }: Session) => (TTL && TTL !== '0s' ? shortDuration(TTL) : 'None');

export const behaviorOf = ({ Behavior }: Session) =>
  Behavior === 'delete' ? 'Delete keys' : 'Release locks';

export const NodeLink = ({ session }: { session: Session }) => (
  <a href={href(['nodes', session.Node])}>{session.Node}</a>
);

export function SessionFacts({ session }: { session: Session }) {
  const checks = checksOf(session);
  return (
    <KeyValues
      items={[
        ['Node', <NodeLink session={session} />],
        ['TTL', ttlOf(session)],
        ['Behavior', behaviorOf(session)],
        ['Lock delay', formatDuration(session.LockDelay / 1e9)],
        ['Checks', checks.length ? <Tags tags={checks} /> : 'None'],
      ]}
    />
  );
}
