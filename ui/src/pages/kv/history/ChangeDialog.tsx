import { Button, Empty, Modal } from '../../../components';
import { usePaged } from '../../../lib';
import { ContentDiff, Name } from '../parts';
import { toEntry } from '../store';
import { historyPath, rollbackNeed, type Difference } from './api';
import { Retained } from './Retained';
import type { Target } from './RollbackDialog';

interface ChangeProps {
  name: string;
  index: number;
  onRollback: (target: Target) => void;
  onClose: () => void;
}

/** The diff of one change to one key. */
export function ChangeDialog({ name, index, onRollback, onClose }: ChangeProps) {
  const scope = { key: name };
  const diff = usePaged<Difference>(
    historyPath('diff', scope, { from: index - 1, to: index, reveal: true }),
    {
      mode: 0,
      keepPrevious: false,
    },
  );
  return (
    <Modal title={`Change at index ${index}`} wide onClose={onClose}>
      <div class="stack">
        <p>
          <Name name={name} />
        </p>
        <Retained
          resource={diff}
          empty={<Empty title="The value, flags and lock did not change" />}
        >
          {([row]) => {
            const { Before, After } = row!;
            return (
              <>
                <ContentDiff
                  label="Change"
                  name={name}
                  before={Before && toEntry(Before)}
                  after={After && toEntry(After)}
                  beforeLabel="Before"
                  afterLabel="After"
                />
                {Before?.Session !== After?.Session && (
                  <p>
                    {After?.Session
                      ? `Session ${After.Session} acquired`
                      : `Session ${Before?.Session} lost`}{' '}
                    the lock.
                  </p>
                )}
              </>
            );
          }}
        </Retained>
        <div class="actions">
          <Button
            needs={rollbackNeed(scope)}
            disabled={!diff.data}
            onClick={() => onRollback({ scope, point: String(index - 1) })}
          >
            Roll back key to before this change
          </Button>
        </div>
      </div>
    </Modal>
  );
}
