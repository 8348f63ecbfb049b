import dagre from '@dagrejs/dagre';
import type { Graph } from './graph';

export const BOX = { width: 168, height: 42 };

const MARGIN = 20;
const GRID_COLUMNS = 7;

export interface Point {
  x: number;
  y: number;
}

export interface Layout {
  width: number;
  height: number;
  /** Centres by name, in reading order. */
  boxes: Map<string, Point>;
  /** SVG paths by `edgeKey`. */
  paths: Map<string, string>;
  /** A point on each path, for a label. */
  marks: Map<string, Point>;
}

export const edgeKey = (from: string, to: string) => JSON.stringify([from, to]);

/** Everything that the layout depends on. Health, and the order of the response, are left out. */
export const shapeOf = ({ Services, Edges }: Graph) =>
  JSON.stringify([Services.map((s) => s.Name).sort(), Edges.map((e) => [e.From, e.To]).sort()]);

/** A curve through the points that leaves and reaches each of them horizontally. */
const curve = (points: Point[]) =>
  points
    .map(({ x, y }, i) => {
      const from = points[i - 1];
      if (!from) return `M${x},${y}`;
      const middle = (from.x + x) / 2;
      return `C${middle},${from.y} ${middle},${y} ${x},${y}`;
    })
    .join('');

function route(from: Point, to: Point, via: Point[]): { path: string; mark: Point } {
  if (from === to) {
    const top = from.y - BOX.height / 2;
    return { path: `M${from.x + 14},${top}c8,-20 -36,-20 -28,0`, mark: { x: from.x, y: top - 14 } };
  }
  // Edges that point left run below the centre, so both directions of a cycle stay visible.
  const side = (Math.sign(to.x - from.x) * BOX.width) / 2;
  const drop = side < 0 ? 12 : 0;
  // Dagre has a point in every column and every gap that an edge crosses. Keep the columns.
  const crossings = via
    .slice(1, -1)
    .filter((_, i) => i % 2 === 1)
    .flatMap(({ x, y }) => [
      { x: x - side, y },
      { x: x + side, y },
    ]);
  const start = { x: from.x + side, y: from.y + drop };
  const end = { x: to.x - side * 1.09, y: to.y + drop };
  const next = crossings[0] ?? end;
  // On the first curve, past its middle, where edges that cross would meet.
  const mark = { x: start.x + (next.x - start.x) * 0.576, y: start.y + (next.y - start.y) * 0.648 };
  return { path: `${curve([start, ...crossings, end])}H${to.x - side}`, mark };
}

/** Places dependents to the left of their dependencies. */
export function layOut(shape: string): Layout {
  const [names, edges] = JSON.parse(shape) as [string[], [string, string][]];
  // Dagre keeps IDs in plain objects, where a name such as `constructor` is not safe.
  const linked = new Set(edges.flat());
  const ids = new Map([...linked].map((name, i) => [name, `n${i}`]));
  const graph = new dagre.graphlib.Graph();
  graph.setGraph({
    rankdir: 'LR',
    nodesep: 20,
    edgesep: 10,
    ranksep: 56,
    marginx: MARGIN,
    marginy: 24,
  });
  for (const id of ids.values()) graph.setNode(id, { ...BOX });
  for (const [from, to] of edges) if (from !== to) graph.setEdge(ids.get(from)!, ids.get(to)!, {});
  dagre.layout(graph);

  const at = (name: string): Point => graph.node(ids.get(name)!);
  const routes = edges.map(([from, to]) => {
    const via = from === to ? [] : graph.edge(ids.get(from)!, ids.get(to)!).points;
    return [edgeKey(from, to), route(at(from), at(to), via)] as const;
  });
  const boxes = [...linked].map((name) => [name, at(name)] as const);
  boxes.sort(([, a], [, b]) => a.x - b.x || a.y - b.y);
  let { width = 0, height = 0 } = linked.size ? graph.graph() : {};

  // In a truncated graph, many services have no drawn edge. They go in a grid below the others.
  const top = Math.max(height, MARGIN);
  names
    .filter((name) => !linked.has(name))
    .forEach((name, i) => {
      const x = MARGIN + (i % GRID_COLUMNS) * (BOX.width + MARGIN) + BOX.width / 2;
      const y = top + Math.floor(i / GRID_COLUMNS) * (BOX.height + MARGIN) + BOX.height / 2;
      boxes.push([name, { x, y }]);
      width = Math.max(width, x + BOX.width / 2 + MARGIN);
      height = y + BOX.height / 2 + MARGIN;
    });
  return {
    width,
    height,
    boxes: new Map(boxes),
    paths: new Map(routes.map(([key, { path }]) => [key, path])),
    marks: new Map(routes.map(([key, { mark }]) => [key, mark])),
  };
}
