import { Button, Modal, Notice } from '../../components';
import { useAction } from '../../lib';
import { LastChange } from './history/Author';
import { ContentDiff } from './parts';
import type { Content, Entry } from './store';

interface ConflictProps {
  name: string;
  /** Null if the key was deleted. */
  theirs: Entry | null;
  /** Undefined if the draft is not valid in its encoding. */
  mine: Content | undefined;
  /** Resolves to false if the key has changed again. */
  onKeepMine: () => Promise<boolean>;
  onTakeTheirs: () => void;
  onClose: () => void;
}

export function ConflictDialog({ name, theirs, mine, ...on }: ConflictProps) {
  const keep = useAction(async () => {
    if (!(await on.onKeepMine())) throw new Error('The key changed again. Review the new diff.');
  });
  return (
    <Modal title="Edit conflict" wide onClose={on.onClose}>
      <div class="stack">
        <p>
          This key was {theirs ? 'changed' : 'deleted'} while you were editing. Your draft has not
          been saved. <LastChange name={name} index={theirs?.ModifyIndex} />
        </p>
        {mine ? (
          <ContentDiff
            label="Conflict"
            name={name}
            before={theirs}
            after={mine}
            beforeLabel="Theirs"
            afterLabel="Mine"
          />
        ) : (
          <Notice tone="warning">Correct the errors in your draft to compare it.</Notice>
        )}
        {keep.error && <Notice tone="critical">{keep.error}</Notice>}
        <p class="muted small">
          Keep mine {theirs ? 'replaces their version' : 'creates the key again'}. Take theirs
          discards your draft.
        </p>
        <div class="actions">
          <Button onClick={on.onClose}>Continue editing</Button>
          <Button onClick={on.onTakeTheirs}>Take theirs</Button>
          <Button variant="danger" busy={keep.busy} disabled={!mine} onClick={() => keep.run()}>
            Keep mine
          </Button>
        </div>
      </div>
    </Modal>
  );
}
