import { Download } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Button, Card, Pager, Table, toast, useLocalPages, type Column } from '../../components';
import { download, downloadCsv, errorText } from '../../lib';
import { Chart } from './Chart';
import { csvRows, formatTime, formatValue, type ChartData } from './charts';
import { renderPng } from './plot';

function Samples({ chart: { title, unit, times, lines, period } }: { chart: ChartData }) {
  const paged = useLocalPages(times.map((_, i) => i).reverse(), 8);
  const columns: Column<number>[] = [
    { header: 'Time', cell: (i) => formatTime(times[i]!, period) },
    ...lines.map(({ label, values }): Column<number> => ({
      header: label,
      align: 'right',
      cell: (i) => formatValue(values[i], unit),
    })),
  ];
  return (
    <>
      <Table label={title} columns={columns} rows={paged.rows} rowKey={(i) => times[i]!} />
      <Pager paged={paged} label={`${title} pages`} />
    </>
  );
}

/** A file name that includes the node and the time of the last sample. */
export function fileName(node: string, title: string, times: number[]): string {
  const time = new Date(times.at(-1)! * 1000).toISOString().replace(/[-:]|\.000/g, '');
  return `${`${node}-${title}`.toLowerCase().replace(/[^\w-]+/g, '-')}-${time}`;
}

interface Props {
  chart: ChartData;
  node: string;
  dc: string;
  asTable: boolean;
}

export function ChartCard({ chart, node, dc, asTable }: Props) {
  const [hidden, setHidden] = useState<string[]>([]);
  const shown = { ...chart, lines: chart.lines.filter(({ label }) => !hidden.includes(label)) };
  function toggle(label: string) {
    if (hidden.includes(label)) setHidden(hidden.filter((other) => other !== label));
    else if (shown.lines.length > 1) setHidden([...hidden, label]);
  }

  const name = fileName(node, chart.title, chart.times);
  const save = {
    CSV: () => downloadCsv(`${name}.csv`, csvRows([chart])),
    PNG: () =>
      renderPng(shown, `${node} in ${dc}`).then(
        (image) => download(`${name}.png`, image, 'image/png'),
        (error) => toast.error(errorText(error)),
      ),
  };
  const actions = Object.entries(save).map(([format, onClick]) => (
    <Button
      key={format}
      small
      variant="ghost"
      icon={Download}
      label={`Export ${chart.title} as ${format}`}
      onClick={onClick}
    >
      {format}
    </Button>
  ));
  return (
    <Card title={chart.title} description={chart.description} actions={actions} flush>
      {asTable ? <Samples chart={chart} /> : <Chart {...{ chart, shown }} onToggle={toggle} />}
    </Card>
  );
}
