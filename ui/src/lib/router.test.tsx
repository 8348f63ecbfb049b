import { expect, it, onTestFinished, vi } from 'vitest';
import { act, renderAt, screen } from '../test';
import {
  href,
  kvHref,
  navigate,
  queryString,
  route,
  useLeaveGuard,
  useQueryList,
  useQueryParam,
} from './router';

const NAMES = [
  'a/b',
  '100%',
  '%2F',
  'a#b?c',
  'a b+c',
  '.',
  '..',
  '',
  '~',
  '~.',
  '~x',
  '...',
  '日本',
  'a\\b',
  'a\u00a0%\n',
  '~:%41',
];

it.each(NAMES)('keeps the name %j through a URL', (name) => {
  navigate(href(['services', name, 'instances', name], { q: name }));
  expect(route.get().params).toEqual([name, 'instances', name]);
  expect(route.get().query.get('q') ?? '').toBe(name);
});

it('keeps unprintable characters, which the agent rejects, out of the decoded path', () => {
  expect(decodeURIComponent(kvHref('a b/\u00a0\t'))).toBe('/ui/dc1/kv/a b/~:%C2%A0%09/edit');
});

it('distinguishes keys from folders', () => {
  expect(['', 'a/edit/', 'a', '/a//..'].map((key) => kvHref(key))).toEqual([
    '/ui/dc1/kv/',
    '/ui/dc1/kv/a/edit/',
    '/ui/dc1/kv/a/edit',
    '/ui/dc1/kv/~/a/~/~../edit',
  ]);
});

it('follows the base element and tolerates a stray percent sign', () => {
  const base = document.head.appendChild(document.createElement('base'));
  onTestFinished(() => base.remove());
  base.setAttribute('href', '/a/b/');
  navigate('/a/b/dc2/nodes/50%');
  expect(route.get()).toMatchObject({ dc: 'dc2', section: 'nodes', params: ['50%'] });
  expect(href(['kv'])).toBe('/a/b/dc2/kv');
  navigate(href(['api']));
  expect(location.pathname).toBe('/a/b/api');
  expect(route.get()).toMatchObject({ dc: '', section: 'api' });
});

it('builds query strings', () => {
  expect(queryString({ a: 0, b: '', c: true, d: false, e: ['x', 'y&'], f: null })).toBe(
    '?a=0&c&e=x&e=y%26',
  );
});

it('keeps filters in the query string', async () => {
  function Filters() {
    const [sort, setSort] = useQueryParam('sort', 'health');
    const [tags, setTags] = useQueryList('tag');
    const change = () => {
      setSort('health');
      setTags([...tags, 'b']);
    };
    return <button onClick={change}>{sort}</button>;
  }
  const { user } = renderAt('/ui/dc1/services?sort=name&tag=a', <Filters />);
  await user.click(screen.getByText('name'));
  expect(location.search).toBe('?tag=a&tag=b');
  screen.getByText('health');
});

it('confirms before a link discards a draft', async () => {
  function Draft() {
    useLeaveGuard(true);
    return <a href={href(['nodes'])}>Nodes</a>;
  }
  const confirm = vi.fn().mockReturnValueOnce(false).mockReturnValue(true);
  vi.stubGlobal('confirm', confirm);
  const { user } = renderAt('/ui/dc1/kv', <Draft />);
  await act(() => navigate('/ui/dc1/kv?tab=history'));
  expect(confirm).not.toHaveBeenCalled();
  await user.click(screen.getByText('Nodes'));
  expect(route.get().section).toBe('kv');
  await user.click(screen.getByText('Nodes'));
  expect(route.get().section).toBe('nodes');
});
