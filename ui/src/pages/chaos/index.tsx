import { FlaskConical } from 'lucide-preact';
import { Card, CodeBlock, Empty, NotFound, PageHeader } from '../../components';
import { useAgent, useRoute } from '../../lib';
import './chaos.css';
import { RunDetail } from './RunDetail';
import { RunList } from './RunList';

function NotConfigured() {
  return (
    <>
      <PageHeader title="Chaos results" description="Results of fault injection experiments." />
      <Card>
        <Empty icon={FlaskConical} title="No results directory is configured">
          Chaos experiments inject faults into a simulated or real cluster and check its guarantees.
          This page shows their results.
        </Empty>
        <div class="chaos-setup chaos-group">
          <p>1. Run an experiment:</p>
          <CodeBlock
            label="experiment command"
            text="konsulctl chaos run leader-kill -mode sim -out out/chaos"
          />
          <p>2. Restart the agent with this flag, and reload the page:</p>
          <CodeBlock label="agent flag" text="-chaos-results-dir=out/chaos" />
        </div>
      </Card>
    </>
  );
}

export default function Chaos() {
  const { ChaosResults } = useAgent();
  const [id, extra] = useRoute().params;
  if (!ChaosResults) return <NotConfigured />;
  if (id === undefined) return <RunList />;
  return extra === undefined && /^\w+$/.test(id) ? <RunDetail id={id} /> : <NotFound />;
}
