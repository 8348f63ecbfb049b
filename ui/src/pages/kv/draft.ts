// The state of an edit: what the user typed, and the version of the key that it is based on.
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { sameContent, writeKey, type Content, type Entry, type LiveEntry } from './store';
import { decode, encode, parseFlags, type ValueText } from './value';

export interface Draft {
  value: ValueText;
  flags: string;
}

export const FLAGS_ERROR = 'Flags must be a whole number from 0 to 18446744073709551615.';

export const draftOf = (content?: Content | null): Draft => ({
  value: decode(content?.bytes ?? new Uint8Array()),
  flags: content?.flags ?? '0',
});

/** What saving the draft would write, or why it cannot be saved. */
export function useContent({ value, flags: text }: Draft): Content | Error {
  return useMemo(() => {
    const bytes = encode(value);
    const flags = parseFlags(text);
    if (bytes instanceof Error) return bytes;
    return flags === undefined ? new Error(FLAGS_ERROR) : { bytes, flags };
  }, [value, text]);
}

interface Edit {
  draft: Draft;
  base: Entry | null;
  /** The last write, whose result may not have been seen yet. */
  sent?: Content;
}

const indexOf = (entry: Entry | null) => entry?.ModifyIndex ?? 0;

/** Shows the live entry until the user changes it, and from then on the draft. */
export function useEdit(key: string, live: LiveEntry) {
  const current = live.data;
  const [edit, setEdit] = useState<Edit>();
  const [conflict, setConflict] = useState<{ theirs: Entry | null }>();
  const unedited = useMemo(() => draftOf(current), [current]);
  const draft = edit?.draft ?? unedited;
  const base = edit ? edit.base : (current ?? null);
  const content = useContent(draft);
  const valid = content instanceof Error ? undefined : content;
  const dirty = edit !== undefined && !sameContent(valid, base);
  const moved = edit !== undefined && current !== undefined && indexOf(current) !== indexOf(base);
  // Neither our own write nor a change of the lock alone is a conflict.
  const harmless = moved && [base, edit.sent, valid].some((known) => sameContent(current, known));

  useLayoutEffect(() => {
    if (harmless) setEdit((old) => old && { draft: old.draft, base: current });
    else if (moved && !dirty) setEdit(undefined);
  }, [harmless, moved, dirty, current]);

  /** Resolves to false after a conflict. */
  async function write(sent: Content, over: Entry | null): Promise<boolean> {
    setEdit((old) => old && { ...old, sent });
    let saved = await writeKey(key, sent, indexOf(over));
    if (!saved) {
      let theirs = await live.reload();
      if (sameContent(theirs, over)) {
        saved = await writeKey(key, sent, indexOf(theirs));
        if (!saved) theirs = await live.reload();
      }
      // An earlier attempt may have succeeded although its response was lost.
      if (!saved && !sameContent(theirs, sent)) {
        setConflict({ theirs });
        return false;
      }
    }
    setConflict(undefined);
    await live.reload().catch(live.refresh);
    return true;
  }

  /** The draft as it would replace `theirs`: flags that the user did not edit stay theirs. */
  const mine = (theirs: Entry | null) =>
    valid && theirs && valid.flags === base?.flags ? { ...valid, flags: theirs.flags } : valid;

  return {
    draft,
    base,
    content,
    dirty,
    /** Someone else changed or deleted the key after the edit began. */
    outdated: moved && dirty && !harmless,
    conflict,
    setConflict,
    mine,
    change: (next: Draft) => setEdit((old) => ({ base, ...old, draft: next })),
    discard() {
      setEdit(undefined);
      setConflict(undefined);
    },
    save: (sent: Content) => write(sent, base),
    async overwrite(theirs: Entry | null) {
      const sent = mine(theirs)!;
      const saved = await write(sent, theirs);
      if (saved) setEdit((old) => old && { ...old, draft: { ...old.draft, flags: sent.flags } });
      return saved;
    },
  };
}
