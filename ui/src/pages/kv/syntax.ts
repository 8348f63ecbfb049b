// Finds the first syntax error with the editor's grammars and the YAML library.
import { jsonLanguage } from '@codemirror/lang-json';
import type { Parser } from '@lezer/common';
import { hclLanguage } from 'codemirror-lang-hcl';
import { parseAllDocuments } from 'yaml';

interface Found {
  offset: number;
  message: string;
}

/** The library's check for duplicate keys takes quadratic time. */
const MAX_UNIQUE_KEYS_TEXT = 64 * 1024;

/** Masks valid HCL that the grammar rejects, such as empty labels, without moving any offset. */
const filler = (character: string) => (match: string) => character.repeat(match.length);

function firstError(parser: Parser, text: string, masked = text): Found | undefined {
  const cursor = parser.parse(`${masked}\n`).cursor();
  while (!cursor.type.isError) if (!cursor.next()) return undefined;
  const skipped = text.slice(cursor.from).search(/\S/);
  if (skipped < 0) return { offset: text.trimEnd().length, message: 'Unexpected end of the text' };
  const offset = cursor.from + skipped;
  return {
    offset,
    message: `Unexpected ${/^\S{1,24}/u.exec(text.slice(offset, offset + 48))![0]}`,
  };
}

export const findError = {
  json(text: string): Found | undefined {
    try {
      JSON.parse(text);
      return undefined;
    } catch (error) {
      // Not every browser reports a position.
      return firstError(jsonLanguage.parser, text) ?? { offset: 0, message: String(error) };
    }
  },
  yaml(text: string): Found | undefined {
    const options = { prettyErrors: false, uniqueKeys: text.length <= MAX_UNIQUE_KEYS_TEXT };
    const [error] = parseAllDocuments(text, options).flatMap((document) => document.errors);
    return error && { offset: error.pos[0], message: error.message };
  },
  hcl(text: string): Found | undefined {
    const hcl2 = text
      .replace(/(?<=[\s=,:([])""|(?![a-zA-Z])\p{L}/gu, filler('_'))
      .replace(/\b\d+[eE][+-]?\d+\b/g, filler('0'));
    const error = firstError(hclLanguage.parser, text, hcl2);
    if (!error) return undefined;
    // HCL 1, which Consul uses, also allows quoted names and blocks inside objects.
    const hcl1 = hcl2
      .replace(/(?<=^[ \t]*)"[^"\n]*"(?= *[={])/gm, filler('_'))
      .replace(/=(?= *\{)/g, ' ');
    const other = firstError(hclLanguage.parser, text, hcl1);
    return other && (other.offset > error.offset ? other : error);
  },
};
