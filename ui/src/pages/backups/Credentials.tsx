import { KeyRound } from 'lucide-preact';
import { useState } from 'preact/hooks';
import {
  Async,
  Button,
  Card,
  Empty,
  Notice,
  RelativeTime,
  StatusBadge,
  Table,
  type Column,
} from '../../components';
import { DEFAULT_NS, need, usePolled } from '../../lib';
import { CREDENTIALS, EFFECTS, NewTokenDialog, RotateDialog } from './Rotate';

type Credential = Record<'Name' | 'ID' | 'Created' | 'Expires', string>;

interface Inventory {
  Secure: boolean;
  Rotating: string;
  WaitingFor: string[];
  Credentials: Credential[];
}

function expiry({ Expires }: Credential) {
  if (!Expires) return <span class="muted">Never</span>;
  if (Date.parse(Expires) <= Date.now())
    return <StatusBadge status="critical">Expired</StatusBadge>;
  return <RelativeTime time={Expires} />;
}

const COLUMNS: Column<Credential>[] = [
  { header: 'Name', cell: (c) => c.Name },
  { header: 'ID', cell: (c) => <span class="mono">{c.ID}</span> },
  { header: 'Created', cell: (c) => <RelativeTime time={c.Created} /> },
  { header: 'Expires', cell: expiry },
];

export function Credentials() {
  const inventory = usePolled<Inventory>(CREDENTIALS, 3000);
  const [chosen, choose] = useState<string>();
  // Kept above `Async`: the rotation may revoke the token that loads the list.
  const [secret, setSecret] = useState('');
  const { Rotating, WaitingFor = [] } = inventory.data ?? {};
  const rotate: Column<Credential> = {
    header: 'Actions',
    hideHeader: true,
    align: 'right',
    cell: ({ Name }) =>
      EFFECTS.has(Name) && (
        <Button
          small
          class="nowrap"
          label={`Rotate ${Name}`}
          needs={need('acl:write', '', DEFAULT_NS)}
          disabled={!!Rotating}
          onClick={() => choose(Name)}
        >
          Rotate
        </Button>
      ),
  };
  const unmanaged = (
    <Empty icon={KeyRound} title="No managed credentials">
      Konsul manages the CA, join tokens and gossip key of a cluster that was started with{' '}
      <code>-secure</code>. In other clusters, rotate the gossip key with{' '}
      <code>konsulctl credentials rotate gossip-key</code>.
    </Empty>
  );
  return (
    <>
      {(Rotating || WaitingFor.length > 0) && (
        <Notice title={`The rotation${Rotating && ` of ${Rotating}`} has not finished.`}>
          Waiting for {WaitingFor.join(', ')}.
        </Notice>
      )}
      <Card title="Credentials" flush>
        <Async resource={inventory} requires="operator:read">
          {({ Secure, Credentials: rows }) =>
            Secure ? (
              <Table
                label="Credentials"
                columns={[...COLUMNS, rotate]}
                rows={rows}
                rowKey={(c) => `${c.Name} ${c.ID}`}
              />
            ) : (
              unmanaged
            )
          }
        </Async>
      </Card>
      {chosen ? (
        <RotateDialog
          name={chosen}
          onToken={setSecret}
          onClose={() => (choose(undefined), inventory.refresh())}
        />
      ) : (
        secret && <NewTokenDialog secret={secret} onClose={() => setSecret('')} />
      )}
    </>
  );
}
