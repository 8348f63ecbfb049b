// Responses of the federation routes; see docs/reference/api/replication.md and coordinate.md.

export interface Member {
  /** NODE.DC */
  Name: string;
  Addr: string;
  Status: number;
  Tags: { dc?: string; port?: string; build?: string };
}

export interface Coordinate {
  Vec: number[];
  Height: number;
  Adjustment: number;
}

export interface DatacenterCoordinates {
  Datacenter: string;
  Coordinates: { Node: string; Coord: Coordinate }[];
}

export interface Stream {
  Stream: string;
  Source: string;
  State: string;
  ReplicatedIndex: number;
  LagMillis: number;
  LastSuccess: string;
  LastError: string;
  Verified: string;
  Repairs: number;
  Skipped: string[];
}

export interface Role {
  Primary: string;
  Previous: string;
  Standby: string;
  Witness: string;
  Automatic: boolean;
  FailoverAfter: string;
  Epoch: number;
  Pending: boolean;
  Forced: boolean;
}

export interface Replication {
  /** The ACL role. */
  Primary: Role | null;
  DR: Role | null;
  Streams: Stream[];
  SplitBrain: string[];
  Conflicts: number;
}

export interface DrStatus {
  Role: string;
  Writable: boolean;
  State: Role | null;
  Replication: Stream | null;
  LostWrites: number;
}

export interface Rule {
  Prefix: string;
  Mode: string;
  Writer: string;
  Datacenters: string[];
}

export interface Conflict {
  ID: number;
  Kind: string;
  Type: string;
  Key: string;
  /** Absent for the default one. */
  Namespace?: string;
  Value: string | null;
  Deleted: boolean;
  Time: string;
  Winner: string;
}

export const POLL_MS = 3000;

/** A forwarding error without its preamble, which the status badge beside it replaces. */
export const reasonOf = (error: string) =>
  error.replace(
    /^Remote DC has no server currently reachable: (no connection to server \S+ (?=connect))?/,
    '',
  );

function distance(a: Coordinate, b: Coordinate): number {
  const raw = Math.hypot(...a.Vec.map((x, i) => x - b.Vec[i]!)) + a.Height + b.Height;
  const adjusted = raw + a.Adjustment + b.Adjustment;
  return adjusted > 0 ? adjusted : raw;
}

/** The median estimate between two datacenters' servers, in seconds, once both are measured. */
export function roundTrip(all: DatacenterCoordinates[], from: string, to: string) {
  // A coordinate stays at the origin until its server has measured a probe.
  const measured = (dc: string) =>
    (all.find(({ Datacenter }) => Datacenter === dc)?.Coordinates ?? [])
      .map(({ Coord }) => Coord)
      .filter(({ Vec }) => Vec.some((x) => x !== 0));
  const times = measured(from).flatMap((a) => measured(to).map((b) => distance(a, b)));
  return times.sort((a, b) => a - b)[times.length >> 1];
}
