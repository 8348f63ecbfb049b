import { HeartPulse } from 'lucide-preact';
import { Card, CodeBlock, Empty, StatusBadge, Tag } from '../../components';
import { plural } from '../../lib';
import { checkTone, failingChecks, isMaintenance, worstFirst, type Check } from './model';
import './catalog.css';

/** The worst check with the start of its output, for a table cell. */
export function CheckSummary({ checks, on }: { checks: Check[]; on?: string }) {
  const [worst, ...others] = failingChecks(checks);
  if (!worst) {
    const text = checks.length ? `${plural(checks.length, 'check')} passing` : 'No checks';
    return <span class="muted">{text}</span>;
  }
  const text = (isMaintenance(worst) ? worst.Notes : worst.Output).trim().slice(0, 500);
  return (
    <div class="catalog-summary">
      <div>
        {worst.Name || worst.CheckID}
        {on && <span class="muted"> on {on}</span>}
        {others.length > 0 && <span class="muted"> and {others.length} more</span>}
      </div>
      {text && (
        <div class="catalog-output mono muted" title={text}>
          {text}
        </div>
      )}
    </div>
  );
}

/** Every check with its complete output, worst first. */
export function ChecksCard({ checks }: { checks: Check[] }) {
  return (
    <Card title="Health checks" flush>
      {checks.length === 0 ? (
        <Empty icon={HeartPulse} title="No health checks">
          Without checks, the status is always passing. Add one to the registration.
        </Empty>
      ) : (
        <ul class="catalog-list" aria-label="Health checks">
          {worstFirst(checks).map((check) => {
            const name = check.Name || check.CheckID;
            return (
              <li key={check.CheckID} class="catalog-check">
                <div class="row">
                  <h3 class="grow">{name}</h3>
                  <StatusBadge status={checkTone(check)} />
                </div>
                <div class="row muted small">
                  <Tag>{check.ServiceID ? 'service check' : 'node check'}</Tag>
                  {check.Type && <Tag>{check.Type}</Tag>}
                  <span class="mono grow">{check.CheckID}</span>
                </div>
                {check.Notes && <p>{check.Notes}</p>}
                {check.Output && <CodeBlock label={`output of ${name}`} text={check.Output} />}
              </li>
            );
          })}
        </ul>
      )}
    </Card>
  );
}
