import { Download, Upload } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import {
  Button,
  Card,
  CopyButton,
  Editor,
  Modal,
  Notice,
  Segmented,
  Select,
  StatusBadge,
  Tag,
  TextField,
  type Language,
} from '../../components';
import {
  ApiError,
  download,
  errorText,
  formatBytes,
  need,
  openLogin,
  useAction,
  useDebounced,
  useDenial,
} from '../../lib';
import { ReadOnlyNotice } from '../federation/ReadOnlyNotice';
import { FLAGS_ERROR, type Draft } from './draft';
import { describeProblem, detectFormat, FORMAT_NAMES, validate, type Problem } from './format';
import { OwnerNotice } from './OwnerNotice';
import { SchemaStatus } from './SchemaStatus';
import type { Content } from './store';
import { decode, encode, parseFlags, type Encoding } from './value';

/** Well above the default limit of a value; only keeps a wrong file from freezing the tab. */
const MAX_UPLOAD = 8 * 1024 * 1024;

const ENCODINGS = [
  { value: 'text', label: 'Text' },
  { value: 'hex', label: 'Hex' },
  { value: 'base64', label: 'Base64' },
] as const;

export const fileName = (key: string) => key.split('/').filter(Boolean).at(-1) ?? 'value';

/** Validates after a pause in typing. Undefined until there is a result for this text. */
function useValidation(format: Language, text: string) {
  const settled = useDebounced(text, 300);
  const [result, setResult] = useState<{ format: Language; text: string; problems: Problem[] }>();
  useEffect(() => {
    let active = true;
    validate(format, settled).then(
      (problem) =>
        active && setResult({ format, text: settled, problems: problem ? [problem] : [] }),
      () => active && setResult(undefined),
    );
    return () => void (active = false);
  }, [format, settled]);
  return result?.format === format && result.text === settled ? result.problems : undefined;
}

interface ValueFormProps {
  name: string;
  draft: Draft;
  content: Content | Error;
  onChange: (draft: Draft) => void;
  /** A rejection is shown in the form. */
  onSave: (content: Content) => Promise<unknown>;
  saveLabel: string;
  canSave: boolean;
  creating?: boolean;
  /** Further buttons. */
  children?: ComponentChildren;
}

