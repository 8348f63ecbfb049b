import { formatCount } from '../lib/format';
import { StatusIcon } from './Status';

interface MeterProps {
  used: number | undefined;
  /** 0 is unlimited. */
  limit: number;
  format?: (value: number) => string;
}

/** Use against a limit. It warns from 80%. */
export function Meter({ used, limit, format = formatCount }: MeterProps) {
  const text = used === undefined ? <span class="muted">–</span> : format(used);
  if (!limit) return <span class="nowrap">{text}</span>;
  const share = (used ?? 0) / limit;
  const tone = share >= 1 ? 'critical' : share >= 0.8 ? 'warning' : 'info';
  return (
    <span class="meter">
      <span class="nowrap">
        {tone !== 'info' && <StatusIcon status={tone} size={13} />} {text}{' '}
        <span class="muted">of {format(limit)}</span>
      </span>
      <span class="health-bar">
        <span class={`tone-${tone}`} style={{ width: `${Math.min(100, share * 100)}%` }} />
      </span>
    </span>
  );
}
