import { CircleCheck, KeyRound } from 'lucide-preact';
import { useState } from 'preact/hooks';
import {
  Async,
  Button,
  Card,
  Empty,
  PageHeader,
  Pager,
  RelativeTime,
  Stat,
  StatusBadge,
  Table,
  Tag,
  useLocalPages,
  type Column,
} from '../../components';
import { href, useLive } from '../../lib';
import { INTENTIONS } from '../intentions/model';
import { REJECTIONS, type Report } from './Rejections';

interface Root {
  ID: string;
  Name: string;
  Active: boolean;
  NotAfter: string;
  PrivateKeyType: string;
  PrivateKeyBits: number;
}

const WARNING_MS = 30 * 86_400_000;

/** An inactive root is expected to expire. */
function Validity({ Active, NotAfter }: Root) {
  const left = Date.parse(NotAfter) - Date.now();
  if (!Active) return <Tag>{left > 0 ? 'Previous, still trusted' : 'Previous, expired'}</Tag>;
  if (left <= 0) return <StatusBadge status="critical">Active, expired</StatusBadge>;
  if (left < WARNING_MS) return <StatusBadge status="warning">Active, expires soon</StatusBadge>;
  return <StatusBadge status="passing">Active</StatusBadge>;
}

const ROOT_COLUMNS: Column<Root>[] = [
  {
    header: 'Root',
    width: '45%',
    cell: ({ Name, ID }) => (
      <>
        {Name}
        <div class="muted small mono">{ID}</div>
      </>
    ),
  },
  { header: 'Status', cell: (root) => <Validity {...root} /> },
  {
    header: 'Key',
    optional: true,
    cell: (root) => `${root.PrivateKeyType} ${root.PrivateKeyBits}`,
  },
  {
    header: 'Expires',
    cell: ({ NotAfter }) => (
      <span>
        {NotAfter.slice(0, 10)} (<RelativeTime time={NotAfter} />)
      </span>
    ),
  },
];

const REPORT_COLUMNS: Column<Report>[] = [
  { header: 'Proxy', width: '20%', cell: (row) => row.ProxyID },
  { header: 'Service', cell: ({ Service }) => <a href={href(['services', Service])}>{Service}</a> },
  { header: 'Node', cell: ({ Node }) => <a href={href(['nodes', Node])}>{Node}</a> },
  {
    header: 'Error',
    width: '50%',
    cell: ({ Rejections }) =>
      Rejections.map(({ Type, Message }) => (
        <div key={Type}>
          <Tag>{Type}</Tag> <span class="mono small">{Message}</span>
        </div>
      )),
  },
];

function Roots({ used }: { used: boolean }) {
  // Reading the roots creates the CA, which a visit to this page should not do.
  const [wanted, setWanted] = useState(false);
  const roots = useLive<{ TrustDomain: string; Roots: Root[] }>(
    used || wanted ? '/v1/connect/ca/roots' : null,
  );
  const show = <Button onClick={() => setWanted(true)}>Show the roots</Button>;
  return (
    <Card
      title="CA roots"
      description={roots.data && `Trust domain ${roots.data.TrustDomain}`}
      flush
    >
      {used || wanted ? (
        <Async resource={roots}>
          {({ Roots }) => (
            <Table label="CA roots" columns={ROOT_COLUMNS} rows={Roots} rowKey={({ ID }) => ID} />
          )}
        </Async>
      ) : (
        <Empty icon={KeyRound} title="No service is in the mesh" action={show}>
          Reading the roots creates the certificate authority if it does not exist yet.
        </Empty>
      )}
    </Card>
  );
}

export default function Mesh() {
  const services = useLive<string[]>('/v1/mesh/services');
  const intentions = useLive<unknown[]>(INTENTIONS).data;
  const reports = useLive<Report[]>(REJECTIONS);
  const paged = useLocalPages(reports.data ?? []);
  const rejecting = reports.data?.length;
  return (
    <>
      <PageHeader
        title="Service mesh"
        description="Services and intentions of the selected namespace, and the CA that all namespaces share."
      />
      <Async
        resource={{ ...services, data: services.data && { count: services.data.length } }}
        requires="service:read"
      >
        {({ count }) => (
          <div class="stack">
            <div class="stats">
              <Stat label="Services in the mesh" value={count} href={href(['dependencies'])} />
              <Stat
                label="Intentions"
                value={intentions?.length ?? '–'}
                href={href(['intentions'])}
              />
              <Stat
                label="Proxies with rejections"
                value={rejecting ?? '–'}
                tone={rejecting ? 'warning' : undefined}
              />
            </div>
            <Roots used={count > 0} />
            <Card
              title="Rejected xDS updates"
              description="These proxies still use their previous configuration"
              flush
            >
              <Async
                resource={reports}
                empty={
                  <Empty icon={CircleCheck} title="No rejected updates">
                    Configuration that a proxy refuses appears here.
                  </Empty>
                }
                requires="service:read"
              >
                {() => (
                  <Table
                    label="Rejected xDS updates"
                    columns={REPORT_COLUMNS}
                    rows={paged.rows}
                    rowKey={({ Node, ProxyID }) => JSON.stringify([Node, ProxyID])}
                  />
                )}
              </Async>
              <Pager paged={paged} />
            </Card>
          </div>
        )}
      </Async>
    </>
  );
}
