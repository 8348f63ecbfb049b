import type uPlot from 'uplot';
import { beforeEach, expect, it, vi } from 'vitest';
import Metrics from '.';
import { setTheme } from '../../lib/theme';
import {
  act,
  captureDownloads,
  mockApi,
  renderAt,
  reply,
  requestsTo,
  screen,
  waitFor,
  within,
} from '../../test';

// The test DOM has no canvas, so the plot only records what it is given.
const { plots, FakePlot } = vi.hoisted(() => {
  class FakePlot {
    ctx = { canvas: { width: 0 } };
    constructor(
      public options: uPlot.Options,
      public data: uPlot.AlignedData,
    ) {
      this.ctx.canvas.width = options.width * 2;
      plots.push(this);
    }
    setData(data: uPlot.AlignedData) {
      this.data = data;
    }
    setSize() {}
    destroy() {
      plots.splice(plots.indexOf(this), 1);
    }
  }
  const plots: FakePlot[] = [];
  return { plots, FakePlot };
});
vi.mock('uplot', () => ({ default: FakePlot }));

const PATH = '/v1/agent/metrics/history';
const history = {
  Node: 'server-1',
  Interval: 2,
  Times: [1_800_000_000, 1_800_000_002, 1_800_000_004],
  Series: {
    write_latency_p50: [0.001, null, 0.002],
    write_latency_p99: [0.05, null, 0.004],
    store_bytes: [1024, 2048, 3072],
  },
};
const open = (query = '') => renderAt(`/ui/dc1/metrics${query}`, <Metrics />);
const legend = () => screen.findByRole('group', { name: 'Write latency series' });

beforeEach(() => mockApi({ [PATH]: history }));

it('plots the series that the agent has, with gaps and a text alternative', async () => {
  open();
  await screen.findByRole('img', {
    name: /^Write latency chart.*p99: last 4 ms, minimum 4 ms, maximum 50 ms/,
  });
  expect(screen.getAllByRole('heading', { level: 2 }).map((h) => h.textContent)).toEqual([
    'Write latency',
    'Store size',
  ]);
  expect(plots[0]!.data).toEqual([history.Times, [0.001, null, 0.002], [0.05, null, 0.004]]);
  expect(screen.getByRole('group', { name: 'Current values' }).textContent).toBe(
    'Write latency, p994 msPeak 50 msStore size3 KiBPeak 3 KiB',
  );
});

it('follows new samples until paused', async () => {
  vi.useFakeTimers({ shouldAdvanceTime: true });
  const { user } = open();
  await legend();
  mockApi({ [PATH]: { ...history, Series: { ...history.Series, store_bytes: [1, 2, 9] } } });
  await act(async () => void (await vi.advanceTimersByTimeAsync(2100)));
  await waitFor(() => expect(plots[1]!.data[1]).toEqual([1, 2, 9]));
  await user.click(screen.getByText('Pause'));
  await vi.advanceTimersByTimeAsync(100);
  const count = requestsTo(PATH).length;
  await vi.advanceTimersByTimeAsync(30_000);
  expect(requestsTo(PATH)).toHaveLength(count);
});

it('keeps the range in the URL and ignores an unknown one', async () => {
  const { user } = open('?range=forever');
  await legend();
  await user.click(screen.getByText('6 h'));
  expect(location.search).toBe('?range=6h');
  await waitFor(() =>
    expect(requestsTo(PATH).map(({ query }) => query.get('range'))).toEqual(['5m', '6h']),
  );
});

it('shows the values at the cursor, and hides series except the last', async () => {
  const { user } = open();
  const group = within(await legend());
  const move = (idx: number | null) =>
    act(() => plots[0]!.options.hooks!.setCursor![0]!({ cursor: { idx } } as uPlot));
  await move(0);
  group.getByRole('button', { name: 'p99 50 ms' });
  await move(1);
  group.getByRole('button', { name: 'p99 –' });
  await move(null);
  await user.click(group.getByRole('button', { name: 'p99 4 ms' }));
  await user.click(group.getByRole('button', { name: 'p50 2 ms' }));
  expect(plots.at(-1)!.data).toEqual([history.Times, [0.001, null, 0.002]]);
  await user.click(group.getByRole('button', { pressed: false }));
  expect(plots.at(-1)!.data).toHaveLength(3);
});

