import { CirclePause, CirclePlay } from 'lucide-preact';
import { useState } from 'preact/hooks';
import {
  Async,
  Button,
  Card,
  Confirm,
  KeyValues,
  Meter,
  Notice,
  NumberField,
  StatusBadge,
  toast,
} from '../../components';
import { api, formatCount, usePolled } from '../../lib';
import { useCanWrite } from './checks';

export interface Limits {
  Watches: number;
  RequestsPerSecond: number;
  Burst: number;
}

/** What the responding server measures for a token or namespace. */
export interface Traffic {
  Limits: Limits;
  Use: Omit<Limits, 'Burst'>;
  Refused: { Rate: number; Watches: number; Suspended: number };
}

export interface Limited extends Traffic {
  AccessorID: string;
  Suspended: boolean;
  Operator: Limits & { Suspended: boolean };
  Team: Limits & { Suspended: boolean };
}

export function LimitMark({ of }: { of: Limited | undefined }) {
  if (!of) return null;
  return of.Suspended ? (
    <StatusBadge status="warning">Suspended</StatusBadge>
  ) : (
    <span class="badge tone-neutral">Limited</span>
  );
}

export function LimitFields({
  value,
  onChange,
}: {
  value: Limits;
  onChange: (fields: Partial<Limits>) => void;
}) {
  const field = (name: keyof Limits) => ({
    value: value[name],
    onChange: (to: number) => onChange({ [name]: to }),
  });
  return (
    <>
      <NumberField
        label="Requests per second"
        placeholder="Unlimited"
        {...field('RequestsPerSecond')}
      />
      <NumberField label="Burst" placeholder="Default" {...field('Burst')} />
      <NumberField label="Watches" placeholder="Unlimited" {...field('Watches')} />
    </>
  );
}

/** Rows for KeyValues. */
export const trafficItems = ({ Limits, Use, Refused }: Traffic) =>
  [
    [
      'Current requests per second',
      <Meter used={Math.round(Use.RequestsPerSecond)} limit={Limits.RequestsPerSecond} />,
    ],
    ['Open watches', <Meter used={Use.Watches} limit={Limits.Watches} />],
    ['Refused requests', formatCount(Refused.Rate + Refused.Watches + Refused.Suspended)],
  ] as const;

function LimitsDialog(props: {
  initial: Limits;
  onSave: (limits: Limits) => unknown;
  onClose: () => void;
}) {
  const { Watches, RequestsPerSecond, Burst } = props.initial;
  const [value, setValue] = useState({ Watches, RequestsPerSecond, Burst });
  return (
    <Confirm
      title="Edit limits"
      confirmLabel="Save limits"
      destructive={false}
      onConfirm={() => props.onSave(value)}
      onClose={props.onClose}
    >
      <div class="stack">
        <p>
          Each server enforces the limits. If an operator and the team both set one, the stricter
          applies.
        </p>
        <LimitFields value={value} onChange={(fields) => setValue({ ...value, ...fields })} />
      </div>
    </Confirm>
  );
}

export function TokenLimits({
  id,
  own,
  canWrite,
}: {
  id: string;
  own: boolean;
  canWrite: boolean;
}) {
  const path = `/v1/quota/token/${id}`;
  const resource = usePolled<Limited>(path, 5000);
  const quota = resource.data;
  const operator = useCanWrite('operator');
  const [dialog, setDialog] = useState<'limits' | 'suspend' | 'resume'>();
  const close = () => setDialog(undefined);
  async function change(json: object, done: string) {
    await api.put(path, { json });
    resource.refresh();
    toast.success(done);
  }
  const locked = quota?.Operator.Suspended && !operator;
  const actions = quota && (canWrite || operator) && (
    <>
      <Button small onClick={() => setDialog('limits')}>
        Edit limits
      </Button>
      <Button
        small
        icon={quota.Suspended ? CirclePlay : CirclePause}
        disabled={locked || own}
        onClick={() => setDialog(quota.Suspended ? 'resume' : 'suspend')}
      >
        {quota.Suspended ? 'Resume' : 'Suspend'}
      </Button>
    </>
  );
  return (
    <Card title="Limits" description="Use on the responding server." actions={actions}>
      {quota?.Suspended && (
        <Notice tone="warning" title="This token is suspended.">
          Its requests are refused{locked && ', and only an operator can resume it'}.
        </Notice>
      )}
      <Async resource={resource} skeletonRows={2}>
        {(data) => <KeyValues items={trafficItems(data)} />}
      </Async>
      {dialog === 'limits' && quota && (
        <LimitsDialog
          initial={operator ? quota.Operator : quota.Team}
          onSave={(limits) => change(limits, 'Saved the limits.')}
          onClose={close}
        />
      )}
      {dialog === 'suspend' && (
        <Confirm
          title="Suspend token"
          confirmLabel="Suspend"
          onConfirm={() => change({ Suspended: true }, 'Suspended the token.')}
          onClose={close}
        >
          Every request with this token is refused until you resume it. Its permissions are kept.
        </Confirm>
      )}
      {dialog === 'resume' && (
        <Confirm
          title="Resume token"
          confirmLabel="Resume"
          destructive={false}
          onConfirm={() => change({ Suspended: false }, 'Resumed the token.')}
          onClose={close}
        >
          Requests with this token are accepted again.
        </Confirm>
      )}
    </Card>
  );
}
