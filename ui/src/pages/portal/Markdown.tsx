import MarkdownIt, { type Token } from 'markdown-it';
import { h, type ComponentChild } from 'preact';
import { useMemo } from 'preact/hooks';
import { CodeBlock } from '../../components';
import { SafeLink } from './profile';
import './portal.css';

// Only the tokenizer is used. Its tags are a fixed set, and HTML stays text.
const parser = new MarkdownIt({ html: false });
// The parser does not limit nested emphasis, and rendering is recursive.
const DEPTH_MAX = 32;

function leaf(token: Token): ComponentChild {
  const { type, tag, content, children } = token;
  if (type === 'image') return content;
  if (children) return toNodes(children);
  if (type === 'softbreak') return '\n';
  if (type === 'code_inline') return <code>{content}</code>;
  if (tag === 'code') return <CodeBlock label="code" text={content.trimEnd()} />;
  return tag ? h(tag, null) : content || null;
}

function element(token: Token, children: ComponentChild[]): ComponentChild {
  if (token.hidden) return children;
  if (token.tag === 'a') return <SafeLink url={String(token.attrGet('href'))}>{children}</SafeLink>;
  // The page has the h1, and the card the h2.
  const tag = token.tag.replace(/\d/, (level) => String(Math.min(Number(level) + 2, 6)));
  return h(tag, { start: token.attrGet('start'), style: token.attrGet('style') }, children);
}

function toNodes(tokens: Token[]): ComponentChild[] {
  const nodes: ComponentChild[] = [];
  const open: [token: Token, firstChild: number][] = [];
  for (const token of tokens) {
    if (token.nesting === 0) nodes.push(leaf(token));
    else if (token.nesting === 1) open.push([token, nodes.length]);
    else {
      const [opener, firstChild] = open.pop()!;
      if (open.length < DEPTH_MAX) nodes.push(element(opener, nodes.splice(firstChild)));
    }
  }
  return nodes;
}

export default function Markdown({ text }: { text: string }) {
  return useMemo(
    () => <div class="stack portal-markdown">{toNodes(parser.parse(text, {}))}</div>,
    [text],
  );
}
