// The API takes Go durations, whose largest unit is the hour. The UI also takes and shows days.

const WITH_DAYS = /^(\d+(?:\.\d+)?)d(?:(\d+(?:\.\d+)?)h)?((?:\d+(?:\.\d+)?(?:ms|m|s))*)$/;

/** "1d12h" is "36h". Other text is only trimmed, and the agent validates it. */
export function apiDuration(text: string): string {
  const [, days, hours = 0, rest] = WITH_DAYS.exec(text.trim()) ?? [];
  if (days === undefined) return text.trim();
  return `${Number((Number(days) * 24 + Number(hours)).toFixed(9))}h${rest}`;
}

/** "720h0m0s" is "30d", and "36h30m0s" is "1d12h30m". Other text is returned unchanged. */
export function shortDuration(text: string): string {
  const match = /^(?:(\d+)h)?(?:(\d+)m)?(?:([\d.]+)s)?$/.exec(text);
  if (!match) return text;
  const [hours = 0, m = 0, s = 0] = match.slice(1).map((part) => Number(part ?? 0));
  const parts = Object.entries({ d: Math.floor(hours / 24), h: hours % 24, m, s });
  return parts.map(([unit, count]) => (count ? `${count}${unit}` : '')).join('') || text;
}
