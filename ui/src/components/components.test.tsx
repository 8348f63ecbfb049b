import { expect, it, vi } from 'vitest';
import * as ui from '.';
import { ApiError, type Resource } from '../lib';
import { EMPTY } from '../lib/follow';
import { findEditor, renderAt, screen, waitFor } from '../test';
import { render } from '@testing-library/preact';

const URL = '/ui/dc1/overview';
const failed = (status: number, text = '') => ({ error: new ApiError(status, text) });

it.each<[string, Partial<Resource<string[]>>]>([
  ['Nothing to show', { data: [] }],
  ['May be out of date', { data: ['a'], stale: true }],
  ['ACLs hide some results', { data: ['a'], filtered: true }],
  ['Log in with an ACL token', failed(403)],
  ['Your token is not valid', failed(403, 'ACL not found')],
  ['ACLs are disabled', failed(401, 'ACL support disabled')],
  ['Not found', failed(404)],
  ['Cannot reach the agent', failed(0)],
  ['No cluster leader', failed(500, 'No cluster leader')],
  ['<b>bad</b>', failed(400, '<b>bad</b>')],
])('shows the state %j', (text, state) => {
  const resource = { ...EMPTY, loading: false, refresh() {}, ...state };
  const { container } = renderAt(URL, <ui.Async resource={resource}>{(data) => data}</ui.Async>);
  expect(container.textContent).toContain(text);
});

it('states every status in text', () => {
  renderAt(
    URL,
    <>
      <ui.HealthBar passing={1200} warning={0} critical={1} />
      <ui.StatusBadge status="constructor" />
      <ui.Stat label="Nodes" value={3} tone="warning" />
    </>,
  );
  screen.getByRole('img', { name: '1 critical, 1,200 passing' });
  screen.getByRole('img', { name: 'Warning' });
  screen.getByText('Unknown');
});

it('renders tables, tags and details as text', () => {
  const columns = [
    { header: 'Tags', cell: (tag: string) => <ui.Tags tags={[tag, 'b']} max={1} /> },
  ];
  const { container } = renderAt(
    URL,
    <ui.Card title="Title">
      <ui.Table label="Services" rows={['<img>']} rowKey={String} columns={columns} />
      <ui.KeyValues
        items={[['Zero', 0], false, ['Never', <ui.RelativeTime time="0001-01-01T00:00:00Z" />]]}
      />
    </ui.Card>,
  );
  expect(screen.getByRole('cell').textContent).toBe('<img>+1 more');
  expect(container.querySelector('dl')!.textContent).toBe('Zero0Never–');
});

it('confirms only after the required text, and stays open after a failure', async () => {
  const onConfirm = vi.fn().mockRejectedValueOnce(new Error('Permission denied'));
  const onClose = vi.fn();
  const { user } = renderAt(
    URL,
    <ui.Confirm
      title="Delete"
      confirmLabel="Delete 2 keys"
      requireText="a/"
      {...{ onConfirm, onClose }}
    >
      2 keys
    </ui.Confirm>,
  );
  await user.keyboard('a{Enter}');
  expect(onConfirm).not.toHaveBeenCalled();
  await user.keyboard('/{Enter}');
  await screen.findByText('Permission denied');
  expect(onClose).not.toHaveBeenCalled();
  await user.click(screen.getByText('Delete 2 keys'));
  await waitFor(() => expect(onClose).toHaveBeenCalled());
});

it('reports a search once after typing', async () => {
  const onChange = vi.fn();
  const { user } = renderAt(URL, <ui.SearchInput label="Search" value="" onChange={onChange} />);
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  await user.type(screen.getByLabelText('Search'), 'web');
  vi.runAllTimers();
  expect(onChange.mock.calls).toEqual([['web']]);
});

it('copies text and reports a denied clipboard', async () => {
  const { user } = renderAt(URL, <ui.CodeBlock label="output" text="a b" />);
  await user.click(screen.getByLabelText('Copy output'));
  expect(await navigator.clipboard.readText()).toBe('a b');
  vi.spyOn(navigator.clipboard, 'writeText').mockRejectedValue(new Error());
  await user.click(screen.getByLabelText('Copy output'));
  await user.click(await screen.findByLabelText('Dismiss'));
  expect(screen.getByRole('log').textContent).toBe('');
});

it('offers a reload when a chunk is missing or a page throws', async () => {
  vi.spyOn(console, 'error').mockImplementation(() => {});
  const Missing = ui.lazy<object>(() => Promise.reject(new Error('404')));
  const Broken = () => {
    throw new Error('broken');
  };
  renderAt(URL, <Missing />);
  await screen.findByText(/may have been upgraded/);
  const { rerender } = render(
    <ui.ErrorBoundary resetKey={1}>
      <Broken />
    </ui.ErrorBoundary>,
  );
  await screen.findByText('broken');
  rerender(<ui.ErrorBoundary resetKey={2}>recovered</ui.ErrorBoundary>);
  await screen.findByText('recovered');
});

it('edits text without changing line endings or echoing new values', async () => {
  const onChange = vi.fn();
  const props = {
    label: 'Value',
    onChange,
    diagnostics: [{ message: 'bad', line: 99, column: 99 }],
  };
  const { rerender } = render(<ui.Editor {...props} value="old" />);
  const editor = await findEditor('Value');
  rerender(<ui.Editor {...props} language="json" value={'a\r\nb\n'} />);
  expect(editor.text()).toBe('a\r\nb\n');
  await editor.replace('c\r\n');
  expect(onChange.mock.calls).toEqual([['c\r\n']]);
  expect(editor.view.contentDOM.getAttribute('aria-label')).toBe('Value');
});

it('shows removed and added lines', async () => {
  render(<ui.Diff label="Changes" before={'a\nold'} after={'a\nnew'} />);
  const { view } = await findEditor('Changes');
  expect(view.dom.querySelector('del')?.textContent).toBe('old');
  expect(view.dom.querySelector('ins')?.textContent).toBe('new');
});
