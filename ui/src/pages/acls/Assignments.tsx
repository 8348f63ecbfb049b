import { Trash2, UserCheck, UserPlus } from 'lucide-preact';
import { useId, useState } from 'preact/hooks';
import { useLoginMethods } from '../../app/LoginMethods';
import {
  Async,
  Button,
  Card,
  Confirm,
  Empty,
  FilterBar,
  NoMatch,
  Notice,
  Pager,
  RelativeTime,
  SearchInput,
  Segmented,
  StatusBadge,
  Table,
  TextField,
  toast,
  useLocalPages,
  type Column,
} from '../../components';
import { api, apiDuration, apiPath, plural, useLive, useQueryParam } from '../../lib';
import { useCanWrite } from './checks';
import { Header, LinkFilter } from './Lists';
import { pageHref, type Link } from './model';
import { Picker } from './Picker';

/** Exactly one of User, Group and AccessorID is set. */
interface Subject {
  AuthMethod?: string;
  User?: string;
  Group?: string;
  AccessorID?: string;
}

interface Assignment extends Subject {
  ID: string;
  Description?: string;
  Role: Link;
  ExpirationTime?: string;
  CreatedBy?: string;
}

const SUBJECTS = [
  { value: 'Group', label: 'Group' },
  { value: 'User', label: 'User' },
  { value: 'AccessorID', label: 'Token' },
] as const;
const VIEWS = [
  { value: '', label: 'All' },
  { value: 'temporary', label: 'Temporary' },
  { value: 'soon', label: 'Expiring soon' },
];
const SOON_MS = 24 * 3600 * 1000;

const subjectOf = (subject: Subject) => SUBJECTS.find(({ value }) => subject[value]) ?? SUBJECTS[0];
const holder = (subject: Subject) =>
  `${subjectOf(subject).label.toLowerCase()} ${subject[subjectOf(subject).value]}`;
const expiresSoon = ({ ExpirationTime }: Assignment) =>
  Date.parse(ExpirationTime ?? '') - Date.now() < SOON_MS;
const pathOf = ({ ID }: Assignment) => `/v1/acl/assignment/${encodeURIComponent(ID)}`;

interface AssignProps {
  role?: Link;
  subject?: Subject;
}

function AssignDialog({ role, subject = {}, onClose }: AssignProps & { onClose: () => void }) {
  const [roles, setRoles] = useState(role ? [role] : []);
  const [kind, setKind] = useState(subjectOf(subject).value);
  const [name, setName] = useState(subject[kind] ?? '');
  const [typedMethod, setMethod] = useState(subject.AuthMethod);
  const [ttl, setTtl] = useState('');
  const [Description, setDescription] = useState('');
  const methods = [...new Set(useLoginMethods().map(({ Name }) => Name))];
  const method = typedMethod ?? methods[0] ?? '';
  const list = useId();
  const toToken = kind === 'AccessorID';
  async function assign() {
    const json = {
      Role: { ID: roles[0]!.ID },
      [kind]: name.trim(),
      AuthMethod: toToken ? undefined : method.trim(),
      ExpirationTTL: apiDuration(ttl) || undefined,
      Description,
    };
    await api.put('/v1/acl/assignment', { json });
    toast.success(`Assigned ${roles[0]!.Name} to the ${holder(json)}.`);
  }
  return (
    <Confirm
      title="Assign a role"
      confirmLabel="Assign role"
      destructive={false}
      disabled={roles.length === 0}
      onConfirm={assign}
      onClose={onClose}
    >
      <div class="stack">
        <Picker kind="roles" title="Role" links={roles} onChange={(to) => setRoles(to.slice(-1))} />
        <Segmented label="Assign to" options={SUBJECTS} value={kind} onChange={setKind} />
        <TextField
          label={toToken ? 'Accessor ID' : `${kind} name`}
          required
          mono={toToken}
          value={name}
          onChange={setName}
        />
        {!toToken && (
          <TextField label="Auth method" required list={list} value={method} onChange={setMethod} />
        )}
        <datalist id={list}>
          {methods.map((each) => (
            <option key={each} value={each} />
          ))}
        </datalist>
        <TextField
          label="Expires after"
          hint="A duration such as 30m or 30d. If empty, the assignment is permanent."
          value={ttl}
          onChange={setTtl}
        />
        <TextField label="Reason" value={Description} onChange={setDescription} />
      </div>
    </Confirm>
  );
}

export function AssignButton({ primary, ...props }: AssignProps & { primary?: boolean }) {
  const [open, setOpen] = useState(false);
  return (
    <>
      <Button
        variant={primary ? 'primary' : undefined}
        icon={UserPlus}
        onClick={() => setOpen(true)}
      >
        {props.role ? 'Assign' : 'Assign a role'}
      </Button>
      {open && <AssignDialog {...props} onClose={() => setOpen(false)} />}
    </>
  );
}

interface DialogProps {
  assignment: Assignment;
  onClose: () => void;
}

