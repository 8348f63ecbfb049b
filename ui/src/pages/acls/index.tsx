import { PageHeader } from '../../components';

export default function Page() {
  return <PageHeader title="Access control" />;
}
