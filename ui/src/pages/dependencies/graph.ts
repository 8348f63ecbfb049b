/** The response of /v1/browse/dependencies. */
export interface Graph {
  Services: Vertex[];
  Edges: Edge[];
  Impacted: number;
  Truncated: boolean;
}

export interface Vertex {
  Name: string;
  /** Empty if the service has no readable instance. */
  Status: string;
  Impacted: boolean;
}

/** `From` depends on `To`. */
export interface Edge {
  From: string;
  To: string;
  Cycle: boolean;
  /** Only for the upstream of a proxy. */
  Intention?: keyof typeof DECISIONS;
}

export const DECISIONS = {
  allow: 'allowed',
  deny: 'denied',
  l7: 'L7 HTTP permissions',
  unknown: 'intentions not readable',
};

/** The services that depend on `name`, directly or not. */
export function dependents(edges: Edge[], name: string): Set<string> {
  const found = new Set([name]);
  // Iteration also visits the names that are added meanwhile.
  for (const to of found) {
    for (const edge of edges) if (edge.To === to) found.add(edge.From);
  }
  found.delete(name);
  return found;
}

export const statusText = ({ Status }: Vertex) => Status || 'not registered';
