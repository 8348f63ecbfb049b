/** Text from the specification, with `backticks` shown as code. */
export function Text({ text = '' }: { text?: string }) {
  return <>{text.split('`').map((part, i) => (i % 2 ? <code key={i}>{part}</code> : part))}</>;
}

const TONES: Record<string, string> = { GET: 'passing', DELETE: 'critical', POST: 'info' };

export function Method({ method }: { method: string }) {
  return <span class={`api-method tone-${TONES[method] ?? 'warning'}`}>{method}</span>;
}
