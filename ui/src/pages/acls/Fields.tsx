import { useMemo } from 'preact/hooks';
import { Checkbox, Editor, StatusIcon, TextArea, TextField } from '../../components';
import { useDc } from '../../lib';
import { isSyntaxError, useDecision } from './checks';
import { Datacenters, Identities } from './Identities';
import { isBuiltIn, type AclObject, type Kind } from './model';
import { Picker } from './Picker';

interface Props {
  kind: Kind;
  value: AclObject;
  onChange: (fields: AclObject) => void;
  onSave: () => void;
  creating: boolean;
  readOnly: boolean;
}

const ANY_PERMISSION = { Resource: 'acl', Segment: '', Access: 'read' };
const EXAMPLE = 'key_prefix "app/" {\n  policy = "read"\n}';

function Rules({ value, onChange, onSave, readOnly }: Props) {
  const text = value.Rules ?? '';
  const { error, pending } = useDecision({ Rules: text }, ANY_PERMISSION);
  const problem = isSyntaxError(error) ? error!.message : '';
  const diagnostics = useMemo(() => {
    const [, line, column, message] = /line (\d+), column (\d+): (.*)/s.exec(problem) ?? [];
    return message ? [{ line: Number(line), column: Number(column), message }] : [];
  }, [problem]);
  const language = text.trimStart().startsWith('{') ? 'json' : 'hcl';
  const [tone, status] = error
    ? [problem ? 'critical' : 'warning', problem || `Not checked. ${error.message}`]
    : pending
      ? ['neutral', 'Checking…']
      : ['passing', text.trim() ? `Valid ${language.toUpperCase()}` : 'No rules yet'];
  return (
    <div class="field">
      <h2 class="acl-label">Rules (HCL or JSON)</h2>
      <Editor
        label="Rules"
        language={language}
        value={text}
        onChange={(Rules) => onChange({ Rules })}
        onSave={onSave}
        diagnostics={diagnostics}
        readOnly={readOnly}
        placeholder={EXAMPLE}
        minHeight="18rem"
      />
      <p class="acl-value small" role="status" aria-label="Syntax check">
        <StatusIcon status={tone} size={14} decorative />
        <span class={problem ? 'field-error grow' : 'muted grow'}>{status}</span>
      </p>
    </div>
  );
}

function NewTokenOptions({ value, onChange }: Props) {
  const expiry = value.ExpirationTime ? `expires at ${value.ExpirationTime}` : 'never expires';
  return (
    <>
      <TextField
        label="Expires after"
        value={value.ExpirationTTL ?? ''}
        onChange={(text) => onChange({ ExpirationTTL: text.trim() })}
        hint={`A duration such as 30m or 30d. If empty, the token ${expiry}. Cannot be changed later.`}
      />
      <Checkbox
        label={`Local token: valid only in ${useDc()}`}
        checked={value.Local ?? false}
        onChange={(Local) => onChange({ Local })}
      />
    </>
  );
}

export function Fields(props: Props) {
  const { kind, value, onChange, creating } = props;
  const builtIn = kind === 'policies' && isBuiltIn(value);
  const readOnly = props.readOnly || builtIn;
  const links = (of: 'policies' | 'roles', field: 'Policies' | 'Roles') => (
    <Picker kind={of} links={value[field] ?? []} onChange={(to) => onChange({ [field]: to })} />
  );
  return (
    <>
      {builtIn && <p class="muted">Built-in policies cannot be changed. Clone one to adapt it.</p>}
      <fieldset class="acl-fields stack" disabled={readOnly}>
        {kind !== 'tokens' && (
          <TextField
            label="Name"
            required
            value={value.Name ?? ''}
            onChange={(Name) => onChange({ Name })}
            hint="Letters, digits, hyphens and underscores."
          />
        )}
        <TextArea
          label="Description"
          rows={2}
          value={value.Description ?? ''}
          onChange={(Description) => onChange({ Description })}
        />
        {kind === 'policies' ? (
          <Datacenters
            label="Datacenters"
            hint="Comma-separated. The rules apply only in these datacenters."
            item={value}
            onChange={onChange}
          />
        ) : (
          <>
            {kind === 'tokens' && creating && <NewTokenOptions {...props} />}
            {links('policies', 'Policies')}
            {kind === 'tokens' && links('roles', 'Roles')}
            {kind === 'roles' && (
              <Picker
                kind="roles"
                title="Inherited roles"
                except={value.ID}
                links={value.Inherits ?? []}
                onChange={(Inherits) => onChange({ Inherits })}
              />
            )}
            <Identities value={value} onChange={onChange} />
          </>
        )}
      </fieldset>
      {kind === 'policies' && <Rules {...props} readOnly={readOnly} />}
    </>
  );
}