function ExtendDialog({ assignment, onClose }: DialogProps) {
  const [ttl, setTtl] = useState('1d');
  async function extend() {
    await api.put(`${pathOf(assignment)}/extend`, { json: { ExpirationTTL: apiDuration(ttl) } });
    toast.success('Changed the expiry of the assignment.');
  }
  return (
    <Confirm
      title="Extend assignment"
      confirmLabel="Extend"
      destructive={false}
      onConfirm={extend}
      onClose={onClose}
    >
      <div class="stack">
        <p>
          The {holder(assignment)} loses <strong>{assignment.Role.Name}</strong>{' '}
          <RelativeTime time={assignment.ExpirationTime} />.
        </p>
        <TextField
          label="Expires after"
          required
          hint="A duration from now, such as 30m or 30d."
          value={ttl}
          onChange={setTtl}
        />
      </div>
    </Confirm>
  );
}

function RemoveDialog({ assignment, onClose }: DialogProps) {
  async function remove() {
    await api.delete(pathOf(assignment));
    toast.success('Removed the assignment.');
  }
  return (
    <Confirm title="Remove assignment" confirmLabel="Remove" onConfirm={remove} onClose={onClose}>
      The {holder(assignment)} loses <strong>{assignment.Role.Name}</strong> immediately, unless
      another assignment or link grants it.
    </Confirm>
  );
}

const COLUMNS: Column<Assignment>[] = [
  {
    header: 'Assigned to',
    cell: (a) => (
      <>
        {a.AccessorID ? (
          <a href={pageHref('tokens', a.AccessorID)}>{a.AccessorID}</a>
        ) : (
          <strong>{a.User || a.Group}</strong>
        )}
        <div class="muted small">
          {subjectOf(a).label}
          {a.AuthMethod && ` of ${a.AuthMethod}`}
        </div>
      </>
    ),
  },
  { header: 'Role', cell: ({ Role }) => <a href={pageHref('roles', Role.ID)}>{Role.Name}</a> },
  {
    header: 'Expires',
    cell: (a) =>
      a.ExpirationTime ? (
        <span class="row">
          <RelativeTime time={a.ExpirationTime} />
          {expiresSoon(a) && <StatusBadge status="warning">Expiring soon</StatusBadge>}
        </span>
      ) : (
        <span class="muted">Never</span>
      ),
  },
  {
    header: 'Reason',
    optional: true,
    width: '24%',
    cell: (a) => (
      <>
        {a.Description}
        {a.CreatedBy && <div class="muted small">By {a.CreatedBy}</div>}
      </>
    ),
  },
];

export function Assignments() {
  const [q, setQ] = useQueryParam('q');
  const [view, setView] = useQueryParam('view');
  const [role] = useQueryParam('role');
  const [open, setOpen] = useState<[typeof ExtendDialog, Assignment]>();
  const canWrite = useCanWrite();
  const all = useLive<Assignment[]>(apiPath('/v1/acl/assignments', { role }));
  const soon = all.data?.filter(expiresSoon).length ?? 0;
  const expiry = (a: Assignment) => Date.parse(a.ExpirationTime ?? '') || Number.MAX_SAFE_INTEGER;
  const matches = (all.data ?? [])
    .filter((a) => (view === 'soon' ? expiresSoon(a) : view === '' || a.ExpirationTime))
    .filter((a) =>
      `${holder(a)} ${a.Role.Name} ${a.Description ?? ''}`.toLowerCase().includes(q.toLowerCase()),
    )
    .sort((a, b) => expiry(a) - expiry(b) || holder(a).localeCompare(holder(b)));
  const paged = useLocalPages(matches, 50);
  const actions: Column<Assignment> = {
    header: 'Actions',
    hideHeader: true,
    align: 'right',
    cell: (a) => (
      <span class="button-group">
        {a.ExpirationTime && (
          <Button
            small
            label={`Extend ${a.Role.Name} for ${holder(a)}`}
            onClick={() => setOpen([ExtendDialog, a])}
          >
            Extend
          </Button>
        )}
        <Button
          small
          variant="ghost"
          icon={Trash2}
          label={`Remove ${a.Role.Name} from ${holder(a)}`}
          onClick={() => setOpen([RemoveDialog, a])}
        />
      </span>
    ),
  };
  const empty = (
    <Empty icon={UserCheck} title="No assignments">
      An assignment gives a role to a user, a group or a token, permanently or until it expires.
    </Empty>
  );
  const [Dialog, assignment] = open ?? [];
  return (
    <>
      <Header current="assignments" actions={canWrite && <AssignButton primary />} />
      {soon > 0 && (
        <Notice tone="warning">
          {plural(soon, 'assignment expires', 'assignments expire')} within 24 hours.
        </Notice>
      )}
      <FilterBar>
        <SearchInput label="Search assignments" value={q} onChange={setQ} />
        <Segmented label="Filter by expiry" options={VIEWS} value={view} onChange={setView} />
        {role && <LinkFilter kind="roles" id={role} />}
      </FilterBar>
      <Card flush>
        <Async resource={all} empty={empty} requires="acl:read">
          {() =>
            matches.length === 0 ? (
              <NoMatch noun="assignments" />
            ) : (
              <Table
                label="Assignments"
                columns={canWrite ? [...COLUMNS, actions] : COLUMNS}
                rows={paged.rows}
                rowKey={(a) => a.ID}
              />
            )
          }
        </Async>
        <Pager paged={paged} />
      </Card>
      {Dialog && <Dialog assignment={assignment!} onClose={() => setOpen(undefined)} />}
    </>
  );
}
