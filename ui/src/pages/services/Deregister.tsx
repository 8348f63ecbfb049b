import { Trash2 } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { Button, CodeBlock, Confirm, Notice, toast } from '../../components';
import { href, navigate, need, plural, useCan, type Needs } from '../../lib';
import type { Instance } from './model';
import { deregisterInstance, namespaceFlag, shellQuote, targetOf, useOwner } from './writes';

interface Props {
  noun: string;
  name: string;
  deregister: () => Promise<unknown>;
  /** The page to open afterwards. */
  parent: string;
  requireText?: string;
  needs: Needs;
  /** States what is removed. */
  children: ComponentChildren;
}

export function DeregisterButton(props: Props) {
  const { noun, name, deregister, parent, requireText, needs, children } = props;
  const [open, setOpen] = useState(false);
  async function confirm() {
    await deregister();
    toast.success(`Deregistered ${name}.`);
    navigate(parent);
  }
  return (
    <>
      <Button icon={Trash2} needs={needs} onClick={() => setOpen(true)}>
        Deregister
      </Button>
      {open && (
        <Confirm
          title={`Deregister ${noun}`}
          confirmLabel={`Deregister ${noun}`}
          requireText={requireText}
          onConfirm={confirm}
          onClose={() => setOpen(false)}
        >
          <div class="stack">{children}</div>
        </Confirm>
      )}
    </>
  );
}

export function DeregisterInstance({ instance }: { instance: Instance }) {
  const { Node, Service, Checks } = instance;
  const owner = useOwner(targetOf(instance));
  const checks = Checks.filter((check) => check.ServiceID).length;
  // The catalog accepts either permission; an agent only that of the service.
  const ownsNode = useCan(need('node:write', Node.Node)) && owner !== 'local';
  return (
    <DeregisterButton
      needs={ownsNode ? [] : need('service:write', Service.Service)}
      noun="instance"
      name={Service.ID}
      deregister={() => deregisterInstance(instance, owner)}
      parent={href(['services', Service.Service])}
    >
      <p>
        This removes the instance <strong>{Service.ID}</strong> from <strong>{Node.Node}</strong>,
        with {plural(checks, 'service check')}.
        {checks > 0 && ' Sessions that depend on these checks are invalidated.'}
      </p>
      {owner === 'local' && (
        <p>If a configuration file defines the instance, a reload or restart registers it again.</p>
      )}
      {owner === 'remote' && (
        <>
          <Notice tone="warning">
            A running agent registers its instances again. To remove this one permanently, run this
            command on {Node.Node}.
          </Notice>
          <CodeBlock
            label="command"
            text={`konsulctl services deregister -id=${shellQuote(Service.ID)}${namespaceFlag()}`}
          />
        </>
      )}
    </DeregisterButton>
  );
}
