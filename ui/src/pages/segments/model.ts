export interface Segment {
  Name: string;
  Description: string;
  CIDRs: string[] | null;
  /** `*` stands for all segments. */
  Discover: string[] | null;
}

export interface Members {
  Name: string;
  Nodes: number;
  Instances: number;
}

/** A segment that is defined, or that only nodes or services name. */
export type Row = Segment & Partial<Members> & { defined: boolean };

export const NAME = /^[a-z0-9_-]{1,64}$/;
export const pathOf = (name: string) => `/v1/segment/${encodeURIComponent(name)}`;

export const discovers = ({ Name, Discover }: Segment, other: string) =>
  Name === other || (Discover ?? []).some((name) => name === other || name === '*');

export function rowsOf(segments: Segment[], members: Members[]): Row[] {
  const rows = new Map<string, Row>();
  const blank = (Name: string) => ({
    Name,
    Description: '',
    CIDRs: [],
    Discover: [],
    defined: false,
  });
  for (const name of ['default', ...segments.flatMap(({ Discover }) => Discover ?? [])]) {
    if (name !== '*') rows.set(name, blank(name));
  }
  for (const each of members) rows.set(each.Name, { ...blank(each.Name), ...each });
  for (const each of segments)
    rows.set(each.Name, { ...rows.get(each.Name), ...each, defined: true });
  return [...rows.values()].sort((a, b) => a.Name.localeCompare(b.Name));
}
