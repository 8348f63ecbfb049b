import { ArrowLeft, Download, KeyRound, SearchX } from 'lucide-preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { Button, Card, Empty, LinkButton, PageHeader, SearchInput } from '../../components';
import { cx, download, plural, useQueryParam, withQuery } from '../../lib';
import './api.css';
import { Console } from './Console';
import { indent } from './exchange';
import { Reference } from './Reference';
import { enabledOperations, groups, SPEC, SPEC_JSON, type Operation } from './spec';
import { Method, Text } from './Text';

function Index({ current }: { current: string }) {
  const [q, setQ] = useQueryParam('q');
  const found = groups(q);
  const list = useRef<HTMLElement>(null);
  // Shows the operation of a deep link, without scrolling the page.
  useLayoutEffect(() => {
    const link = list.current!.querySelector<HTMLElement>('[aria-current]');
    if (link) list.current!.scrollTop = link.offsetTop - list.current!.clientHeight / 3;
  }, []);
  return (
    <div class="api-index card">
      <SearchInput label="Search operations" value={q} onChange={setQ} />
      <nav ref={list} aria-label="Operations">
        {found.length === 0 && <Empty icon={SearchX} title="No matching operations" />}
        {found.map(({ name, about, operations }) => (
          <div key={name}>
            <h2 title={about}>{name}</h2>
            {operations.map(({ operationId, method, path, summary }) => (
              <a
                key={operationId}
                href={withQuery({ op: operationId })}
                title={`${path}\n${summary}`}
                aria-current={operationId === current ? 'page' : undefined}
              >
                <Method method={method} /> <span class="truncate">{path}</span>
              </a>
            ))}
          </div>
        ))}
      </nav>
    </div>
  );
}

function Introduction() {
  return (
    <div class="stack api-introduction">
      <div class="api-groups">
        {groups('').map(({ name, about, operations }) => (
          <a
            key={name}
            class="card stat"
            href={withQuery({ op: operations[0]!.operationId, q: name })}
          >
            <span class="row spread">
              <strong>{name}</strong>
              <span class="muted small">{plural(operations.length, 'operation')}</span>
            </span>
            <span class="muted small">{about}</span>
          </a>
        ))}
      </div>
      <Card title="Conventions">
        <p>
          <Text text={SPEC.info.description} />
        </p>
      </Card>
    </div>
  );
}

const PERMISSIONS: Record<string, string> = {
  anyone: 'No token required',
  management: 'Requires acl:write',
  'per-operation': 'Permissions depend on the body',
};

function OperationView({ op }: { op: Operation }) {
  const heading = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => {
    heading.current!.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, []);
  const permission = op['x-permission'];
  return (
    <div class="stack">
      <div class="api-back">
        <LinkButton small icon={ArrowLeft} href={withQuery({ op: '' })}>
          All operations
        </LinkButton>
      </div>
      <Card>
        <div class="row spread">
          <h2 ref={heading} class="api-title" tabIndex={-1}>
            <Method method={op.method} /> {op.path}
          </h2>
          <span class="badge tone-neutral">
            <KeyRound size={13} aria-hidden />
            {PERMISSIONS[permission] ?? `Requires ${permission}`}
          </span>
        </div>
        <p>
          <Text text={op.summary} /> <Text text={op.description} />
        </p>
      </Card>
      <Console op={op} />
      <Reference op={op} />
    </div>
  );
}

export default function ApiExplorer() {
  const [id] = useQueryParam('op');
  const operations = enabledOperations();
  const op = operations.find(({ operationId }) => operationId === id);
  const save = () => download('konsul-openapi.json', indent(SPEC_JSON), 'application/json');
  return (
    <>
      <PageHeader
        title="API explorer"
        description={`Documents ${plural(operations.length, 'HTTP operation')}, which you can send to this agent.`}
        actions={
          <Button icon={Download} onClick={save}>
            Download OpenAPI
          </Button>
        }
      />
      <div class={cx('api-layout', op && 'api-selected')}>
        <Index current={id} />
        {op ? (
          <OperationView key={id} op={op} />
        ) : id ? (
          <Card>
            <Empty icon={SearchX} title="This agent has no such operation">
              Select one from the list.
            </Empty>
          </Card>
        ) : (
          <Introduction />
        )}
      </div>
    </>
  );
}
