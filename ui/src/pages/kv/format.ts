import type { Language } from '../../components';

export const FORMAT_NAMES: Record<Language, string> = {
  text: 'Plain text',
  json: 'JSON',
  yaml: 'YAML',
  hcl: 'HCL',
};

/** Guesses from the key's extension, or else from the start of the text. */
export function detectFormat(key: string, text: string): Language {
  if (/\.json$/i.test(key)) return 'json';
  if (/\.ya?ml$/i.test(key)) return 'yaml';
  if (/\.(hcl|tf|tfvars|nomad)$/i.test(key)) return 'hcl';
  if (/\.(txt|md|ini|toml|conf|env|properties|pem|sh|c?tm?pl)$/i.test(key)) return 'text';
  const head = text.slice(0, 2048);
  // `{{` starts a template and `[name]` an INI section.
  if (/^\s*(\{(?![{%])|\[\s*([[\]{"]|(-?[\d.]+|true|false|null)\s*(,|\]\s*$)|$))/.test(head))
    return 'json';
  const lines = head.split('\n').filter((line) => !/^\s*(#|\/\/|$)/.test(line));
  const [first = ''] = lines;
  if (/^\s*[\w-]+(( +"[^"]*")* *\{| += +["[{])/.test(first)) return 'hcl';
  if (/^---\s*$/.test(first)) return 'yaml';
  return lines.length > 1 && /^(- |[\w.-]+:(\s|$))/.test(first) ? 'yaml' : 'text';
}

export interface Problem {
  message: string;
  line: number;
  column: number;
}

/** The first syntax error, if any. The parsers are loaded on first use. */
export async function validate(format: Language, text: string): Promise<Problem | undefined> {
  if (format === 'text' || text.trim() === '') return undefined;
  const found = (await import('./syntax')).findError[format](text);
  if (!found) return undefined;
  const lines = text.slice(0, found.offset).split('\n');
  return { message: found.message, line: lines.length, column: lines.at(-1)!.length + 1 };
}

export const describeProblem = ({ line, column, message }: Problem) =>
  `Line ${line}, column ${column}: ${message}`;
