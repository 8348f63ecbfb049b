import { CircleCheck, CircleDashed, SquareX, TriangleAlert } from 'lucide-preact';
import { useMemo } from 'preact/hooks';
import { cx } from '../../lib';
import { explainHref } from '../intentions/model';
import { DECISIONS, statusText, type Graph } from './graph';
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

/** Centred on the origin. Each decision has its own symbol as well as its colour. */
function Mark({ decision }: { decision: keyof typeof DECISIONS }) {
  const tone = { allow: 'passing', deny: 'critical', l7: 'info', unknown: 'neutral' }[decision];
  return (
    <g class={`deps-mark tone-${tone}`}>
      <rect x="-9" y="-9" width="18" height="18" rx={decision === 'allow' ? 9 : 3} />
      {decision === 'allow' ? (
        <path d="M-4,0l3,3l5,-6" />
      ) : decision === 'deny' ? (
        <path d="M-4,-4l8,8m0,-8l-8,8" />
      ) : (
        <text y="3.5">{decision === 'l7' ? 'L7' : '?'}</text>
      )}
    </g>
  );
}

const legend = (graph: Graph) => (
  <div class="row grow muted small deps-legend">
    {Object.entries(LINES).map(([kind, label]) => (
      <span key={kind}>
        <svg width="28" height="10" aria-hidden>
          <path d="M0,5H27" class={`deps-edge deps-${kind}`} marker-end={`url(#deps-${kind})`} />
        </svg>{' '}
        {label}
      </span>
    ))}
    {(Object.keys(DECISIONS) as (keyof typeof DECISIONS)[])
      .filter((decision) => graph.Edges.some((edge) => edge.Intention === decision))
      .map((decision) => (
        <span key={decision} class="deps-key">
          <svg width="20" height="20" viewBox="-10 -10 20 20" aria-hidden>
            <Mark decision={decision} />
          </svg>
          Upstream, {DECISIONS[decision]}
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

  const edges = graph.Edges.map(({ From, To, Cycle, Intention }) => {
    const hot = impacted.has(From) && (impacted.has(To) || fails(To));
    const kind = hot ? 'impact' : Cycle ? 'cycle' : 'plain';
    const dim = selected !== undefined && !hot && From !== selected;
    return (
      <path
        key={edgeKey(From, To)}
        d={layout.paths.get(edgeKey(From, To))}
        class={cx(
          'deps-edge',
          Cycle && 'deps-cycle',
          hot && 'deps-impact',
          Intention === 'deny' && 'deps-denied',
          dim && 'deps-dim',
        )}
        marker-end={`url(#deps-${kind})`}
      />
    );
  });

  const marks = graph.Edges.map(({ From, To, Intention }) => {
    if (!Intention) return null;
    const { x, y } = layout.marks.get(edgeKey(From, To))!;
    const label = `${From} to ${To}: ${DECISIONS[Intention]}`;
    return (
      <g key={edgeKey(From, To)} transform={`translate(${x},${y})`}>
        <a href={explainHref(From, To)} aria-label={label}>
          <title>{label}</title>
          <Mark decision={Intention} />
        </a>
      </g>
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
      legend={legend(graph)}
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
      {marks}
    </Viewport>
  );
}
