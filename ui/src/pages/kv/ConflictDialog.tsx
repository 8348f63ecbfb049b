import { Conflict, type ConflictActions } from '../../components';
import { LastChange } from './history/Author';
import { ContentDiff } from './parts';
import type { Content, Entry } from './store';

interface ConflictProps extends ConflictActions {
  name: string;
  /** Null if the key was deleted. */
  theirs: Entry | null;
  /** Undefined if the draft is not valid in its encoding. */
  mine: Content | undefined;
}

export function ConflictDialog({ name, theirs, mine, ...on }: ConflictProps) {
  return (
    <Conflict
      {...on}
      noun="key"
      deleted={!theirs}
      detail={<LastChange name={name} index={theirs?.ModifyIndex} />}
      diff={
        mine && (
          <ContentDiff
            label="Conflict"
            name={name}
            before={theirs}
            after={mine}
            beforeLabel="Theirs"
            afterLabel="Mine"
          />
        )
      }
    />
  );
}