/** The value editor with its toolbar, validation, flags and save button. */
export function ValueForm(props: ValueFormProps) {
  const { name, draft, content, onChange } = props;
  const { value } = draft;
  const bytes = useMemo(() => encode(value), [value]);
  const [chosen, setChosen] = useState('');
  const [failure, setFailure] = useState<{ title: string; error: unknown }>();
  const [warning, setWarning] = useState<Problem>();
  const file = useRef<HTMLInputElement>(null);

  // A typo at the start of the text must not turn validation off.
  const detected = useRef<Language>('text');
  const guess = detectFormat(name, value.text);
  if (guess !== 'text' || !/[\n{}[\]]/.test(value.text)) detected.current = guess;
  const isText = value.encoding === 'text';
  const format = isText ? ((chosen || detected.current) as Language) : 'text';
  const problems = useValidation(format, value.text);

  // The name of a new key is complete only once it can be saved.
  const denial = useDenial(props.creating && !props.canSave ? [] : need('key:write', name));
  const canSave = props.canSave && !denial;
  const save = useAction(async (force: boolean) => {
    if (!canSave) return;
    setFailure(undefined);
    setWarning(undefined);
    try {
      if (content instanceof Error) throw content;
      const problem = !force && (await validate(format, value.text).catch(() => undefined));
      if (problem) setWarning(problem);
      else await props.onSave(content);
    } catch (error) {
      setFailure({ title: 'Could not save. Your draft is kept.', error });
    }
  });

  function switchTo(encoding: Encoding) {
    try {
      if (bytes instanceof Error) throw bytes;
      onChange({ ...draft, value: decode(bytes, encoding) });
      setFailure(undefined);
    } catch (error) {
      setFailure({ title: 'Could not convert the value.', error });
    }
  }

  async function upload(input: HTMLInputElement) {
    const picked = input.files?.[0];
    if (!picked) return;
    try {
      if (picked.size > MAX_UPLOAD) throw new Error(`${formatBytes(picked.size)} is too large.`);
      onChange({ ...draft, value: decode(new Uint8Array(await picked.arrayBuffer())) });
      setFailure(undefined);
    } catch (error) {
      setFailure({ title: 'Could not load the file.', error });
    }
    input.value = '';
  }

  const formats = [
    { value: '', label: `Auto (${FORMAT_NAMES[detected.current]})` },
    ...Object.entries(FORMAT_NAMES).map(([value, label]) => ({ value, label })),
  ];
  const denied = failure?.error instanceof ApiError && failure.error.forbidden;
  return (
    <Card>
      <ReadOnlyNotice />
      <OwnerNotice name={name} />
      <div class="row">
        <Segmented
          label="Encoding"
          value={value.encoding}
          options={ENCODINGS}
          onChange={switchTo}
        />
        {isText && (
          <Select label="Format" hideLabel value={chosen} options={formats} onChange={setChosen} />
        )}
        <span class="row kv-end">
          <CopyButton text={value.text} label="Copy value" />
          <Button variant="ghost" small icon={Upload} onClick={() => file.current?.click()}>
            Upload
          </Button>
          <input
            ref={file}
            type="file"
            hidden
            aria-label="Value file"
            onChange={(event) => upload(event.currentTarget)}
          />
          <Button
            variant="ghost"
            small
            icon={Download}
            disabled={bytes instanceof Error}
            onClick={() => bytes instanceof Error || download(fileName(name), bytes)}
          >
            Download
          </Button>
        </span>
      </div>
      <Editor
        key={value.encoding} // Undo must not bring back text in another encoding.
        label="Value"
        value={value.text}
        language={format}
        diagnostics={problems}
        minHeight="16rem"
        placeholder="Empty value"
        onChange={(text) => onChange({ ...draft, value: { ...value, text } })}
        onSave={() => save.run(false)}
      />
      <div class="row small kv-status">
        <span class="row grow" role="status" aria-label="Validation">
          {bytes instanceof Error && <Invalid format={value.encoding}>{bytes.message}</Invalid>}
          {problems?.[0] && (
            <Invalid format={FORMAT_NAMES[format]}>{describeProblem(problems[0])}</Invalid>
          )}
          {problems?.length === 0 && format !== 'text' && value.text.trim() !== '' && (
            <StatusBadge status="passing">Valid {FORMAT_NAMES[format]}</StatusBadge>
          )}
          {!(bytes instanceof Error) && <SchemaStatus name={name} bytes={bytes} />}
        </span>
        {value.bom && <Tag>BOM</Tag>}
        {value.crlf && <Tag>CRLF</Tag>}
        {isText && value.text.includes('\r') && <Tag>Mixed line endings</Tag>}
        {!(bytes instanceof Error) && <span class="muted">{formatBytes(bytes.length)}</span>}
      </div>
      {failure && (
        <Notice
          tone="critical"
          title={failure.title}
          action={
            denied && (
              <Button small onClick={openLogin}>
                Log in
              </Button>
            )
          }
        >
          {errorText(failure.error)}
        </Notice>
      )}
      {denial && <Notice title="Read-only.">{denial}</Notice>}
      <div class="kv-footer">
        <TextField
          label="Flags"
          mono
          inputMode="numeric"
          value={draft.flags}
          error={parseFlags(draft.flags) === undefined ? FLAGS_ERROR : undefined}
          onChange={(flags) => onChange({ ...draft, flags })}
        />
        <div class="actions grow">
          {props.children}
          <Button
            variant="primary"
            busy={save.busy}
            disabled={!canSave}
            onClick={() => save.run(false)}
          >
            {props.saveLabel}
          </Button>
        </div>
      </div>
      {warning && (
        <Modal
          title={`Save invalid ${FORMAT_NAMES[format]}?`}
          onClose={() => setWarning(undefined)}
        >
          <div class="stack">
            <Notice tone="warning">{describeProblem(warning)}</Notice>
            <p>Applications that read this key may fail to parse it.</p>
            <div class="actions">
              <Button onClick={() => setWarning(undefined)}>Continue editing</Button>
              <Button variant="danger" onClick={() => save.run(true)}>
                Save anyway
              </Button>
            </div>
          </div>
        </Modal>
      )}
    </Card>
  );
}

function Invalid({ format, children }: { format: string; children: string }) {
  return (
    <>
      <StatusBadge status="critical">Invalid {format}</StatusBadge>
      <span>{children}</span>
    </>
  );
}
