import { formatDuration, usePolled } from '../../lib';

interface Coordinate {
  Vec: number[];
  Height: number;
  Adjustment: number;
}

/** In seconds; see docs/reference/api/coordinate.md. */
export function roundTrip(a: Coordinate, b: Coordinate): number {
  const raw = Math.hypot(...a.Vec.map((x, i) => x - (b.Vec[i] ?? 0))) + a.Height + b.Height;
  const adjusted = raw + a.Adjustment + b.Adjustment;
  return adjusted > 0 ? adjusted : raw;
}

// Measured coordinates wake no blocking query.
const useCoordinate = (node: string) =>
  usePolled<{ Coord: Coordinate }[]>(`/v1/coordinate/node/${encodeURIComponent(node)}`, 15_000);

export function RoundTrip({ from, to }: { from: string; to: string }) {
  const ends = [useCoordinate(from), useCoordinate(to)];
  const [a, b] = ends.map(({ data }) => data?.[0]?.Coord);
  if (a && b) return <>{`About ${formatDuration(roundTrip(a, b))} from ${from}`}</>;
  return <span class="muted">{ends.some((end) => end.loading) ? 'Loading' : 'Not available'}</span>;
}
