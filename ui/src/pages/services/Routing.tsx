import { Waypoints } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Async, Button, Card, Empty, LinkButton, Table, type Column } from '../../components';
import { useLive } from '../../lib';
import { entryHref, entryNeeds } from '../config/model';
import {
  HEADER_MATCHES,
  PATH_MATCHES,
  type HeaderMatch,
  type HttpMatch,
} from '../intentions/model';
import { ServiceLink } from '../mesh/name';

interface Route {
  Match?: { HTTP?: HttpMatch & { QueryParam?: HeaderMatch[] } };
  Destination?: { PrefixRewrite?: string };
}

interface Target {
  Service: string;
  ServiceSubset?: string;
  Namespace?: string;
  Datacenter?: string;
  Peer?: string;
  Subset?: { Filter?: string };
}

interface ChainNode {
  Routes?: { Definition: Route; NextNode: string }[];
  Splits?: { Weight: number; NextNode: string }[];
  Resolver?: { Target: string; Failover?: { Targets: string[] } };
}

interface Chain {
  Protocol: string;
  StartNode: string;
  Nodes: Record<string, ChainNode>;
  Targets: Record<string, Target>;
}

/** One way through the chain. */
interface Path {
  route: string;
  weight: number;
  target: Target;
  failover: Target[];
}

function describe({ Match, Destination }: Route): string {
  const http = Match?.HTTP ?? {};
  const field = (noun: string) => (match: HeaderMatch) => {
    const how = HEADER_MATCHES.find((key) => match[key]);
    const test = how ? `${how.toLowerCase()} ${match[how]}` : 'present';
    return `${noun} ${match.Name} ${match.Invert ? 'not ' : ''}${test}`;
  };
  const parts = [
    http.Methods?.join(' or '),
    ...PATH_MATCHES.map((key) => http[key] && `path ${key.slice(4).toLowerCase()} ${http[key]}`),
    ...(http.Header ?? []).map(field('header')),
    ...(http.QueryParam ?? []).map(field('query')),
    Destination?.PrefixRewrite && `rewritten to ${Destination.PrefixRewrite}`,
  ];
  return parts.filter(Boolean).join(', ') || 'all requests';
}

function pathsOf(chain: Chain, id = chain.StartNode, route = 'All traffic', weight = 100): Path[] {
  const { Routes, Splits, Resolver } = chain.Nodes[id]!;
  if (Routes)
    return Routes.flatMap((r, i) =>
      pathsOf(chain, r.NextNode, `${i + 1}. ${describe(r.Definition)}`),
    );
  if (Splits) return Splits.flatMap((s) => pathsOf(chain, s.NextNode, route, s.Weight ?? 0));
  const failover = (Resolver!.Failover?.Targets ?? []).map((target) => chain.Targets[target]!);
  return [{ route, weight, target: chain.Targets[Resolver!.Target]!, failover }];
}

const showTarget = (t: Target, i = 0) => (
  <div key={i} class="catalog-target">
    <ServiceLink name={t.Service} ns={t.Namespace} peer={t.Peer} dc={t.Datacenter} />
    {t.ServiceSubset && (
      <div class="muted small">
        subset {t.ServiceSubset}
        {t.Subset?.Filter && `: ${t.Subset.Filter}`}
      </div>
    )}
  </div>
);

const COLUMNS: Column<Path>[] = [
  { header: 'Route', width: '35%', cell: (path) => path.route },
  { header: 'Share', width: '10%', cell: (path) => `${path.weight}%` },
  { header: 'Target', cell: (path) => showTarget(path.target) },
  {
    header: 'Failover',
    cell: ({ failover }) => (failover.length ? <div>{failover.map(showTarget)}</div> : '–'),
  },
];

/** The compiled discovery chain. */
export default function Routing({ service }: { service: string }) {
  // Compiling a chain creates the CA, so a cluster without a mesh waits for the user.
  const mesh = useLive<string[]>('/v1/mesh/services');
  const [wanted, setWanted] = useState(false);
  const shown = wanted || !!mesh.data?.length;
  const found = useLive<{ Chain: Chain }>(
    shown ? `/v1/discovery-chain/${encodeURIComponent(service)}` : null,
  );
  const chain = found.data?.Chain;
  const paths = chain ? pathsOf(chain) : [];
  const unused = (
    <Empty
      icon={Waypoints}
      title="No services in the mesh"
      action={<Button onClick={() => setWanted(true)}>Show the routing</Button>}
    >
      Showing the routing creates the mesh CA if it does not exist.
    </Empty>
  );
  return (
    <>
      <Card
        title="Discovery chain"
        description={chain && `Protocol ${chain.Protocol}. The first matching route applies.`}
        flush
      >
        <Async<unknown> resource={shown ? found : mesh} empty={unused} requires="service:read">
          {() => (
            <Table label="Routes" columns={COLUMNS} rows={paths} rowKey={(p) => paths.indexOf(p)} />
          )}
        </Async>
      </Card>
      <div class="row">
        {['defaults', 'router', 'splitter', 'resolver'].map((kind) => (
          <LinkButton
            key={kind}
            needs={entryNeeds(`service-${kind}`, service)}
            href={entryHref(`service-${kind}`, service)}
          >
            Edit {kind}
          </LinkButton>
        ))}
      </div>
    </>
  );
}
