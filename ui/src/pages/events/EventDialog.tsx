import { useState } from 'preact/hooks';
import { CodeBlock, KeyValues, Modal, Segmented, Tags } from '../../components';
import { formatBytes } from '../../lib';
import { filtersOf, payloadOf, type UserEvent } from './event';

export const ENCODINGS = [
  { value: 'text', label: 'Text' },
  { value: 'base64', label: 'Base64' },
];

export function EventDialog({ event, onClose }: { event: UserEvent; onClose: () => void }) {
  const [encoding, setEncoding] = useState('text');
  const { text, base64, size } = payloadOf(event);
  const filters = filtersOf(event);
  return (
    <Modal title={event.Name} onClose={onClose} wide>
      <div class="stack">
        <KeyValues
          items={[
            ['ID', <span class="mono">{event.ID}</span>],
            ['Fired', event.Time],
            ['Sequence (LTime)', event.LTime],
            ['Sent to', filters.length ? <Tags tags={filters} /> : 'All nodes'],
            ['Payload', size ? formatBytes(size) : 'None'],
          ]}
        />
        {text && (
          <Segmented
            label="Show payload as"
            options={ENCODINGS}
            value={encoding}
            onChange={setEncoding}
          />
        )}
        {text === undefined && <p class="muted">The payload is binary, and is shown as base64.</p>}
        {size > 0 && (
          <CodeBlock label="payload" text={encoding === 'text' ? (text ?? base64) : base64} />
        )}
      </div>
    </Modal>
  );
}
