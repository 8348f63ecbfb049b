import type { ComponentChildren } from 'preact';
import type { Resource } from '../lib/hooks';
import { Card } from './Layout';
import { Async, NoMatch } from './States';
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
  /** An `Empty` that names the next step. */
  empty: ComponentChildren;
  /** Whether the user has set a search or filter, which then explains an empty list. */
  searching?: boolean;
}

/** A card with a paged table, for a route that returns all of its rows at once. */
export function List<T>({ of, columns, rowKey, select, empty, searching, ...card }: ListProps<T>) {
  const { title } = card;
  const data = of.data && select ? select(of.data) : of.data;
  const paged = useLocalPages(data ?? []);
  const noun = title.toLowerCase();
  return (
    <Card {...card} flush>
      <Async
        resource={{ ...of, data }}
        empty={searching ? <NoMatch noun={noun} /> : empty}
        noun={!searching && noun}
      >
        {() => <Table label={title} columns={columns} rows={paged.rows} rowKey={rowKey} />}
      </Async>
      <Pager paged={paged} label={`${title} pages`} />
    </Card>
  );
}
