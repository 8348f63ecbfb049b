import { ArrowRightLeft, Plus } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Button, Card, Empty } from '../../components';
import { apiPath, useLive, useNs, useRoute } from '../../lib';
import { DefaultPolicy, IntentionTable, type Open } from '../intentions';
import { EditDialog } from '../intentions/Dialogs';
import { INTENTIONS, qualified, writeNeed, type Intention } from '../intentions/model';

function Matches({ by, service, open }: { by: string; service: string; open: Open }) {
  const name = qualified({ name: service, ns: useNs() });
  const found = useLive<Record<string, Intention[]>>(apiPath(`${INTENTIONS}/match`, { by, name }));
  const label = `${by === 'source' ? 'from' : 'to'} ${service}`;
  return (
    <IntentionTable
      label={`Intentions ${label}`}
      intentions={{ ...found, data: found.data?.[name] }}
      empty={
        <Empty icon={ArrowRightLeft} title={`No intentions ${label}`}>
          The default policy decides until an intention matches.
        </Empty>
      }
      open={open}
    />
  );
}

/** The intentions that apply to a service, including wildcards. */
export default function Intentions({ service }: { service: string }) {
  const create = useRoute().params[2] === 'create';
  const [dialog, open] = useState<Parameters<Open>[0]>(create ? [EditDialog] : undefined);
  const [Dialog, intention] = dialog ?? [];
  return (
    <>
      <DefaultPolicy />
      <Card
        title="Inbound"
        flush
        actions={
          <Button
            small
            icon={Plus}
            needs={writeNeed({ name: service })}
            onClick={() => open([EditDialog])}
          >
            Create intention
          </Button>
        }
      >
        <Matches by="destination" service={service} open={open} />
      </Card>
      <Card title="Outbound" flush>
        <Matches by="source" service={service} open={open} />
      </Card>
      {Dialog && <Dialog intention={intention} service={service} onClose={() => open(undefined)} />}
    </>
  );
}
