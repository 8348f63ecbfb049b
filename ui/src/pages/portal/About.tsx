import { CircleCheck, Pencil } from 'lucide-preact';
import { Async, Card, Empty, lazy, LinkButton, Table } from '../../components';
import { entryHref, entryNeeds } from '../config/model';
import { RULE_COLUMNS, Score, ScorecardSelect, useProfile, useScorecard } from './profile';

const Markdown = lazy(() => import('./Markdown'));

export default function About({ service }: { service: string }) {
  const profile = useProfile(service, useScorecard());
  const { data } = profile;
  const edit = (
    <LinkButton
      icon={Pencil}
      needs={entryNeeds('catalog-entry', service)}
      href={entryHref('catalog-entry', service)}
    >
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
          empty={
            <Empty icon={CircleCheck} tone="passing" title="No rule fails">
              The service meets every rule of the scorecard.
            </Empty>
          }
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
