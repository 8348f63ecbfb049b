import type { ComponentChildren } from 'preact';
import type { Resource } from '../lib/hooks';
import { Async } from './States';
import { Pager, Table, useLocalPages, type Column } from './Table';

interface PagedTableProps<T> {
  label: string;
  resource: Resource<T[]>;
  columns: Column<T>[];
  /** The default is the position. */
  rowKey?: (row: T) => string;
  empty: ComponentChildren;
  noun?: string | false;
  requires?: string;
}

/** A list that the API returns whole, with the states of `Async` and 50 rows per page. */
export function PagedTable<T>({ label, columns, rowKey, ...states }: PagedTableProps<T>) {
  const paged = useLocalPages(states.resource.data ?? [], 50);
  const key = rowKey ?? ((row: T) => paged.rows.indexOf(row));
  return (
    <>
      <Async {...states}>
        {() => <Table label={label} columns={columns} rows={paged.rows} rowKey={key} />}
      </Async>
      <Pager paged={paged} label={`Pages of ${label}`} />
    </>
  );
}
