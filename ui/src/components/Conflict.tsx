import type { ComponentChildren } from 'preact';
import { useAction } from '../lib/hooks';
import { Button } from './Button';
import { Modal } from './Modal';
import { Failure, Notice } from './Status';

export interface ConflictActions {
  /** Resolves to false if the object has changed again. */
  onKeepMine: () => Promise<boolean>;
  onTakeTheirs: () => void;
  onClose: () => void;
}

interface ConflictProps extends ConflictActions {
  noun: string;
  deleted: boolean;
  /** The author of the other change. */
  detail?: ComponentChildren;
  /** Undefined if the draft is not valid. */
  diff: ComponentChildren;
}

/** Resolves a failed check-and-set. */
export function Conflict({ noun, deleted, detail, diff, ...on }: ConflictProps) {
  const keep = useAction(async () => {
    if (!(await on.onKeepMine()))
      throw new Error(`The ${noun} changed again. Review the new diff.`);
  });
  return (
    <Modal title="Edit conflict" wide onClose={on.onClose}>
      <div class="stack">
        <p>
          This {noun} was {deleted ? 'deleted' : 'changed'} while you were editing. Your draft has
          not been saved. {detail}
        </p>
        {diff ?? <Notice tone="warning">Correct the errors in your draft to compare it.</Notice>}
        <Failure error={keep.error} />
        <p class="muted small">
          Keep mine {deleted ? `creates the ${noun} again` : 'replaces their version'}. Take theirs
          discards your draft.
        </p>
        <div class="actions">
          <Button onClick={on.onClose}>Continue editing</Button>
          <Button onClick={on.onTakeTheirs}>Take theirs</Button>
          <Button variant="danger" busy={keep.busy} disabled={!diff} onClick={() => keep.run()}>
            Keep mine
          </Button>
        </div>
      </div>
    </Modal>
  );
}
