import { FileQuestion } from 'lucide-preact';
import { Card, Empty, PageHeader } from '../../components';
import { useRoute } from '../../lib';
import { CreatePage } from './CreatePage';
import { FolderPage } from './FolderPage';
import { KeyPage } from './KeyPage';
import { AMBIGUOUS, crumbsTo, isAmbiguous, showName } from './keys';
import { SearchPage } from './Search';

const folderOf = (segments: string[]) => segments.map((segment) => `${segment}/`).join('');

/** Routes: kv/FOLDER/, kv/FOLDER/create, kv/KEY/edit and search. */
export default function Kv() {
  const { section, params, trailingSlash } = useRoute();
  if (section === 'search') return <SearchPage />;
  const action = trailingSlash ? undefined : params.at(-1);
  const rest = params.slice(0, -1);
  const name = rest.join('/');
  if (params.some(isAmbiguous)) {
    return (
      <>
        <PageHeader
          title={showName(action === 'edit' ? name : folderOf(params))}
          crumbs={crumbsTo('')}
        />
        <Card flush>
          <Empty icon={FileQuestion} tone="warning" title="This name cannot be opened">
            {AMBIGUOUS}
          </Empty>
        </Card>
      </>
    );
  }
  if (action === 'edit' && name) return <KeyPage key={name} name={name} />;
  if (action === 'create') return <CreatePage key={folderOf(rest)} folder={folderOf(rest)} />;
  return <FolderPage key={folderOf(params)} prefix={folderOf(params)} />;
}
