import { Waypoints } from 'lucide-preact';
import { Card, Empty, LinkButton, PagedTable, type Column } from '../../components';
import { apiPath, useLive, useNs } from '../../lib';
import { entryHref } from '../config/model';
import { explainHref } from '../intentions/model';
import { nameText, ServiceLink, type MeshName } from '../mesh/name';
import { hostPort } from './model';

interface Upstream {
  DestinationType?: string;
  DestinationName: string;
  DestinationNamespace?: string;
  DestinationPeer?: string;
  Datacenter?: string;
  LocalBindAddress?: string;
  LocalBindPort?: number;
  LocalBindSocketPath?: string;
  VirtualIPs?: string[];
  Destination?: { Addresses: string[]; Port: number };
}

interface Proxy {
  ServiceProxy?: { Mode?: string; Upstreams?: Upstream[] };
}

interface Peer {
  Name: string;
  Imported: { Name: string; Namespace: string; InMesh: boolean }[];
}

interface Row extends MeshName {
  query?: boolean;
  addresses: string[];
}

const toRow = (u: Upstream, ns?: string): Row => ({
  name: u.DestinationName,
  ns: u.DestinationNamespace || ns,
  peer: u.DestinationPeer,
  dc: u.Datacenter,
  query: u.DestinationType === 'prepared_query',
  addresses: u.Destination?.Addresses.map((host) => hostPort(host, u.Destination!.Port)) ??
    u.VirtualIPs ?? [
      u.LocalBindSocketPath || hostPort(u.LocalBindAddress || '127.0.0.1', u.LocalBindPort ?? 0),
    ],
});

const columns = (source?: MeshName): Column<Row>[] => [
  {
    header: 'Upstream',
    width: '40%',
    cell: (row) => (row.query ? `${row.name} (prepared query)` : <ServiceLink {...row} />),
  },
  { header: 'Address', cell: (row) => <span class="mono">{row.addresses.join(', ')}</span> },
  {
    header: 'Actions',
    hideHeader: true,
    align: 'right',
    cell: (row) =>
      source &&
      !row.query &&
      !row.peer && (
        <LinkButton small label={`Explain ${nameText(row)}`} href={explainHref(source, row)}>
          Explain
        </LinkButton>
      ),
  },
];

function Inferred(source: MeshName) {
  const query = { ns: '*', 'source-ns': source.ns };
  const local = useLive<Upstream[]>(
    apiPath(`/v1/mesh/upstreams/${encodeURIComponent(source.name)}`, query),
  );
  const peers = useLive<Peer[]>('/v1/mesh/peers').data ?? [];
  const imported = peers.flatMap(({ Name: peer, Imported }) =>
    Imported.filter((s) => s.InMesh).map((s) => ({
      name: s.Name,
      ns: s.Namespace,
      peer,
      addresses: [],
    })),
  );
  const data = local.data?.map((u) => toRow(u)).concat(imported);
  return (
    <Card
      title="Inferred"
      description="Services that intentions let its transparent proxies call, and those imported from peers"
      flush
    >
      <PagedTable
        label="Inferred upstreams"
        columns={columns(source)}
        resource={{ ...local, data }}
        empty={
          <Empty icon={Waypoints} title="Intentions allow no upstream">
            Create an intention with this service as its source.
          </Empty>
        }
        requires="service:read"
      />
    </Card>
  );
}

function OfSidecars({ service }: { service: string }) {
  const ns = useNs();
  const name = encodeURIComponent(service);
  const proxies = useLive<Proxy[]>(`/v1/catalog/connect/${name}?merge-central-config`);
  const transparent = proxies.data?.some((proxy) => proxy.ServiceProxy?.Mode === 'transparent');
  // Central configuration adds upstreams that only carry settings, and have no listener.
  const rows = proxies.data
    ?.flatMap((proxy) => proxy.ServiceProxy?.Upstreams ?? [])
    .filter((u) => u.LocalBindPort || u.LocalBindSocketPath)
    .map((u) => toRow(u, ns));
  const declared = rows && [...new Map(rows.map((row) => [JSON.stringify(row), row])).values()];
  return (
    <>
      <Card title="Declared" description="Listeners in the registrations of its sidecars" flush>
        <PagedTable
          columns={columns({ name: service, ns })}
          requires="service:read"
          label="Declared upstreams"
          resource={{ ...proxies, data: declared }}
          empty={
            <Empty icon={Waypoints} title="No declared upstreams">
              {proxies.data?.length
                ? "Declare them in the sidecar's registration."
                : 'The service has no sidecar, or your token cannot read it.'}
            </Empty>
          }
        />
      </Card>
      {transparent && <Inferred name={service} ns={ns} />}
    </>
  );
}

function OfGateway({ service, kind }: { service: string; kind: string }) {
  const linked = useLive<{ Service: { Name: string; Namespace?: string }; Port?: number }[]>(
    `/v1/catalog/gateway-services/${encodeURIComponent(service)}`,
  );
  const data = linked.data?.map(({ Service: { Name, Namespace }, Port }) => ({
    name: Name,
    ns: Namespace,
    addresses: Port ? [`:${Port}`] : [],
  }));
  return (
    <Card
      title="Linked services"
      actions={<a href={entryHref(kind, service)}>Edit gateway</a>}
      flush
    >
      <PagedTable
        label="Linked services"
        columns={columns()}
        resource={{ ...linked, data }}
        empty={
          <Empty icon={Waypoints} title="No linked services">
            List services in the gateway's config entry or routes.
          </Empty>
        }
        requires="service:read"
      />
    </Card>
  );
}

export default function Upstreams({ service, kind = '' }: { service: string; kind?: string }) {
  if (/^(api|ingress|terminating)-gateway$/.test(kind))
    return <OfGateway service={service} kind={kind} />;
  return <OfSidecars service={service} />;
}
