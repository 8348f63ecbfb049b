import { expect, it } from 'vitest';
import { mockApi, renderAt, requestsTo, screen } from '../../test';
import Routing from './Routing';
import Upstreams from './Upstreams';

it('lists each upstream once, and adds inferred ones for a transparent proxy', async () => {
  const ServiceProxy = {
    Mode: 'transparent',
    Upstreams: [
      { DestinationName: '*' },
      { DestinationName: '<i>db</i>', Datacenter: 'dc2', LocalBindSocketPath: '/db.sock' },
      { DestinationName: 'near', DestinationType: 'prepared_query', LocalBindPort: 9 },
    ],
  };
  mockApi({
    '/v1/catalog/connect/web': [{ ServiceProxy }, { ServiceProxy }],
    '/v1/mesh/upstreams/web': [
      { DestinationName: 'bank', Destination: { Addresses: ['example.com'], Port: 443 } },
    ],
    '/v1/mesh/peers': [
      {
        Name: 'east',
        Imported: [{ Name: 'api', Namespace: 'shop', InMesh: true }, { Name: 'plain' }],
      },
    ],
  });
  renderAt('/ui/dc1/services/web/upstreams?ns=team', <Upstreams service="web" />);
  await screen.findByText('peer:east/shop/api');
  expect(
    screen
      .getAllByRole('cell')
      .map((cell) => cell.textContent)
      .join('|'),
  ).toBe(
    '<i>db</i> in dc2|/db.sock|Explain|near (prepared query)|127.0.0.1:9||' +
      'default/bank|example.com:443|Explain|peer:east/shop/api||',
  );
});

it('does not create the CA to show the routing of an unused mesh', async () => {
  const Chain = {
    StartNode: 'r',
    Nodes: { r: { Resolver: { Target: 't' } } },
    Targets: { t: { Service: 'web', Peer: 'east' } },
  };
  mockApi({ '/v1/mesh/services': [], '/v1/discovery-chain/web': { Chain } });
  const { user } = renderAt('/ui/dc1/services/web/routing', <Routing service="web" />);
  const show = await screen.findByText('Show the routing');
  expect(requestsTo('/v1/discovery-chain/web')).toEqual([]);
  await user.click(show);
  await screen.findByRole('row', { name: 'All traffic 100% peer:east/default/web –' });
});
