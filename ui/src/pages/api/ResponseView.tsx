import { Download } from 'lucide-preact';
import { useMemo } from 'preact/hooks';
import { Button, Card, CodeBlock, KeyValues, Notice, StatusBadge } from '../../components';
import { download, formatBytes, formatDuration } from '../../lib';
import { indent, KEPT_BYTES_MAX, SHOWN_BYTES_MAX, textOf, type Exchange } from './exchange';
import { Disclosure } from './Reference';

const NOTES = {
  waiting: ['info', 'Waiting for the response. A blocking query returns when its result changes.'],
  receiving: ['info', 'Receiving. A stream continues until you cancel it.'],
  cancelled: ['info', 'Cancelled.'],
  'too large': ['warning', `Stopped after ${formatBytes(KEPT_BYTES_MAX)}. Use curl to get it all.`],
  failed: ['critical', 'The connection to the agent failed.'],
} as const;

interface Props {
  exchange: Exchange;
  /** The name of a download, without its extension. */
  name: string;
  writes: boolean;
}

export function ResponseView({ exchange, name, writes }: Props) {
  const { state, response, size, ms } = exchange;
  const type = response?.headers.get('Content-Type') ?? '';
  const text = useMemo(() => {
    const raw = textOf(exchange);
    return raw && type.includes('json') ? indent(raw) : raw;
  }, [exchange, type]);
  const running = state === 'waiting' || state === 'receiving';
  const extension = { gzip: 'gz', json: 'json', xml: 'xml', text: 'txt' }[
    /gzip|json|xml|text/.exec(type)?.[0] as 'text'
  ];
  const file = `${name}${state === 'complete' ? '' : '.partial'}.${extension ?? 'bin'}`;
  const actions = size > 0 && !running && (
    <Button small icon={Download} onClick={() => download(file, new Blob(exchange.chunks))}>
      {state === 'complete' ? 'Download' : 'Download partial body'}
    </Button>
  );
  return (
    <Card title="Response" actions={actions}>
      {response && (
        <div class="row">
          <span role="status" aria-label="Response status">
            <StatusBadge status={response.ok ? 'passing' : 'critical'}>
              {response.status} {response.statusText}
            </StatusBadge>
          </span>
          <span class="muted small">
            {formatDuration(ms / 1000)} · {formatBytes(size)}
          </span>
        </div>
      )}
      {state !== 'complete' && (
        <Notice tone={NOTES[state][0]}>
          {NOTES[state][1]}
          {writes && !response && !running && ' The agent may still have applied the request.'}
        </Notice>
      )}
      {text && <CodeBlock label="response body" text={text} />}
      {text === undefined && <p class="muted">The body is binary. Download it to inspect it.</p>}
      {text === '' && state === 'complete' && <p class="muted">The body is empty.</p>}
      {text && size > SHOWN_BYTES_MAX && (
        <p class="muted small">Showing the first {formatBytes(SHOWN_BYTES_MAX)}.</p>
      )}
      {response && (
        <Disclosure summary="Headers">
          <div class="mono">
            <KeyValues items={[...response.headers]} />
          </div>
        </Disclosure>
      )}
    </Card>
  );
}
