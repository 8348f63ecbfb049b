import { useState } from 'preact/hooks';
import { toast } from '../../components';
import { api, useLeaveGuard, useLive } from '../../lib';
import { describeProblem, validate, type Problem } from '../kv/format';
import { entryPath, fromText, HIDDEN, KINDS, toText, writeEntry, type Entry } from './model';

/** Follows an entry until the user edits it. Saves require the version that the edit began with. */
export function useEntryDraft(kind: string, name: string, ns: string) {
  const id = { Kind: kind, Name: name, Namespace: ns };
  const path = entryPath(kind, name, ns);
  const live = useLive<Entry>(path);
  const stored = live.error?.status === 404 ? null : live.data;
  const [revealed, setRevealed] = useState(false);
  const [draft, setDraft] = useState<{ text: string; base: Entry | null; problems?: Problem[] }>();
  const [conflict, setConflict] = useState<{ mine: Entry; theirs: Entry | null }>();
  const base = draft ? draft.base : (stored ?? null);
  const original = toText(base ?? { Kind: kind, ...KINDS.get(kind)?.[1] }, revealed);
  const text = draft?.text ?? original;
  useLeaveGuard(!!draft);

  function discard() {
    setDraft(undefined);
    setConflict(undefined);
    live.refresh();
  }

  async function write(mine: Entry, over: Entry | null) {
    const saved = await writeEntry(mine, over, ns);
    if (saved) {
      toast.success(`Saved ${kind} ${name}.`);
      discard();
    } else {
      setDraft({ text, base });
      setConflict({ mine, theirs: await api.find<Entry>(path) });
    }
    return saved;
  }

  async function save() {
    const problem = await validate('json', text);
    if (!problem) return write(fromText(text, id, base?.PrivateKey), base);
    setDraft({ text, base, problems: [problem] });
    throw new Error(describeProblem(problem));
  }

  function reveal() {
    const key = () => JSON.stringify(base?.PrivateKey);
    if (draft) setDraft({ base, text: text.replace(/(?<="PrivateKey"\s*:\s*)"<hidden>"/, key) });
    setRevealed(true);
  }

  return {
    ...{ live, stored, draft, text, conflict, revealed, save, write, discard },
    reveal: base?.PrivateKey && !revealed && text.includes(HIDDEN) ? reveal : undefined,
    change: (text: string) => setDraft(text === original ? undefined : { text, base }),
    closeConflict: () => setConflict(undefined),
  };
}
