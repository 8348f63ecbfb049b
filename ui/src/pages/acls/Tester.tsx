import { Plus, X } from 'lucide-preact';
import { useRef, useState } from 'preact/hooks';
import { Button, Card, Select, StatusBadge, TextField } from '../../components';
import { isSyntaxError, useDecision, type Permission, type Subject } from './checks';

const ROWS_MAX = 20;

/** What each resource's rules name; '' if they name nothing. */
const RESOURCES: Record<string, string> = {
  key: 'Key',
  service: 'Service name',
  node: 'Node name',
  session: 'Node name',
  agent: 'Node name',
  event: 'Event name',
  query: 'Query name',
  acl: '',
  operator: '',
  keyring: '',
};

const levelsOf = (resource: string) =>
  resource === 'key' ? ['read', 'list', 'write', 'write-prefix'] : ['read', 'write'];

function Verdict({ subject, permission }: { subject: Subject; permission: Permission }) {
  const { data, error, pending } = useDecision(subject, permission);
  const problem = isSyntaxError(error) ? 'Fix the rules to run this test.' : error?.message;
  return (
    <div class="acl-verdict small" role="status" aria-busy={pending}>
      {data ? (
        <>
          <StatusBadge status={pending ? 'neutral' : data.Allow ? 'passing' : 'critical'}>
            {pending ? 'Testing' : data.Allow ? 'Allowed' : 'Denied'}
          </StatusBadge>
          <div class="grow">
            {data.Rule && <div class="mono">{data.Rule}</div>}
            <div class="muted">
              {data.Rule && 'AccessorID' in subject && `From ${data.Source}. `}
              {data.Reason}
            </div>
          </div>
        </>
      ) : (
        <span class="muted">{problem ?? 'Testing…'}</span>
      )}
    </div>
  );
}

/** Tests permissions against draft rules or a stored token, and names the deciding rule. */
export function Tester({ subject }: { subject: Subject }) {
  const [rows, setRows] = useState([
    { id: 0, Resource: 'key', Segment: '', Access: 'read' },
    { id: 1, Resource: 'service', Segment: '', Access: 'write' },
  ]);
  const nextId = useRef(rows.length);
  const add = () =>
    setRows([...rows, { id: nextId.current++, Resource: 'key', Segment: '', Access: 'read' }]);
  const description =
    'Rules' in subject
      ? 'Tests the rules in the editor, without other policies.'
      : 'Tests the saved token, with all its policies and roles.';
  const actions = (
    <Button small icon={Plus} disabled={rows.length >= ROWS_MAX} onClick={add}>
      Add test
    </Button>
  );
  return (
    <Card title="Test permissions" description={description} actions={actions} flush>
      {rows.map(({ id, ...permission }, i) => {
        const { Resource, Segment, Access } = permission;
        const change = (fields: Partial<Permission>) =>
          setRows(rows.map((row) => (row.id === id ? { ...row, ...fields } : row)));
        const select = (to: string) =>
          change({
            Resource: to,
            Segment: RESOURCES[to] ? Segment : '',
            Access: levelsOf(to).includes(Access) ? Access : 'read',
          });
        return (
          <div key={id} class="acl-test" role="group" aria-label={`Test ${i + 1}`}>
            <Select
              label="Resource"
              hideLabel
              value={Resource}
              options={Object.keys(RESOURCES)}
              onChange={select}
            />
            <Select
              label="Access"
              hideLabel
              value={Access}
              options={levelsOf(Resource)}
              onChange={(to) => change({ Access: to })}
            />
            <TextField
              label="Resource name"
              hideLabel
              placeholder={RESOURCES[Resource]}
              disabled={!RESOURCES[Resource]}
              value={Segment}
              onChange={(to) => change({ Segment: to })}
            />
            <Button
              variant="ghost"
              icon={X}
              label={`Remove test ${i + 1}`}
              onClick={() => setRows(rows.filter((row) => row.id !== id))}
            />
            <Verdict subject={subject} permission={permission} />
          </div>
        );
      })}
    </Card>
  );
}
