import { defaultKeymap, history, historyKeymap, indentWithTab } from '@codemirror/commands';
import { bracketMatching, indentOnInput } from '@codemirror/language';
import { lintGutter, setDiagnostics } from '@codemirror/lint';
import { Annotation, Compartment, EditorState, type Text } from '@codemirror/state';
import { EditorView, keymap, placeholder as placeholderText } from '@codemirror/view';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { common, mountPoint } from './setup';
import type { Diagnostic, Language } from './types';

export interface EditorProps {
  label: string;
  value: string;
  onChange?: (value: string) => void;
  /** Called on Ctrl/Cmd-S. */
  onSave?: () => void;
  language?: Language;
  /** Marked in the text. Also show the message outside the editor, for screen readers. */
  diagnostics?: readonly Diagnostic[];
  readOnly?: boolean;
  placeholder?: string;
  minHeight?: string;
}

const fromProps = Annotation.define<boolean>();
const settings = new Compartment();

// When typing replaces highlighted text, Chromium copies its colour into a style attribute, which
// violates the CSP. The editor makes that change itself instead.
const replaceSelection = EditorView.domEventHandlers({
  beforeinput({ inputType, data, cancelable }, view) {
    const { state } = view;
    if (inputType !== 'insertText' || !data || !cancelable) return false;
    if (state.readOnly || state.selection.main.empty) return false;
    view.dispatch(state.replaceSelection(data), { userEvent: 'input.type', scrollIntoView: true });
    return true;
  },
});

function locate(doc: Text, { message, severity = 'error', ...at }: Diagnostic) {
  const line = doc.line(Math.max(1, Math.min(at.line ?? 1, doc.lines)));
  const clamp = (offset: number, min: number) => Math.max(min, Math.min(offset, doc.length));
  const from = clamp(at.from ?? Math.min(line.from + (at.column ?? 1) - 1, line.to), 0);
  return { message, severity, from, to: clamp(at.to ?? doc.lineAt(from).to, from) };
}

export default function Editor(props: EditorProps) {
  const { label, value, language = 'text', diagnostics, readOnly = false, placeholder } = props;
  const host = useRef<HTMLDivElement>(null);
  const view = useRef<EditorView>(undefined);
  const latest = useRef(props);
  latest.current = props;

  useLayoutEffect(() => {
    const save = () => (latest.current.onSave?.(), latest.current.onSave !== undefined);
    const editor = new EditorView({
      ...mountPoint(host.current!),
      doc: latest.current.value,
      extensions: [
        // Carriage returns remain characters, so that editing does not change line endings.
        EditorState.lineSeparator.of('\n'),
        settings.of([]),
        history(),
        replaceSelection,
        indentOnInput(),
        bracketMatching(),
        lintGutter(),
        keymap.of([{ key: 'Mod-s', run: save }, ...defaultKeymap, ...historyKeymap]),
        EditorView.updateListener.of(({ docChanged, transactions, state }) => {
          if (docChanged && !transactions.some((change) => change.annotation(fromProps))) {
            latest.current.onChange?.(state.doc.toString());
          }
        }),
      ],
    });
    view.current = editor;
    return () => editor.destroy();
  }, []);

  useLayoutEffect(() => {
    const editing = [
      keymap.of([indentWithTab]),
      EditorView.contentAttributes.of({ 'aria-description': 'Press Escape, then Tab to leave.' }),
    ];
    view.current!.dispatch({
      effects: settings.reconfigure([
        common(language, label),
        readOnly ? EditorState.readOnly.of(true) : editing,
        placeholder ? placeholderText(placeholder) : [],
      ]),
    });
  }, [language, label, readOnly, placeholder]);

  useLayoutEffect(() => {
    const { doc } = view.current!.state;
    if (doc.toString() === value) return;
    const changes = { from: 0, to: doc.length, insert: value };
    view.current!.dispatch({ changes, annotations: fromProps.of(true) });
  }, [value]);

  useLayoutEffect(() => {
    const { state } = view.current!;
    const marks = (diagnostics ?? []).map((diagnostic) => locate(state.doc, diagnostic));
    view.current!.dispatch(setDiagnostics(state, marks));
  }, [diagnostics]);

  const minHeight = props.minHeight ?? (readOnly ? '0' : '12rem');
  return (
    <div class="editor" style={{ '--editor-min-height': minHeight }}>
      <div ref={host} data-editor={label} />
      {!readOnly && (
        <div class="editor-hint" aria-hidden>
          <kbd>Esc</kbd> then <kbd>Tab</kbd> leaves the editor
        </div>
      )}
    </div>
  );
}
