import { CircleCheck, CircleDashed, SquareX, TriangleAlert } from 'lucide-preact';
import { useMemo } from 'preact/hooks';
import { cx } from '../../lib';
import { statusText, type Graph } from './graph';
import { BOX, edgeKey, layOut, shapeOf } from './layout';
import { Viewport } from './Viewport';

const ICONS = new Map([
  ['passing', CircleCheck],
  ['warning', TriangleAlert],
  ['critical', SquareX],
]);
const LINES = { plain: 'Depends on', impact: 'Impact', cycle: 'Cycle' };
const NAME_LENGTH = 17;

/** Keeps both ends, since related services often share a prefix. */
function shorten(name: string): string {
  const letters = [...name];
  if (letters.length <= NAME_LENGTH) return name;
  return `${letters.slice(0, 9).join('')}…${letters.slice(-7).join('')}`;
}

const legend = (
  <div class="row grow muted small deps-legend">
    {Object.entries(LINES).map(([kind, label]) => (
      <span key={kind}>
        <svg width="28" height="10" aria-hidden>
          <path d="M0,5H27" class={`deps-edge deps-${kind}`} marker-end={`url(#deps-${kind})`} />
        </svg>{' '}
        {label}
      </span>
    ))}
  </div>
);

interface Props {
  graph: Graph;
  selected: string | undefined;
  impacted: Set<string>;
  /** '' clears the selection. */
  onSelect: (name: string) => void;
}

export default function Diagram({ graph, selected, impacted, onSelect }: Props) {
  const shape = shapeOf(graph);
  const layout = useMemo(() => layOut(shape), [shape]);
  const services = new Map(graph.Services.map((service) => [service.Name, service]));
  const inCycle = new Set(graph.Edges.filter((edge) => edge.Cycle).map((edge) => edge.From));
  const fails = (name: string) =>
    selected === undefined ? services.get(name)?.Status === 'critical' : name === selected;
  const direct = new Set(graph.Edges.filter((e) => e.From === selected).map((e) => e.To));

  const edges = graph.Edges.map(({ From, To, Cycle }) => {
    const hot = impacted.has(From) && (impacted.has(To) || fails(To));
    const kind = hot ? 'impact' : Cycle ? 'cycle' : 'plain';
    const dim = selected !== undefined && !hot && From !== selected;
    return (
      <path
        key={edgeKey(From, To)}
        d={layout.paths.get(edgeKey(From, To))}
        class={cx('deps-edge', Cycle && 'deps-cycle', hot && 'deps-impact', dim && 'deps-dim')}
        marker-end={`url(#deps-${kind})`}
      />
    );
  });

  const boxes = [...layout.boxes].map(([name, { x, y }]) => {
    const service = services.get(name)!;
    const Icon = ICONS.get(service.Status) ?? CircleDashed;
    const hit = impacted.has(name);
    const notes = [statusText(service), hit && 'impacted', inCycle.has(name) && 'in a cycle'];
    const label = [name, ...notes.filter(Boolean)].join(', ');
    const dim = selected !== undefined && name !== selected && !hit && !direct.has(name);
    const toggle = () => onSelect(name === selected ? '' : name);
    const onKeyDown = (event: KeyboardEvent) => {
      if (event.key === 'Escape') onSelect('');
      if (event.key !== 'Enter' && event.key !== ' ') return;
      event.preventDefault();
      toggle();
    };
    return (
      <g
        key={name}
        class={cx(
          'deps-box',
          `tone-${service.Status || 'neutral'}`,
          hit && 'deps-hit',
          dim && 'deps-dim',
        )}
        transform={`translate(${x - BOX.width / 2},${y - BOX.height / 2})`}
        role="button"
        tabindex={0}
        aria-label={label}
        aria-pressed={name === selected}
        onClick={toggle}
        onKeyDown={onKeyDown}
      >
        <title>{label}</title>
        <rect {...BOX} rx="8" />
        <Icon x={10} y={13} size={16} aria-hidden />
        {/* The nested svg clips names of unusually wide letters. */}
        <svg x="33" width={BOX.width - 37} height={BOX.height}>
          <text y="18" class="deps-name">
            {shorten(name)}
          </text>
          <text y="33" class="deps-note">
            {notes.slice(0, 2).filter(Boolean).join(' · ')}
          </text>
        </svg>
      </g>
    );
  });

  return (
    <Viewport
      label="Dependency graph"
      width={layout.width}
      height={layout.height}
      start={selected === undefined ? undefined : layout.boxes.get(selected)}
      legend={legend}
    >
      <defs>
        {Object.keys(LINES).map((kind) => (
          <marker
            key={kind}
            id={`deps-${kind}`}
            class={`deps-arrow deps-${kind}`}
            markerUnits="userSpaceOnUse"
            markerWidth="8"
            markerHeight="8"
            refX="7"
            refY="4"
            orient="auto"
          >
            <path d="M0,0.5L8,4L0,7.5z" />
          </marker>
        ))}
      </defs>
      {edges}
      {boxes}
    </Viewport>
  );
}
