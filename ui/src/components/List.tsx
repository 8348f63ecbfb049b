import type { ComponentChildren } from 'preact';
import type { Resource } from '../lib/hooks';
import { Card } from './Layout';
import { Async } from './States';
import { Pager, Table, useLocalPages, type Column } from './Table';

interface ListProps<T> {
  title: string;
  of: Resource<T[]>;
  columns: Column<T>[];
  rowKey: (row: T) => string | number;
  /** Filters or sorts the rows, without changing its argument. */
  select?: (rows: T[]) => T[];
  description?: ComponentChildren;
  actions?: ComponentChildren;
  /** Follows the text of an empty list. */
  hint?: ComponentChildren;
}

/** A card with a paged table, for a route that returns all of its rows at once. */
export function List<T>({ of, columns, rowKey, select, hint, ...card }: ListProps<T>) {
  const { title } = card;
  const data = of.data && select ? select(of.data) : of.data;
  const paged = useLocalPages(data ?? []);
  const empty = (
    <p class="card-body muted">
      No {title.toLowerCase()} to show. {hint}
    </p>
  );
  return (
    <Card {...card} flush>
      <Async resource={{ ...of, data }} empty={empty}>
        {() => <Table label={title} columns={columns} rows={paged.rows} rowKey={rowKey} />}
      </Async>
      <Pager paged={paged} label={`${title} pages`} />
    </Card>
  );
}
