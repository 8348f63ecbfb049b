import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import { useTheme } from '../../lib';
import { formatTime, formatValue, summarize, type ChartData } from './charts';
import './metrics.css';
import { plotData, plotOptions } from './plot';

const HEIGHT = 190;

interface Props {
  chart: ChartData;
  /** The lines of `chart` that the user has not hidden. */
  shown: ChartData;
  onToggle: (label: string) => void;
}

/** A plot, and a legend with the values at the cursor or else the latest. */
export function Chart({ chart, shown, onToggle }: Props) {
  const host = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(undefined);
  const latest = useRef(shown);
  latest.current = shown;
  const [cursor, setCursor] = useState<number | null>();
  const theme = useTheme();
  const labels = shown.lines.map((line) => line.label).join();

  useLayoutEffect(() => {
    const element = host.current!;
    const options: uPlot.Options = {
      ...plotOptions(latest.current, element.clientWidth, HEIGHT),
      cursor: { y: false, drag: { x: false }, points: { size: 7 }, sync: { key: 'metrics' } },
      hooks: { setCursor: [(self) => setCursor(self.cursor.idx)] },
    };
    const current = (plot.current = new uPlot(options, plotData(latest.current), element));
    const observer = new ResizeObserver(() =>
      current.setSize({ width: element.clientWidth, height: HEIGHT }),
    );
    observer.observe(element);
    return () => {
      observer.disconnect();
      current.destroy();
    };
  }, [theme, labels]);
  useLayoutEffect(() => plot.current!.setData(plotData(latest.current)), [chart.times]);

  const index = Math.min(cursor ?? Infinity, chart.times.length - 1);
  const blank = shown.lines.every(({ values }) => values.every((value) => value === null));
  return (
    <div>
      <div class="metrics-plot" role="img" aria-label={summarize(chart)}>
        <div ref={host} style={{ height: `${HEIGHT}px` }} />
        {blank && <span class="muted">No samples in this range</span>}
      </div>
      <div class="metrics-legend" role="group" aria-label={`${chart.title} series`}>
        {chart.lines.map((line) => (
          <button
            key={line.label}
            type="button"
            aria-pressed={shown.lines.includes(line)}
            onClick={() => onToggle(line.label)}
          >
            <i style={{ background: `var(${line.color})` }} />
            <span>{line.label}</span> <strong>{formatValue(line.values[index], chart.unit)}</strong>
          </button>
        ))}
        <span class="muted">{formatTime(chart.times[index]!, chart.period)}</span>
      </div>
    </div>
  );
}
