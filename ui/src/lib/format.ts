export const formatCount = (count: number) => count.toLocaleString('en-US');

/** `plural(2, 'key')` is "2 keys". */
export const plural = (count: number, one: string, many = `${one}s`) =>
  `${formatCount(count)} ${count === 1 ? one : many}`;

const round = (value: number) => String(Number(value.toFixed(value < 100 ? 1 : 0)));

export function formatBytes(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let unit = 0;
  while (bytes >= 1024 ** (unit + 1) && unit < units.length - 1) unit++;
  return `${round(bytes / 1024 ** unit)} ${units[unit]}`;
}

export function formatDuration(seconds: number): string {
  if (seconds === 0) return '0 ms';
  if (seconds < 0.001) return `${round(seconds * 1e6)} µs`;
  if (seconds < 1) return `${round(seconds * 1e3)} ms`;
  if (seconds < 60) return `${round(seconds)} s`;
  if (seconds < 3600) return `${round(seconds / 60)} min`;
  if (seconds < 86_400) return `${round(seconds / 3600)} h`;
  const days = seconds / 86_400;
  return days < 730 ? `${round(days)} d` : `${round(days / 365.25)} years`;
}

/** "5 min ago" or "in 2 h". Both arguments are in milliseconds since the epoch. */
export function formatRelative(time: number, now: number): string {
  const seconds = Math.abs(now - time) / 1000;
  if (seconds < 5) return 'just now';
  const unit = [86_400, 3600, 60].find((size) => seconds >= size) ?? 1;
  const span = formatDuration(Math.floor(seconds / unit) * unit);
  return time < now ? `${span} ago` : `in ${span}`;
}

/** Folds a name as the servers do. */
export const lowerAscii = (text: string) => text.replace(/[A-Z]/g, (c) => c.toLowerCase());

/** Joins the class names that are set. */
export const cx = (...names: unknown[]) => names.filter(Boolean).join(' ');
