import { Pencil } from 'lucide-preact';
import { Async, Card, lazy, LinkButton, Table } from '../../components';
import { entryHref } from '../config/model';
import { RULE_COLUMNS, Score, ScorecardSelect, useProfile, useScorecard } from './profile';

const Markdown = lazy(() => import('./Markdown'));

export default function About({ service }: { service: string }) {
  const profile = useProfile(service, useScorecard());
  const { data } = profile;
  const edit = (
    <LinkButton icon={Pencil} href={entryHref('catalog-entry', service)}>
      {data?.HasEntry ? 'Edit' : 'Create'} catalog entry
    </LinkButton>
  );
  return (
    <>
      <Card
        title={<span class="row">Score {data && <Score of={data} />}</span>}
        actions={<ScorecardSelect />}
        flush
      >
        <Async
          resource={{ ...profile, data: data?.Failed }}
          empty={<p class="card-body muted">No rule fails.</p>}
          requires="service:read"
        >
          {(rows) => (
            <Table label="Failed rules" columns={RULE_COLUMNS} rows={rows} rowKey={(f) => f.Rule} />
          )}
        </Async>
      </Card>
      {data && (
        <Card title="Documentation" actions={edit}>
          {data.Page ? (
            <Markdown text={data.Page} />
          ) : (
            <p class="muted">
              Write Markdown in the catalog entry's <code>Page</code> to show it here.
            </p>
          )}
        </Card>
      )}
    </>
  );
}
