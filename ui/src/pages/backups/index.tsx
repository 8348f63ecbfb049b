import { NotFound, PageHeader } from '../../components';
import { useRoute } from '../../lib';
import { Credentials } from './Credentials';
import { Schedule } from './Schedule';
import { SnapshotButton } from './Snapshot';

export default function Backups() {
  if (useRoute().params.length > 0) return <NotFound />;
  return (
    <>
      <PageHeader title="Backups and credentials" actions={<SnapshotButton />} />
      <Schedule />
      <Credentials />
    </>
  );
}
