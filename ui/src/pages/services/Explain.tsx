import { Activity } from 'lucide-preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import {
  Async,
  Button,
  Card,
  Checkbox,
  Empty,
  Form,
  Notice,
  RelativeTime,
  StatusBadge,
  Table,
  TextField,
  type Column,
} from '../../components';
import { apiPath, setQuery, useLive, useQueryList, useQueryParam } from '../../lib';
import { filterError } from './InstanceList';
import { AGENT_CHECK, checkTone, sameName } from './model';

interface Change {
  Time: string;
  Index: number;
  /** Empty if the instance was registered or deregistered. */
  CheckID: string;
  Status: string;
  Output: string;
}

export interface Explanation {
  Node: string;
  ServiceID: string;
  Returned: boolean;
  Why: string[];
  Checks: { CheckID: string; Name: string }[] | null;
  History: Change[] | null;
}

/** The parameters of the health query to explain. They live in the page's URL. */
function useHealthQuery() {
  const [passing, setPassing] = useQueryParam('passing', 'true');
  const [tag] = useQueryList('tag');
  const [filter] = useQueryParam('filter');
  return { query: { passing: passing !== 'false', tag, filter }, setPassing };
}

function QueryForm({ error }: { error?: string }) {
  const { query, setPassing } = useHealthQuery();
  const tags = query.tag.join(', ');
  const [draft, setDraft] = useState({ tags, filter: query.filter });
  useLayoutEffect(() => setDraft({ tags, filter: query.filter }), [tags, query.filter]);
  const submit = () =>
    setQuery({ tag: draft.tags.split(',').map((tag) => tag.trim()), filter: draft.filter.trim() });
  return (
    <Form class="catalog-query" onSubmit={submit}>
      <TextField
        label="Required tags"
        placeholder="None; separate with commas"
        value={draft.tags}
        onChange={(tags) => setDraft({ ...draft, tags })}
      />
      <TextField
        label="Filter expression"
        mono
        placeholder="None"
        value={draft.filter}
        onChange={(filter) => setDraft({ ...draft, filter })}
        error={error}
      />
      <div class="row spread">
        <Checkbox
          label="Only passing instances"
          checked={query.passing}
          onChange={(checked) => setPassing(String(checked))}
        />
        <Button type="submit">Explain</Button>
      </div>
    </Form>
  );
}

function Verdict({ explanation }: { explanation: Explanation | undefined }) {
  if (!explanation) {
    return (
      <Notice tone="neutral" title="Not returned.">
        Your token can read no current or recent registration of this instance.
      </Notice>
    );
  }
  if (explanation.Returned) {
    const monitored = explanation.Checks?.some((check) => check.CheckID === AGENT_CHECK);
    return (
      <Notice tone="passing" title="Returned.">
        This query includes the instance.
        {!monitored && ' Its node has no agent, so a node failure would not be detected.'}
      </Notice>
    );
  }
  return (
    <Notice tone="warning" title="Not returned.">
      This query excludes the instance:
      <ul class="catalog-reasons" aria-label="Reasons">
        {explanation.Why.map((reason) => (
          <li key={reason}>{reason}</li>
        ))}
      </ul>
    </Notice>
  );
}

const EVENTS = new Map([
  ['registered', 'Registered'],
  ['deregistered', 'Deregistered'],
]);

function History({ explanation }: { explanation: Explanation }) {
  const names = new Map(explanation.Checks?.map((check) => [check.CheckID, check.Name]));
  const changes = (explanation.History ?? []).map((change, key) => ({ ...change, key })).reverse();
  const columns: Column<Change>[] = [
    { header: 'When', width: '18%', cell: (change) => <RelativeTime time={change.Time} /> },
    {
      header: 'Change',
      width: '24%',
      cell: (change) => (
        <StatusBadge status={checkTone(change)}>{EVENTS.get(change.Status)}</StatusBadge>
      ),
    },
    {
      header: 'Subject',
      cell: ({ CheckID, Output }) => (
        <div class="catalog-summary">
          {CheckID ? names.get(CheckID) || CheckID : 'Instance'}
          <div class="catalog-output mono muted" title={Output}>
            {Output}
          </div>
        </div>
      ),
    },
  ];
  return (
    <Card title="Health history" description="Up to 50 changes of the last hour" flush>
      {changes.length === 0 ? (
        <Empty icon={Activity} title="No changes in the last hour">
          A change appears here when the status of a check changes.
        </Empty>
      ) : (
        <Table<Change & { key: number }>
          label="Health history"
          columns={columns}
          rows={changes}
          rowKey={(change) => change.key}
        />
      )}
    </Card>
  );
}

/** Why a health query includes or excludes an instance, and the instance's recent changes. */
export function Explain({ service, node, id }: { service: string; node: string; id: string }) {
  const { query } = useHealthQuery();
  // One segment, so that the browser cannot normalise names such as `..`.
  const path = `/v1/health/explain/${encodeURIComponent(`${service}/${id}`)}`;
  const result = useLive<{ Instances: Explanation[] }>(apiPath(path, { node, ...query }), {
    keepPrevious: true,
  });
  const explanation = result.data?.Instances.find(
    (found) => sameName(found.Node, node) && sameName(found.ServiceID, id),
  );
  const invalid = filterError(query.filter, result.error);
  return (
    <>
      <Card
        title="Why is this instance not returned?"
        description="Test the parameters of a /v1/health/service query against this instance"
      >
        <QueryForm error={invalid} />
        {!invalid && (
          <Async resource={result} requires="service:read" skeletonRows={1}>
            {() => <Verdict explanation={explanation} />}
          </Async>
        )}
      </Card>
      {explanation && <History explanation={explanation} />}
    </>
  );
}
