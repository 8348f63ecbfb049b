import { NumberField, TextField } from '../../components';
import { LimitFields } from '../acls/Limits';
import { NAME, NAME_HINT, type Quota } from './model';

const MIB = 1024 * 1024;

export function NameField(props: { value: string; onChange: (name: string) => void }) {
  const error = props.value && !NAME.test(props.value) ? NAME_HINT : undefined;
  return <TextField label="Name" required hint={NAME_HINT} error={error} {...props} />;
}

/** The default namespace has no storage quotas. */
export function QuotaFields({
  value,
  onChange,
  storage = true,
}: {
  value: Quota;
  onChange: (quota: Quota) => void;
  storage?: boolean;
}) {
  const edit = (fields: Partial<Quota>) => onChange({ ...value, ...fields });
  const count = (name: keyof Quota) => (
    <NumberField
      label={name}
      placeholder="Unlimited"
      value={value[name]}
      onChange={(to) => edit({ [name]: to })}
    />
  );
  return (
    <div class="acl-group" role="group" aria-label="Quotas">
      <div>
        <h2 class="acl-label">Quotas</h2>
        <p class="muted small">
          Requests and watches are limited on each server. Changes apply at once and delete nothing.
        </p>
      </div>
      <div class="field-grid">
        {storage && (
          <>
            {count('Keys')}
            <NumberField
              label="Storage in MiB"
              placeholder="Unlimited"
              step="any"
              value={value.Bytes / MIB}
              onChange={(to) => edit({ Bytes: to * MIB })}
            />
            {count('Instances')}
            {count('Sessions')}
          </>
        )}
        <LimitFields value={value} onChange={edit} />
      </div>
    </div>
  );
}

/** A fraction of a MiB may not be a whole number of bytes. */
export const quotaBody = (quota: Quota): Quota => ({ ...quota, Bytes: Math.ceil(quota.Bytes) });
