import { X } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { cx } from '../lib/format';
import { useAction } from '../lib/hooks';
import { useDenial, type Needs } from '../lib/permissions';
import { Button } from './Button';
import { Form, TextField } from './Form';
import { Failure, Notice } from './Status';

interface ModalProps {
  title: string;
  onClose: () => void;
  wide?: boolean;
  class?: string;
  children: ComponentChildren;
}

/** Open for as long as it is rendered. Put its buttons in `<div class="actions">`. */
export function Modal({ title, onClose, wide, children, ...rest }: ModalProps) {
  const ref = useRef<HTMLDialogElement>(null);
  const id = useId();
  useLayoutEffect(() => {
    const dialog = ref.current!;
    dialog.showModal();
    dialog.querySelector<HTMLElement>('input, textarea, select')?.focus();
    return () => dialog.close(); // Returns the focus to the opener.
  }, []);
  const cancel = (event: Event) => {
    if (event.target !== ref.current) return; // File inputs also fire `cancel`.
    event.preventDefault();
    onClose();
  };
  return (
    <dialog
      ref={ref}
      class={cx('modal', wide && 'modal-wide', rest.class)}
      aria-labelledby={id}
      onCancel={cancel}
    >
      <div class="modal-header">
        <h2 id={id} class="grow">
          {title}
        </h2>
        <Button variant="ghost" small icon={X} label="Close" onClick={onClose} />
      </div>
      <div class="modal-body">{children}</div>
    </dialog>
  );
}

interface ConfirmProps {
  title: string;
  confirmLabel: string;
  /** The dialog closes on success. A failure is shown in it. */
  onConfirm: () => unknown;
  onClose: () => void;
  wide?: boolean;
  /** The default is true. */
  destructive?: boolean;
  /** For example, while the number of affected items is loading. */
  disabled?: boolean;
  /** Disables the confirmation, and names the permission, if the token lacks one. */
  needs?: Needs;
  /** Text that the user must type first. */
  requireText?: string;
  /** States how much will be deleted or changed. */
  children: ComponentChildren;
}

export function Confirm(props: ConfirmProps) {
  const { title, onClose, requireText, destructive = true } = props;
  const [typed, setTyped] = useState('');
  const action = useAction(props.onConfirm);
  const denial = useDenial(props.needs);
  const blocked =
    props.disabled || !!denial || (requireText !== undefined && typed !== requireText);
  const submit = async () => !blocked && (await action.run()) && onClose();
  return (
    <Modal title={title} wide={props.wide} onClose={onClose}>
      <Form onSubmit={submit}>
        <div>{props.children}</div>
        {requireText !== undefined && (
          <TextField label={`Type ${requireText} to confirm`} value={typed} onChange={setTyped} />
        )}
        {denial && <Notice tone="warning">{denial}</Notice>}
        <Failure error={action.error} />
        <div class="actions">
          <Button onClick={onClose}>Cancel</Button>
          <Button
            type="submit"
            variant={destructive ? 'danger' : 'primary'}
            busy={action.busy}
            disabled={blocked}
          >
            {props.confirmLabel}
          </Button>
        </div>
      </Form>
    </Modal>
  );
}
