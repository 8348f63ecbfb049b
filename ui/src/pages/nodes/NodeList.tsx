import { Server } from 'lucide-preact';
import {
  Async,
  Card,
  FilterBar,
  PageHeader,
  Pager,
  StatusBadge,
  Table,
  Tag,
  type Column,
} from '../../components';
import { apiPath, formatCount, href, usePaged } from '../../lib';
import { useLeader } from '../overview/leader';
import { CheckSummary } from '../services/Checks';
import { toneOf, type Node } from '../services/model';
import {
  ActiveFilters,
  ListControls,
  NoMatches,
  NoneVisible,
  useListQuery,
} from '../services/parts';

export function NodeList() {
  const { query, filtered } = useListQuery('node-meta');
  const nodes = usePaged<Node>(apiPath('/v1/browse/nodes', query));
  const leader = useLeader().name;
  const columns: Column<Node>[] = [
    {
      header: 'Node',
      width: '26%',
      cell: ({ Node, Agent }) => (
        <span class="row">
          <a href={href(['nodes', Node])}>{Node}</a>
          {Node === leader && <Tag>leader</Tag>}
          {!Agent && <Tag>no agent</Tag>}
        </span>
      ),
    },
    { header: 'Status', cell: (node) => <StatusBadge status={toneOf(node)} /> },
    { header: 'Address', width: '18%', cell: (node) => <span class="mono">{node.Address}</span> },
    { header: 'Checks', width: '32%', cell: (node) => <CheckSummary checks={node.Checks} /> },
    { header: 'Instances', align: 'right', cell: (node) => formatCount(node.Services) },
  ];
  const empty = filtered ? (
    <NoMatches noun="nodes" />
  ) : (
    <NoneVisible icon={Server} noun="nodes" command="join" />
  );
  return (
    <>
      <PageHeader title="Nodes" />
      <FilterBar>
        <ListControls noun="nodes" placeholder="Search by name, address or metadata" />
      </FilterBar>
      <ActiveFilters name="node-meta" label="metadata" />
      <Card flush>
        <Async resource={nodes} empty={empty} requires="node:read" skeletonRows={8}>
          {(rows) => <Table label="Nodes" columns={columns} rows={rows} rowKey={(n) => n.Node} />}
        </Async>
        <Pager paged={nodes} />
      </Card>
    </>
  );
}
