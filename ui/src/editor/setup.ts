import { json } from '@codemirror/lang-json';
import { yaml } from '@codemirror/lang-yaml';
import { HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import type { Extension } from '@codemirror/state';
import { EditorView, highlightSpecialChars, lineNumbers } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { hcl } from 'codemirror-lang-hcl';
import type { Language } from './types';

const LANGUAGES: Record<Language, () => Extension> = { text: () => [], json, yaml, hcl };

const highlight = HighlightStyle.define([
  { tag: [tags.propertyName, tags.attributeName], color: 'var(--syntax-name)' },
  { tag: [tags.string, tags.special(tags.string)], color: 'var(--syntax-string)' },
  { tag: [tags.number, tags.bool, tags.null, tags.atom], color: 'var(--syntax-literal)' },
  { tag: [tags.keyword, tags.typeName, tags.labelName], color: 'var(--syntax-keyword)' },
  { tag: [tags.comment, tags.meta], color: 'var(--text-muted)', fontStyle: 'italic' },
]);

const theme = EditorView.theme({
  '&': { color: 'var(--text)', fontSize: '13px', maxHeight: 'var(--editor-max-height, 65vh)' },
  '&.cm-focused': { outline: 'none' },
  '.cm-scroller': { fontFamily: 'var(--font-mono)', lineHeight: '1.6', overflow: 'auto' },
  '.cm-content': {
    padding: '8px 0',
    caretColor: 'var(--text)',
    minHeight: 'var(--editor-min-height, 0)',
  },
  '.cm-line': { padding: '0 12px' },
  '.cm-gutters': {
    background: 'var(--surface-2)',
    color: 'var(--text-muted)',
    borderColor: 'var(--border)',
  },
  '.cm-gutter': { minHeight: 'var(--editor-min-height, 0)' },
  '.cm-lineNumbers .cm-gutterElement': { padding: '0 8px 0 12px' },
  '.cm-placeholder': { color: 'var(--text-muted)' },
  '.cm-specialChar': { color: 'var(--critical)' },
  '.cm-tooltip': { background: 'var(--surface)', border: '1px solid var(--border-strong)' },
});

/** The extensions that Editor and Diff share. */
export const common = (language: Language, label: string): Extension => [
  LANGUAGES[language](),
  lineNumbers(),
  highlightSpecialChars(),
  syntaxHighlighting(highlight),
  theme,
  EditorView.lineWrapping,
  EditorView.contentAttributes.of({ 'aria-label': label, tabindex: '0' }),
];

/** In a shadow root, CodeMirror uses constructed style sheets; the CSP forbids `<style>`. */
export function mountPoint(host: HTMLElement) {
  const root = host.shadowRoot ?? host.attachShadow({ mode: 'open' });
  return { root, parent: root };
}
