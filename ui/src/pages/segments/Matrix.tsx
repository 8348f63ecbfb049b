import { Check, Minus } from 'lucide-preact';
import { Card, Pager, useLocalPages } from '../../components';
import { discovers, type Row } from './model';

export function Matrix({ rows }: { rows: Row[] }) {
  const callers = useLocalPages(rows);
  return (
    <Card
      title="Discovery"
      description="A caller in the row's segment finds the nodes and services of the marked columns, over HTTP and DNS."
      flush
    >
      <div class="segment-matrix" tabIndex={0} role="group" aria-label="Discovery matrix">
        <table aria-label="Discovery">
          <thead>
            <tr>
              <th scope="col">Caller in</th>
              {rows.map(({ Name }) => (
                <th key={Name} scope="col">
                  {Name}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {callers.rows.map((from) => (
              <tr key={from.Name}>
                <th scope="row">{from.Name}</th>
                {rows.map(({ Name }) =>
                  discovers(from, Name) ? (
                    <td key={Name} class="tone-passing">
                      <Check size={16} role="img" aria-label="Allowed" />
                    </td>
                  ) : (
                    <td key={Name}>
                      <Minus size={16} role="img" aria-label="Denied" />
                    </td>
                  ),
                )}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <Pager paged={callers} label="Matrix pages" />
    </Card>
  );
}
