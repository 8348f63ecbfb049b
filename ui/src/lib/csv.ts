import { download } from './download';

export type CsvCell = string | number | null | undefined;

// Spreadsheets skip leading whitespace and control characters, and some accept full-width signs.
const FORMULA = /^[\s\p{Cc}]*[=+\-@\t\r＝＋－＠]/u;

function encodeCell(cell: CsvCell): string {
  if (typeof cell !== 'string') return Number.isFinite(cell) ? String(cell) : '';
  const text = FORMULA.test(cell) ? `'${cell}` : cell;
  // Semicolons and tabs are separators in some locales.
  return /[",;\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

/**
 * Encodes rows as RFC 4180 CSV. Text that a spreadsheet could evaluate gets a leading apostrophe.
 * Numbers stay numbers; missing and non-finite values become empty cells.
 */
export const encodeCsv = (rows: readonly (readonly CsvCell[])[]) =>
  rows.map((row) => `${row.map(encodeCell).join(',') || '""'}\r\n`).join('');

/** Saves rows as a file. Excel needs the byte order mark to read it as UTF-8. */
export const downloadCsv = (name: string, rows: readonly (readonly CsvCell[])[]) =>
  download(name, `\uFEFF${encodeCsv(rows)}`, 'text/csv;charset=utf-8');
