import { unifiedMergeView } from '@codemirror/merge';
import { EditorState, Text } from '@codemirror/state';
import { EditorView } from '@codemirror/view';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { common, mountPoint } from './setup';
import type { Language } from './types';

export interface DiffProps {
  label: string;
  before: string;
  after: string;
  beforeLabel?: string;
  afterLabel?: string;
  language?: Language;
}

const sign = (content: string, color: string) => ({
  content: `"${content}"`,
  position: 'absolute',
  left: '7px',
  color,
});

const theme = EditorView.theme({
  '.cm-content .cm-line, .cm-content .cm-deletedLine': {
    position: 'relative',
    padding: '0 12px 0 22px',
  },
  '&.cm-merge-b .cm-changedLine': { background: 'var(--passing-bg)' },
  '&.cm-merge-b .cm-deletedChunk': { background: 'var(--critical-bg)', padding: '0' },
  '.cm-changedLine::before': sign('+', 'var(--passing)'),
  '.cm-deletedLine::before': sign('−', 'var(--critical)'),
  '&.cm-merge-b .cm-content .cm-changedText': { background: 'var(--diff-added)' },
  '&.cm-merge-b .cm-deletedChunk .cm-deletedText': { background: 'var(--diff-removed)' },
  '.cm-content .cm-collapsedLines::before, .cm-content .cm-collapsedLines::after': {
    display: 'none',
  },
  '.cm-content .cm-collapsedLines': { background: 'var(--surface-2)', color: 'var(--text-muted)' },
});

/** A read-only unified diff. */
export default function Diff(props: DiffProps) {
  const { label, before, after, language = 'text' } = props;
  const host = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const view = new EditorView({
      ...mountPoint(host.current!),
      doc: after,
      extensions: [
        EditorState.lineSeparator.of('\n'),
        EditorState.readOnly.of(true),
        common(language, label),
        theme,
        unifiedMergeView({
          original: Text.of(before.split('\n')),
          mergeControls: false,
          gutter: false,
          collapseUnchanged: { margin: 3, minSize: 6 },
        }),
      ],
    });
    return () => view.destroy();
  }, [label, before, after, language]);

  return (
    <div class="editor">
      <div class="diff-legend">
        <span class="badge tone-critical">− {props.beforeLabel ?? 'Before'}</span>
        <span class="badge tone-passing">+ {props.afterLabel ?? 'After'}</span>
        {before === after && <span class="muted small">No differences</span>}
      </div>
      <div ref={host} data-editor={label} />
    </div>
  );
}
