import { ExternalLink, Wrench } from 'lucide-preact';
import { useState } from 'preact/hooks';
import {
  Button,
  CodeBlock,
  Confirm,
  LinkButton,
  Modal,
  Notice,
  TextField,
  toast,
} from '../../components';
import { href, type Needs } from '../../lib';
import { isMaintenance, type Check } from './model';
import {
  inMaintenance,
  maintenanceCommand,
  remotePageUrl,
  setAgentMaintenance,
  setCatalogMaintenance,
  useOwner,
  type Target,
} from './writes';

interface Props {
  target: Target;
  onDone: () => void;
}

const actionName = (enable: boolean) => `${enable ? 'Start' : 'End'} maintenance`;

function Dialog(props: Props & { enable: boolean; onClose: () => void }) {
  const { target, enable, onClose } = props;
  const owner = useOwner(target);
  const [text, setText] = useState('');
  const reason = text.trim();
  const subject =
    target.serviceId === undefined
      ? `all instances on ${target.node}`
      : `${target.serviceId} on ${target.node}`;
  const body = (
    <div class="stack">
      <p>
        DNS and queries for passing instances will{' '}
        {enable
          ? `exclude ${subject} until maintenance ends.`
          : `include ${subject} again, provided that the other checks pass.`}
      </p>
      {enable && (
        <TextField
          label="Reason"
          hint="Shown to other operators in the maintenance check."
          required={owner !== 'remote'}
          value={text}
          onChange={setText}
        />
      )}
    </div>
  );

  if (owner === 'remote') {
    const url = remotePageUrl(target.address);
    return (
      <Modal title={actionName(enable)} onClose={onClose}>
        <div class="stack">
          {body}
          <p>
            Only the agent on <strong>{target.node}</strong> can make this change. Run this command
            there{url && ', or open its UI if it serves one at its node address'}.
          </p>
          <CodeBlock label="command" text={maintenanceCommand(target, enable, reason)} />
          <div class="actions">
            {url && (
              <LinkButton external href={url} icon={ExternalLink}>
                Open the agent's UI
              </LinkButton>
            )}
            <Button onClick={onClose}>Close without changes</Button>
          </div>
        </div>
      </Modal>
    );
  }

  async function save() {
    await (owner === 'local' ? setAgentMaintenance : setCatalogMaintenance)(target, enable, reason);
    toast.success(`Maintenance ${enable ? 'started' : 'ended'} for ${subject}.`);
    props.onDone();
  }
  return (
    <Confirm
      title={actionName(enable)}
      confirmLabel={actionName(enable)}
      destructive={false}
      disabled={enable && !reason}
      onConfirm={save}
      onClose={onClose}
    >
      {body}
    </Confirm>
  );
}

export function MaintenanceButton({ needs, ...props }: Props & { needs: Needs }) {
  // Fixed when the dialog opens, so that a live update cannot reverse what it does.
  const [enable, setEnable] = useState<boolean>();
  const active = inMaintenance(props.target);
  return (
    <>
      <Button icon={Wrench} needs={needs} onClick={() => setEnable(!active)}>
        {actionName(!active)}
      </Button>
      {enable !== undefined && (
        <Dialog {...props} enable={enable} onClose={() => setEnable(undefined)} />
      )}
    </>
  );
}

/** With `node`, a notice about node maintenance links to that node. */
export function MaintenanceNotices({ checks, node }: { checks: Check[]; node?: string }) {
  return (
    <>
      {checks.filter(isMaintenance).map(({ CheckID, ServiceID, Notes }) => (
        <Notice
          key={CheckID}
          tone="maintenance"
          title={`The ${ServiceID ? 'instance' : 'node'} is in maintenance.`}
          action={node && !ServiceID && <a href={href(['nodes', node])}>View node</a>}
        >
          {Notes}
        </Notice>
      ))}
    </>
  );
}