it('repaints in a new theme and releases its plots', async () => {
  const { unmount } = open();
  await legend();
  document.documentElement.style.setProperty('--chart-1', '#123456');
  await act(() => setTheme('dark'));
  expect(plots.map((plot) => plot.options.series[1]!.stroke)).toEqual(['#123456', '#123456']);
  unmount();
  setTheme('system');
  expect(plots).toHaveLength(0);
});

it('lists samples as tables, newest first and in pages', async () => {
  const Times = Array.from({ length: 9 }, (_, i) => 1_800_000_000 + i);
  mockApi({ [PATH]: { ...history, Times, Series: { keys: Times.map((_, i) => i) } } });
  const { user } = open('?view=tables');
  const table = await screen.findByRole('table', { name: 'Stored objects' });
  const values = () => [...table.querySelectorAll('td.right')].map((td) => td.textContent).join('');
  expect(values()).toBe('87654321');
  await user.click(screen.getByText('Next'));
  expect(values()).toBe('0');
});

it('exports unrounded values as CSV', async () => {
  const files = captureDownloads();
  const { user } = open();
  await user.click(await screen.findByLabelText('Export Store size as CSV'));
  await user.click(screen.getByText('Export CSV'));
  expect(files.map(({ name }) => name)).toEqual([
    'server-1-store-size-20270115T080004Z.csv',
    'server-1-metrics-20270115T080004Z.csv',
  ]);
  expect((await files[1]!.blob.text()).trim().split('\r\n').slice(0, 3)).toEqual([
    'Time,Write latency: p50 (seconds),Write latency: p99 (seconds),Store size: Store (bytes)',
    '2027-01-15T08:00:00Z,0.001,0.05,1024',
    '2027-01-15T08:00:02Z,,,2048',
  ]);
});

it('exports a PNG with a background, title and legend, and reports a failure', async () => {
  const files = captureDownloads();
  const context = {
    fillRect: vi.fn(),
    fillText: vi.fn(),
    drawImage: vi.fn(),
    scale() {},
    measureText: () => ({ width: 20 }),
  };
  vi.spyOn(HTMLCanvasElement.prototype, 'getContext').mockReturnValue(context as never);
  const toBlob = vi
    .spyOn(HTMLCanvasElement.prototype, 'toBlob')
    .mockImplementation((done) => done(new Blob(['png'])));
  const { user } = open();
  await user.click(await screen.findByLabelText('Export Write latency as PNG'));
  await waitFor(() => expect(files[0]?.blob.type).toBe('image/png'));
  expect(context.fillRect.mock.calls[0]).toEqual([0, 0, 2000, 960]);
  expect(context.fillRect).toHaveBeenCalledBefore(context.drawImage);
  expect(context.fillText.mock.calls.map(([text]) => text)).toEqual([
    'Write latency',
    expect.stringContaining('server-1 in dc1 · 2027-01-15T08:00:00Z'),
    'p50',
    'p99',
  ]);
  toBlob.mockImplementation((done) => done(null));
  await user.click(screen.getByLabelText('Export Write latency as PNG'));
  await screen.findByText('The browser could not create the image.');
  expect(plots).toHaveLength(2);
});

it('states whose metrics they are in another datacenter', async () => {
  renderAt('/ui/dc2/metrics', <Metrics />, { agent: { Server: false } });
  await screen.findByText(/Only servers have store and replication metrics/);
  screen.getByText('These metrics are not from dc2.');
  screen.getByText(/client agent in dc1/);
  expect(requestsTo(PATH)[0]!.query.has('dc')).toBe(false);
});

it.each([
  ['No samples yet', { ...history, Times: [], Series: { keys: [] } }],
  ['No samples in this range', { ...history, Series: { write_latency_p99: [null, null, null] } }],
  ['agent:read', reply(403, 'Permission denied')],
])('shows "%s"', async (text, response) => {
  mockApi({ [PATH]: response });
  open();
  await screen.findByText(text);
});
