import { List, Workflow } from 'lucide-preact';
import {
  Async,
  Button,
  Card,
  Empty,
  lazy,
  LinkButton,
  Notice,
  Segmented,
  StatusBadge,
  StatusIcon,
  Table,
  Tag,
  type Column,
} from '../../components';
import {
  apiPath,
  formatCount,
  href,
  plural,
  useLive,
  useQueryParam,
  type Resource,
} from '../../lib';
import { sameName } from '../services/model';
import { DECISIONS, dependents, type Edge, type Graph, type Vertex } from './graph';
import './dependencies.css';

const Diagram = lazy(() => import('./Diagram'));

/** The layout of more edges than this is unreadable and would block the page for seconds. */
export const MAX_DRAWN_EDGES = 300;

const VIEWS = [
  { value: 'graph', label: 'Graph', icon: Workflow },
  { value: 'table', label: 'Table', icon: List },
];

const graphPath = (service?: string) => apiPath('/v1/browse/dependencies', { service });

interface ViewProps {
  graph: Graph;
  selected: string | undefined;
  impacted: Set<string>;
  onSelect: (name: string) => void;
}

function GraphTable({ graph, selected, impacted, onSelect }: ViewProps) {
  const names = (edges: Edge[], end: 'From' | 'To') =>
    edges
      .map((edge) => {
        const notes = [edge.Cycle && 'cycle', edge.Intention && DECISIONS[edge.Intention]].filter(
          Boolean,
        );
        return edge[end] + (notes.length ? ` (${notes.join(', ')})` : '');
      })
      .join(', ') || '–';
  const columns: Column<Vertex>[] = [
    {
      header: 'Service',
      width: '22%',
      cell: ({ Name }) => (
        <span class="row">
          <a href={href(['services', Name])}>{Name}</a>
          {impacted.has(Name) && <Tag>impacted</Tag>}
        </span>
      ),
    },
    {
      header: 'Status',
      cell: ({ Status }) => (
        <StatusBadge status={Status}>{Status ? null : 'Not registered'}</StatusBadge>
      ),
    },
    {
      header: 'Depends on',
      cell: (s) =>
        names(
          graph.Edges.filter((e) => e.From === s.Name),
          'To',
        ),
    },
    {
      header: 'Needed by',
      cell: (s) =>
        names(
          graph.Edges.filter((e) => e.To === s.Name),
          'From',
        ),
    },
    {
      header: 'Impact',
      hideHeader: true,
      align: 'right',
      cell: ({ Name }) => (
        <Button
          small
          variant={Name === selected ? 'primary' : undefined}
          label={`Show impact of ${Name}`}
          aria-pressed={Name === selected}
          onClick={() => onSelect(Name === selected ? '' : Name)}
        >
          Show impact
        </Button>
      ),
    },
  ];
  const rows = [...graph.Services].sort((a, b) => a.Name.localeCompare(b.Name));
  return <Table label="Dependencies" columns={columns} rows={rows} rowKey={(s) => s.Name} />;
}

function Impact({ selected, impact }: { selected?: string; impact: Resource<Graph> }) {
  const actions = selected !== undefined && (
    <>
      <LinkButton small href={href(['dependencies'], { service: selected })}>
        Focus graph
      </LinkButton>
      <LinkButton small href={href(['services', selected])}>
        Open service
      </LinkButton>
    </>
  );
  const cause = selected ?? 'a critical service';
  return (
    <Card
      title={selected === undefined ? 'Current impact' : `Impact if ${selected} fails`}
      actions={actions}
    >
      <Async resource={impact} skeletonRows={1}>
        {({ Services, Impacted: total }) => {
          const listed = Services.filter((service) => service.Impacted);
          const verb = total === 1 ? 'depends' : 'depend';
          return (
            <>
              <p role="status">
                {total === 0
                  ? `No service depends on ${cause}.`
                  : `${plural(total, 'service')} ${verb} on ${cause}, directly or indirectly.`}
                {total > listed.length && ` ${formatCount(total - listed.length)} not listed.`}
              </p>
              {listed.length > 0 && (
                <ul class="deps-impacted" aria-label="Impacted services">
                  {listed.map(({ Name, Status }) => (
                    <li key={Name}>
                      <StatusIcon status={Status} size={14} />
                      <a class="truncate" title={Name} href={href(['services', Name])}>
                        {Name}
                      </a>
                    </li>
                  ))}
                </ul>
              )}
            </>
          );
        }}
      </Async>
    </Card>
  );
}

/** The whole graph, or the part around `service`, with the impact of the selected service. */
export default function Dependencies({ service }: { service?: string }) {
  const [view, setView] = useQueryParam('view', 'graph');
  const [picked, pick] = useQueryParam('selected');
  const resource = useLive<Graph>(graphPath(service));
  const graph = resource.data;
  const wanted = picked || service;
  const selected =
    wanted && (graph?.Services.find((s) => sameName(s.Name, wanted))?.Name ?? wanted);
  // The drawn part of the graph may lack dependents, so the agent determines the impact.
  const other = useLive<Graph>(picked && picked !== service ? graphPath(picked) : null);
  const impact = picked && picked !== service ? other : resource;
  const impacted = new Set([
    ...(impact.data?.Services.filter((s) => s.Impacted).map((s) => s.Name) ?? []),
    ...(graph && selected ? dependents(graph.Edges, selected) : []),
  ]);

  const empty = graph?.Edges.length === 0 && !graph.Truncated;
  const dense = (graph?.Edges.length ?? 0) > MAX_DRAWN_EDGES;
  const View = dense || view === 'table' ? GraphTable : Diagram;
  const shown = graph && !empty;
  return (
    <>
      {graph?.Truncated && (
        <Notice title="The graph is truncated.">
          It shows {plural(graph.Services.length, 'service')},{' '}
          {service ? `those nearest to ${service}` : 'failing ones'} first, and only the
          dependencies between them. Focus on a service to see its surroundings.
        </Notice>
      )}
      {dense && (
        <Notice>There are too many dependencies to draw, so they are shown as a table.</Notice>
      )}
      <Card
        title={
          shown &&
          `${plural(graph.Services.length, 'service')}, ${plural(graph.Edges.length, 'dependency', 'dependencies')}`
        }
        description="Select a service to see what its failure would impact"
        actions={
          shown &&
          !dense && <Segmented label="View" options={VIEWS} value={view} onChange={setView} />
        }
        flush
      >
        <Async resource={resource} requires="service:read" skeletonRows={8}>
          {(graph) =>
            empty ? (
              <Empty icon={Workflow} title="No dependencies">
                Declare them in an instance's metadata: <code>"depends-on": "db, cache"</code>. The
                upstreams of sidecar proxies appear here too.
              </Empty>
            ) : (
              <View graph={graph} selected={selected} impacted={impacted} onSelect={pick} />
            )
          }
        </Async>
      </Card>
      {shown && <Impact selected={selected} impact={impact} />}
    </>
  );
}
