import { COLORS, isoTime, type ChartData } from '../metrics/charts';

export const MEASURES = {
  Cost: 'Cost',
  Reads: 'Reads',
  Writes: 'Writes',
  GiBHours: 'GiB-hours',
  InstanceHours: 'Instance-hours',
};
export type Measure = keyof typeof MEASURES;
export type Amounts = Record<Measure, number>;

export interface UsageRow {
  Namespace: string;
  Deleted?: boolean;
  Service?: string;
  Total: Amounts;
  /** A missing point is zero. */
  Points?: (Amounts & { Time: string })[] | null;
}

/** The response of GET /v1/usage. */
export interface Report {
  From: string;
  To: string;
  Currency: string;
  Total: Amounts;
  Rows: UsageRow[] | null;
}

const SECONDS = { hour: 3600, day: 86_400 };

export const RANGES = [
  { value: '24h', label: '24 hours' },
  { value: 'month', label: 'This month' },
  { value: 'previous', label: 'Last month' },
  { value: '90d', label: '90 days' },
];

/** In UTC, like the agent's days. The result changes at most once an hour. */
export function rangeOf(
  range: string,
  now = Date.now(),
): { from: string; to?: string; step: 'hour' | 'day' } {
  const date = new Date(now);
  const month = (offset: number) =>
    isoTime(Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + offset) / 1000);
  const last = (count: number, step: 'hour' | 'day') => ({
    from: isoTime((Math.floor(now / 1000 / SECONDS[step]) - count + 1) * SECONDS[step]),
    step,
  });
  if (range === '24h') return last(24, 'hour');
  if (range === '90d') return last(90, 'day');
  return range === 'previous'
    ? { from: month(-1), to: month(0), step: 'day' }
    : { from: month(0), step: 'day' };
}

/** A small amount does not look free. */
export function formatMoney(amount: number, currency: string): string {
  const digits = { minimumFractionDigits: 2, maximumFractionDigits: 2 };
  return `${amount > 0 && amount < 0.005 ? '< 0.01' : amount.toLocaleString('en-US', digits)} ${currency}`;
}

/** A line for each of the largest namespaces, and one for the sum of the others. */
export function trendOf(report: Report, measure: Measure, period: 'hour' | 'day'): ChartData {
  const step = SECONDS[period];
  const slot = (time: string) => Math.floor(Date.parse(time) / 1000 / step);
  const first = slot(report.From);
  const length = Math.max(1, Math.ceil(Date.parse(report.To) / 1000 / step) - first);
  const colors = [...COLORS, '--chart-5'];
  const rows = [...(report.Rows ?? [])].sort((a, b) => b.Total[measure] - a.Total[measure]);
  const groups = rows.slice(0, COLORS.length).map((row) => [row]);
  if (rows.length > COLORS.length) groups.push(rows.slice(COLORS.length));
  const lines = groups.map((group, i) => {
    const values = Array<number>(length).fill(0);
    for (const point of group.flatMap(({ Points }) => Points ?? [])) {
      const at = slot(point.Time) - first;
      if (at >= 0 && at < length) values[at]! += point[measure];
    }
    const { Namespace, Deleted } = group[0]!;
    const label =
      group.length > 1 ? `${group.length} others` : Namespace + (Deleted ? ' (deleted)' : '');
    return { label, color: colors[i]!, values };
  });
  return {
    title: `${MEASURES[measure]} per ${period}`,
    description: `${measure === 'Cost' ? `In ${report.Currency}. ` : ''}Times are UTC.`,
    unit: measure === 'Reads' || measure === 'Writes' ? 'count' : 'amount',
    times: Array.from({ length }, (_, i) => (first + i) * step),
    lines,
    period,
  };
}
