import { describe, expect, it } from 'vitest';
import { mockApi, page, pushLive, renderAt, requestsTo, screen, waitFor, within } from '../../test';
import Page from '.';
import { MAX_DRAWN_EDGES } from './Dependencies';
import { dependents, type Graph } from './graph';
import { BOX, layOut, shapeOf } from './layout';

/** `a>b` means that a depends on b; `a@b` also marks a cycle. */
function graphOf(text: string, impacted: string[] = []): Graph {
  const Edges = text.split(' ').map((edge) => {
    const [From = '', To = ''] = edge.split(/[>@]/);
    return { From, To, Cycle: edge.includes('@') };
  });
  const names = [...new Set(Edges.flatMap(({ From, To }) => [From, To]))];
  const Services = names.map((Name) => ({
    Name,
    Status: 'passing',
    Impacted: impacted.includes(Name),
  }));
  return { Services, Edges, Impacted: impacted.length, Truncated: false };
}

const SHOP = 'shop>api api>db mail>queue queue@mail';
const box = (name: string) =>
  screen.findByRole('button', { name: new RegExp(`^${name},`) }, { timeout: 10_000 });

function show(graph: Graph, query = '', around = graph) {
  mockApi({
    '/v1/browse/dependencies': (request) => (request.query.has('service') ? around : graph),
    '/v1/browse/services': page([]),
  });
  return renderAt(`/ui/dc1/dependencies${query}`, <Page />);
}

it('names the decision on each upstream, in the graph and the table', async () => {
  const graph = graphOf('web>db web>api api>log');
  graph.Edges[0]!.Intention = 'deny';
  graph.Edges[1]!.Intention = 'l7';
  const { user } = show(graph);
  await box('web');
  expect(screen.getByLabelText('web to db: denied').getAttribute('href')).toBe(
    '/ui/dc1/intentions/explain?source=web&destination=db',
  );
  expect(screen.getAllByLabelText(/^\w+ to \w+: /)).toHaveLength(2);
  await user.click(screen.getByRole('button', { name: 'Table' }));
  await screen.findByText('db (denied), api (L7 HTTP permissions)');
});

describe('dependency layout', () => {
  it('finds dependents through cycles', () => {
    expect([...dependents(graphOf('a>b b@c c@b c>d d>e').Edges, 'c')]).toEqual(['b', 'a']);
  });

  it.each(['a>b', ''])('puts services without a drawn edge in a grid (edges: "%s")', (text) => {
    const loose = Array.from({ length: 70 }, (_, i) => `s${i}`);
    const edges = text ? [text.split('>')] : [];
    const { boxes, width, height } = layOut(JSON.stringify([[...edges.flat(), ...loose], edges]));
    const points = [...boxes.values()];
    expect(new Set(points.map(({ x, y }) => `${x} ${y}`)).size).toBe(70 + 2 * edges.length);
    expect(points.every(({ x, y }) => x < width && y < height)).toBe(true);
    expect(height).toBeLessThan(width);
  });

  it('handles loops and names of object properties', () => {
    const layout = layOut(shapeOf(graphOf('__proto__>constructor constructor@constructor')));
    const [left, right] = [...layout.boxes.values()];
    expect([...layout.boxes.keys()]).toEqual(['__proto__', 'constructor']);
    expect(right!.x - left!.x).toBeGreaterThan(BOX.width);
    expect([...layout.paths.values()].join()).not.toMatch(/NaN|undefined/);
  });
});

describe('dependencies page', () => {
  it('selects with the keyboard and lists impact beyond the drawn graph', async () => {
    const around = { ...graphOf('far>shop shop>api api>db', ['api', 'shop', 'far']), Impacted: 5 };
    const { user } = show(graphOf(SHOP), '', around);
    (await box('db')).focus();
    await user.keyboard('{Enter}');
    await screen.findByText(/5 services depend on db, directly or indirectly. 2 not listed./);
    within(screen.getByRole('list', { name: 'Impacted services' })).getByRole('link', {
      name: 'far',
    });
    expect(location.search).toBe('?selected=db');
    expect((await box('shop')).getAttribute('aria-label')).toBe('shop, passing, impacted');
    expect((await box('queue')).getAttribute('aria-label')).toBe('queue, passing, in a cycle');
    await user.keyboard('{Escape}');
    expect(location.search).toBe('');
  });

  it('keeps positions when health and the order of the response change', async () => {
    const graph = graphOf(SHOP);
    show(graph);
    const positions = () =>
      Promise.all(graph.Services.map(async (s) => (await box(s.Name)).getAttribute('transform')));
    const before = await positions();
    const Services = graph.Services.map((s) => ({ ...s, Status: 'critical' })).reverse();
    await waitFor(() =>
      pushLive('/v1/browse/dependencies', {
        ...graph,
        Services,
        Edges: [...graph.Edges].reverse(),
      }),
    );
    await screen.findByRole('button', { name: 'db, critical' });
    expect(await positions()).toEqual(before);
  });

  it('zooms and fits', async () => {
    const { user } = show(graphOf(SHOP));
    await box('db');
    const width = () =>
      Number(screen.getByRole('group', { name: 'Dependency graph' }).getAttribute('width'));
    const fitted = width();
    await user.click(screen.getByRole('button', { name: 'Zoom in' }));
    expect(width()).toBeGreaterThan(fitted);
    await user.click(screen.getByRole('button', { name: 'Fit' }));
    expect(width()).toBe(fitted);
  });

  it('offers a table, states truncation and focuses on a service', async () => {
    const { user } = show({ ...graphOf(SHOP), Truncated: true }, '?view=table');
    await screen.findByRole('row', { name: /^queue Passing mail \(cycle\) mail/ });
    screen.getByText('The graph is truncated.');
    await user.click(screen.getByRole('button', { name: 'Show impact of db' }));
    await screen.findByRole('row', { name: /^shop impacted/ });
    await user.type(screen.getByLabelText('Focus on a service'), 'API{Enter}');
    await screen.findByRole('heading', { name: 'Impact if api fails' });
    expect(requestsTo('/v1/browse/dependencies').at(-1)!.query.get('service')).toBe('API');
  });

  it('draws up to the edge limit and then uses the table', async () => {
    const star = (count: number) =>
      graphOf(
        Array.from({ length: count }, (_, i) => `a${i % 20}>b${Math.floor(i / 20)}`).join(' '),
      );
    show(star(MAX_DRAWN_EDGES));
    await screen.findByLabelText('Dependency graph', {}, { timeout: 10_000 });
    await waitFor(() => pushLive('/v1/browse/dependencies', star(MAX_DRAWN_EDGES + 1)));
    await screen.findByText(/too many dependencies to draw/);
    expect(screen.queryByLabelText('Dependency graph')).toBeNull();
  });

  it('explains how to declare dependencies', async () => {
    show({ Services: [], Edges: [], Impacted: 0, Truncated: false });
    await screen.findByText('No dependencies');
  });
});
