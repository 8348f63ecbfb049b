import { ChevronLeft, ChevronRight } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { cx } from '../lib/format';
import type { Paged } from '../lib/hooks';
import { Button } from './Button';

export interface Column<T> {
  header: string;
  cell: (row: T) => ComponentChildren;
  align?: 'right';
  width?: string;
  /** Shows the header only to screen readers, as for a column of buttons. */
  hideHeader?: boolean;
  /** Omits the column when the table is narrow. */
  optional?: boolean;
}

interface TableProps<T> {
  label: string;
  columns: Column<T>[];
  rows: readonly T[];
  rowKey: (row: T) => string | number;
}

/** In a narrow container, each row becomes a block that is headed by its first column. */
export function Table<T>({ label, columns, rows, rowKey }: TableProps<T>) {
  const classes = columns.map((c) => cx(c.align, c.optional && 'optional') || undefined);
  return (
    <div class="table">
      <table aria-label={label}>
        <thead>
          <tr>
            {columns.map(({ header, hideHeader, width }, i) => (
              <th key={i} scope="col" class={classes[i]} style={{ width }}>
                {hideHeader ? <span class="sr-only">{header}</span> : header}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={rowKey(row)}>
              {columns.map(({ header, hideHeader, cell }, i) => (
                <td key={i} class={classes[i]} data-label={i && !hideHeader ? header : undefined}>
                  {cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

interface PagerProps {
  paged: Pick<Paged<unknown>, 'page' | 'previous' | 'next'>;
  label?: string;
}

/** Renders nothing if there is only one page. */
export function Pager({ paged: { page, previous, next }, label = 'Pagination' }: PagerProps) {
  if (!previous && !next) return null;
  return (
    <nav class="pager" aria-label={label}>
      <span class="grow muted small" aria-live="polite">
        Page {page}
      </span>
      <Button small icon={ChevronLeft} aria-disabled={!previous} onClick={previous}>
        Previous
      </Button>
      <Button small aria-disabled={!next} onClick={next}>
        Next <ChevronRight size={15} aria-hidden />
      </Button>
    </nav>
  );
}

/** Pages, for `Pager`, over rows that are already loaded. */
export function useLocalPages<T>(all: readonly T[], size = 25) {
  const [wanted, setPage] = useState(1);
  const last = Math.max(1, Math.ceil(all.length / size));
  const page = Math.min(wanted, last);
  return {
    rows: all.slice((page - 1) * size, page * size),
    page,
    previous: page > 1 ? () => setPage(page - 1) : undefined,
    next: page < last ? () => setPage(page + 1) : undefined,
  };
}
