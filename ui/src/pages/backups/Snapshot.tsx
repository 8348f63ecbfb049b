import { Download } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Button, Confirm } from '../../components';
import { api, DEFAULT_NS, download, need, useDc } from '../../lib';

export function SnapshotButton() {
  const dc = useDc();
  const [open, setOpen] = useState(false);
  async function save() {
    const bytes = await api.get<Uint8Array<ArrayBuffer>>('/v1/snapshot', { as: 'bytes' });
    download(`${dc}-${new Date().toISOString().replace(/[-:]|\.\d+/g, '')}.snap`, bytes);
  }
  return (
    <>
      <Button
        icon={Download}
        needs={need('acl:write', '', DEFAULT_NS)}
        onClick={() => setOpen(true)}
      >
        Download snapshot
      </Button>
      {open && (
        <Confirm
          title="Download snapshot"
          confirmLabel="Download"
          destructive={false}
          onConfirm={save}
          onClose={() => setOpen(false)}
        >
          The file holds all data of {dc}, <strong>with every token and key, unencrypted</strong>.
          The browser keeps it in memory and does not verify it. For a large cluster, or to encrypt
          it, use <code>konsulctl snapshot save</code>.
        </Confirm>
      )}
    </>
  );
}
