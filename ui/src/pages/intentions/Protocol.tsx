import { Button, Failure, Notice, toast } from '../../components';
import { api, apiPath, need, useAction, useDebounced, useLive } from '../../lib';
import { entryPath, writeEntry, type Entry } from '../config/model';
import type { MeshName } from '../mesh/name';

const PROTOCOLS = ['http', 'http2', 'grpc'];

/** Whether the service is known to have no HTTP protocol. Null loads nothing. */
export function useIsTcp(service: MeshName | null): boolean {
  const path =
    service?.name && service.name !== '*'
      ? apiPath(`/v1/mesh/service-config/${encodeURIComponent(service.name)}`, { ns: service.ns })
      : null;
  const settled = useDebounced(path);
  const { data } = useLive<{ ProxyConfig?: { protocol?: string } }>(settled === path ? path : null);
  return !!data && !PROTOCOLS.includes(data.ProxyConfig?.protocol?.toLowerCase() ?? '');
}

/** Sets the protocol in service-defaults, and keeps the entry's other members. */
export function ProtocolOffer({ name, ns }: MeshName) {
  const set = useAction(async (Protocol: string) => {
    const Kind = 'service-defaults';
    const stored = await api.find<Entry>(entryPath(Kind, name, ns));
    if (!(await writeEntry({ Kind, Name: name, ...stored, Protocol }, stored, ns))) {
      throw new Error('Its service-defaults entry changed at the same time. Try again.');
    }
    toast.success(`Set the protocol of ${name} to ${Protocol}.`);
  });
  return (
    <>
      <Notice tone="warning" title={`${name} is a TCP service.`}>
        HTTP permissions need an HTTP protocol. A new protocol applies at once, and breaks
        connections if the service does not speak it.
        <div class="row intention-fix">
          {PROTOCOLS.map((protocol) => (
            <Button
              key={protocol}
              small
              needs={need('service:write', name, ns || undefined)}
              busy={set.busy}
              onClick={() => set.run(protocol)}
            >
              Set protocol to {protocol}
            </Button>
          ))}
        </div>
      </Notice>
      <Failure title="The protocol was not set." error={set.error} />
    </>
  );
}
