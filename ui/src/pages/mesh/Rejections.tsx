import { Notice } from '../../components';
import { apiPath, href, plural, useLive } from '../../lib';

/** A proxy that rejected xDS updates. */
export interface Report {
  Node: string;
  ProxyID: string;
  Service: string;
  Rejections: { Type: string; Message: string }[];
}

export const REJECTIONS = '/v1/connect/rejections';
const SHOWN = 3;

/** Shows nothing unless a proxy of the service has rejected an update. */
export function ServiceRejections({ service }: { service: string }) {
  const reports = useLive<Report[]>(apiPath(REJECTIONS, { service })).data;
  if (!reports?.length) return null;
  return (
    <Notice
      tone="warning"
      title={`${plural(reports.length, 'proxy', 'proxies')} rejected a configuration update.`}
    >
      A proxy keeps its previous configuration until it accepts an update.
      {reports.slice(0, SHOWN).flatMap(({ Node, ProxyID, Rejections }) =>
        Rejections.map(({ Type, Message }) => (
          <p key={JSON.stringify([Node, ProxyID, Type])} class="small">
            {ProxyID} on {Node}, {Type}: <span class="mono">{Message}</span>
          </p>
        )),
      )}
      {reports.length > SHOWN && <a href={href(['mesh'])}>Show all rejected updates</a>}
    </Notice>
  );
}
