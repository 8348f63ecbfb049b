import { Radio } from 'lucide-preact';
import { useState } from 'preact/hooks';
import {
  Async,
  Button,
  Card,
  Checkbox,
  CodeBlock,
  Confirm,
  Empty,
  FilterBar,
  KeyValues,
  List,
  PageHeader,
  SearchInput,
  Select,
  StatusBadge,
  Tags,
  TextArea,
  type Column,
} from '../../components';
import { apiPath, href, useFetch, usePolled, useQueryParam } from '../../lib';
import { BASE, Header, nameOf, pathOf, POLL_MS, save, typeNeed, type Stored } from './shared';

interface Device extends Stored {
  Type: string;
  Meta: Record<string, string>;
  Desired: object;
  Disabled: boolean;
  Status: { Connected: boolean; Reported: object } & Record<
    'Firmware' | 'Update' | 'UpdateDetail',
    string
  >;
}

const pretty = (value: object) => JSON.stringify(value, null, 2);
const badge = ({ Disabled, Status }: Device) => (
  <StatusBadge status={Disabled ? 'neutral' : Status.Connected ? 'passing' : 'critical'}>
    {Disabled ? 'Disabled' : Status.Connected ? 'Connected' : 'Disconnected'}
  </StatusBadge>
);

const COLUMNS: Column<Device>[] = [
  { header: 'Name', cell: (d) => <a href={href(['edge', 'devices', d.Name])}>{d.Name}</a> },
  { header: 'Status', cell: badge },
  { header: 'Type', cell: (d) => d.Type },
  { header: 'Firmware', cell: (d) => d.Status.Firmware },
  { header: 'Last update', cell: (d) => d.Status.Update },
];

function useFilter(kind: string) {
  const [value, onChange] = useQueryParam(kind);
  const names = useFetch<Stored[]>(`${BASE}/${kind}s`).data?.map(nameOf) ?? [];
  const options = [...new Set(['', ...names, value])].map((name) => ({
    value: name,
    label: name || `All ${kind}s`,
  }));
  return { label: `Filter by ${kind}`, hideLabel: true, value, onChange, options };
}

export function Devices() {
  const [q, setQ] = useQueryParam('q');
  const node = useFilter('node');
  const type = useFilter('type');
  const path = apiPath(`${BASE}/devices`, { node: node.value, type: type.value });
  // The response is not paged, and includes the state of every device.
  const devices = usePolled<Device[]>(path, 30_000);
  return (
    <>
      <Header tab="Devices" />
      <FilterBar>
        <SearchInput label="Search devices" value={q} onChange={setQ} />
        <Select {...node} />
        <Select {...type} />
      </FilterBar>
      <List
        key={path + q}
        title="Devices"
        empty={
          <Empty icon={Radio} title="No devices">
            Define a type with <code>konsulctl device type write</code>, and add a device with{' '}
            <code>konsulctl device write</code>.
          </Empty>
        }
        searching={!!(q || node.value || type.value)}
        of={devices}
        select={(rows) => rows.filter((d) => d.Name.toLowerCase().includes(q.toLowerCase()))}
        columns={COLUMNS}
        rowKey={nameOf}
      />
    </>
  );
}

/** Refuses numbers that JavaScript has rounded, or that `parseJson` has turned into strings. */
function exact(key: string, value: unknown) {
  const rounded = typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER;
  if (rounded || (typeof value === 'string' && /^(Flags|seed) \d{16,}$/.test(`${key} ${value}`)))
    throw new Error(`"${key}" is too large to save exactly. Use konsulctl device write.`);
  return value;
}

function EditDialog({ device, onClose }: { device: Device; onClose: () => void }) {
  const [text, setText] = useState(pretty(device.Desired));
  const [Disabled, setDisabled] = useState(device.Disabled);
  const submit = () => save('device', { ...device, Disabled, Desired: JSON.parse(text, exact) });
  return (
    <Confirm
      title="Edit device"
      confirmLabel="Save"
      destructive={false}
      onConfirm={submit}
      onClose={onClose}
    >
      <div class="stack">
        <TextArea label="Desired state (JSON)" mono rows={12} value={text} onChange={setText} />
        <Checkbox label="Disabled: refuse its logins" checked={Disabled} onChange={setDisabled} />
      </div>
    </Confirm>
  );
}

export function DevicePage({ name }: { name: string }) {
  const device = usePolled<Device>(pathOf('device', name), POLL_MS);
  // A copy, so that polling cannot advance the index that the draft is saved with.
  const [edited, edit] = useState<Device>();
  function close() {
    edit(undefined);
    device.refresh();
  }
  return (
    <>
      <PageHeader
        title={name}
        crumbs={[{ label: 'Devices', href: href(['edge', 'devices']) }]}
        badge={device.data && badge(device.data)}
        actions={
          device.data && (
            <Button needs={typeNeed(device.data.Type)} onClick={() => edit(device.data)}>
              Edit
            </Button>
          )
        }
      />
      <Async resource={device} requires="service:read">
        {({ Type, Meta, Desired, Status }) => (
          <div class="stack">
            <Card title="Details">
              <KeyValues
                items={[
                  ['Type', Type],
                  ['Firmware', Status.Firmware],
                  ['Last update', [Status.Update, Status.UpdateDetail].filter(Boolean).join(': ')],
                  ['Metadata', <Tags tags={Object.entries(Meta).map((pair) => pair.join('='))} />],
                ]}
              />
            </Card>
            <div class="columns">
              <Card title="Desired state">
                <CodeBlock label="desired state" text={pretty(Desired)} />
              </Card>
              <Card title="Reported state">
                <CodeBlock label="reported state" text={pretty(Status.Reported)} />
              </Card>
            </div>
          </div>
        )}
      </Async>
      {edited && <EditDialog device={edited} onClose={close} />}
    </>
  );
}
