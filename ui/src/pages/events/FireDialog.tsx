import { useState } from 'preact/hooks';
import {
  Button,
  Form,
  Modal,
  Notice,
  Segmented,
  TextArea,
  TextField,
  toast,
} from '../../components';
import { api, apiPath, fromBase64, need, useAction, useDc, useDenial } from '../../lib';
import { ENCODINGS } from './EventDialog';

export const BLANK = { name: '', payload: '', encoding: 'text', node: '', service: '', tag: '' };
export type Draft = typeof BLANK;

function problemsOf({ name, payload, encoding, service, tag }: Draft) {
  const problems: Partial<Draft> = {};
  if (!name.trim()) problems.name = 'Enter a name.';
  // Browsers remove these path segments, even when they are percent-encoded.
  if (/^\.\.?$/.test(name.trim()))
    problems.name = 'A browser cannot send this name. Use konsulctl event.';
  if (tag && !service) problems.tag = 'A tag filter needs a service filter.';
  try {
    if (encoding === 'base64') fromBase64(payload);
  } catch {
    problems.payload = 'The payload is not valid base64.';
  }
  return problems;
}

interface Props {
  /** The page keeps the draft, so that it survives closing the dialog to log in. */
  draft: Draft;
  onChange: (draft: Draft) => void;
  onFired: (name: string) => void;
  onClose: () => void;
}

export function FireDialog({ draft, onChange, onFired, onClose }: Props) {
  const dc = useDc();
  const [submitted, setSubmitted] = useState(false);
  const problems = problemsOf(draft);
  const denial = useDenial(draft.name.trim() ? need('event:write', draft.name.trim()) : []);
  const fire = useAction(async () => {
    const { payload, encoding, node, service, tag } = draft;
    const name = draft.name.trim();
    const path = apiPath(`/v1/event/fire/${encodeURIComponent(name)}`, { node, service, tag });
    await api.put(path, { body: encoding === 'base64' ? fromBase64(payload) : payload });
    toast.success(`Fired ${name}.`);
    onFired(name);
  });
  function submit() {
    setSubmitted(true);
    if (Object.keys(problems).length === 0 && !denial) void fire.run();
  }
  const set = (name: keyof Draft) => (value: string) => onChange({ ...draft, [name]: value });
  const field = (name: keyof Draft) => ({
    value: draft[name],
    error: submitted ? problems[name] : undefined,
    onChange: set(name),
  });
  return (
    <Modal title="Fire an event" onClose={onClose}>
      <Form onSubmit={submit}>
        <p class="muted">
          Matching nodes in {dc} run their watch handlers for this event. It cannot be recalled.
        </p>
        <TextField label="Name" {...field('name')} />
        <TextArea label="Payload (optional)" mono {...field('payload')} />
        <Segmented
          label="Payload encoding"
          options={ENCODINGS}
          value={draft.encoding}
          onChange={set('encoding')}
        />
        <div class="events-filters">
          <TextField label="Node filter" mono {...field('node')} />
          <TextField label="Service filter" mono {...field('service')} />
          <TextField label="Tag filter" mono {...field('tag')} />
          <p class="muted small">
            Filters are regular expressions. Without any, all nodes receive the event.
          </p>
        </div>
        {denial && <Notice tone="warning">{denial}</Notice>}
        {fire.error && <Notice tone="critical">{fire.error}</Notice>}
        <div class="actions">
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" variant="primary" busy={fire.busy} disabled={!!denial}>
            Fire event
          </Button>
        </div>
      </Form>
    </Modal>
  );
}
