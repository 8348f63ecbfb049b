import { expect, test } from 'vitest';
import { captureDownloads } from '../test';
import { downloadCsv, encodeCsv } from './csv';

test('quotes separators, quotes and line breaks', () => {
  expect(encodeCsv([['a', 'b,c', 'say "hi"', 'x\ny', 'x\r', 'a;b', 'a\tb', ' é ']])).toBe(
    'a,"b,c","say ""hi""","x\ny","x\r","a;b","a\tb", é \r\n',
  );
});

test.each(['=1+1', '+1', '-1', '@SUM(A1)', '  =1', '\u00a0=1', '\uFEFF=1', '\0=1', '＝1'])(
  'the text %j is not a formula',
  (text) => expect(encodeCsv([[text]])).toBe(`'${text}\r\n`),
);

test.each(['\tx', '\rx', ' \tx', '\n=1', '=A(1,2)'])('%j is guarded inside its quotes', (text) =>
  expect(encodeCsv([[text]])).toBe(`"'${text}"\r\n`),
);

test('signs inside text are unchanged, and a quote cannot start another cell', () => {
  expect(encodeCsv([['a=b', 'web-1', 'x",=1']])).toBe('a=b,web-1,"x"",=1"\r\n');
});

test('numbers stay numbers, and missing values are empty', () => {
  expect(encodeCsv([[-1.5, 0, 1e-7, null, undefined, NaN, -Infinity]])).toBe('-1.5,0,1e-7,,,,\r\n');
});

test('an empty table has no lines, and an empty row is not a blank line', () => {
  expect(encodeCsv([])).toBe('');
  expect(encodeCsv([['a'], ['']])).toBe('a\r\n""\r\n');
});

test('a download is UTF-8 with a byte order mark', async () => {
  const files = captureDownloads();
  downloadCsv('a.csv', [['é']]);
  expect(files[0]!.name).toBe('a.csv');
  const bytes = new Uint8Array(await files[0]!.blob.arrayBuffer());
  expect([...bytes]).toEqual([0xef, 0xbb, 0xbf, 0xc3, 0xa9, 13, 10]);
});
