import { expect, test } from 'vitest';
import { detectFormat, validate } from './format';
import { nameError, parentOf, showName } from './keys';
import { decode, encode, parseFlags, toUtf8, type Encoding } from './value';

const utf8 = (text: string) => new TextEncoder().encode(text);

test('every short sequence of awkward bytes survives every encoding', () => {
  const pieces = [[], [13], [10], [97], [0], [0xff], [0xef, 0xbb, 0xbf], [0xc3, 0xa4]];
  for (let n = 0; n < 8 ** 4; n++) {
    const bytes = new Uint8Array([0, 3, 6, 9].flatMap((shift) => pieces[(n >> shift) & 7]!));
    const encodings: (Encoding | undefined)[] = [undefined, 'hex', 'base64'];
    if (toUtf8(bytes) !== undefined) encodings.push('text');
    for (const encoding of encodings)
      expect(String(encode(decode(bytes, encoding)))).toBe(String(bytes));
  }
});

test('a value of 512 KiB survives', () => {
  const bytes = new Uint8Array(512 * 1024).map((_, i) => i * 7);
  for (const encoding of ['hex', 'base64'] as const) {
    expect(Buffer.compare(encode(decode(bytes, encoding)) as Uint8Array, bytes)).toBe(0);
  }
});

test('new lines follow the CRLF endings of the value', () => {
  const value = decode(utf8('\ufeffa\r\n'));
  expect(encode({ ...value, text: `${value.text}b\n` })).toEqual(utf8('\ufeffa\r\nb\r\n'));
});

test.each([
  ['hex', '00\n0g', 'Line 2: "g" is not a hex digit.'],
  ['hex', '001', 'two hex digits'],
  ['base64', 'AA*A', 'Line 1: "*" is not a Base64 character.'],
  ['base64', 'AAAAA', 'incomplete'],
] as const)('rejects %s %j', (encoding, text, message) => {
  expect(String(encode({ text, encoding, bom: false, crlf: false }))).toContain(message);
});

test('hex may have any case and spacing', () => {
  expect(encode({ text: '09aF\n Fa', encoding: 'hex', bom: false, crlf: false })).toEqual(
    new Uint8Array([9, 0xaf, 0xfa]),
  );
});

test('flags are a uint64', () => {
  expect(['', ' 007', '18446744073709551615'].map(parseFlags)).toEqual([
    '0',
    '7',
    '18446744073709551615',
  ]);
  for (const text of ['18446744073709551616', '-1', '1.5', '0x1', '1 2'])
    expect(parseFlags(text)).toBeUndefined();
});

test('names', () => {
  expect(['a', 'a/', '/', '/a', 'a//', 'a/b/c'].map(parentOf)).toEqual([
    '',
    '',
    '',
    '/',
    'a/',
    'a/b/',
  ]);
  expect(showName('a b\u00a0\n\u202e')).toBe('a b\\u{a0}\\u{a}\\u{202e}');
  expect(nameError('a'.repeat(511))).toBeUndefined();
  expect(nameError('ä'.repeat(256))).toContain('512 bytes');
  expect(nameError('a\ud800')).toContain('invalid character');
});

test.each([
  ['a.yml', '{}', 'yaml'],
  ['a', ' {"a":', 'json'],
  ['a', '[1, 2]', 'json'],
  ['a', '[section]\na=1', 'text'],
  ['a', '{{ key "a" }}', 'text'],
  ['a', '# c\nservice "web" {\n', 'hcl'],
  ['a', 'a: 1\nb: 2', 'yaml'],
  ['a', 'http://example.com', 'text'],
  ['a', '[::1]:80', 'text'],
])('detects the format of %s = %j', (key, text, format) => {
  expect(detectFormat(key, text)).toBe(format);
});

test.each([
  ['json', '{"a": [1, null]}', undefined],
  ['json', '{\n"a": 1,\n}', 3],
  ['json', '{\n"a": 1\n"b": 2}', 3],
  ['json', '{\n"a": 1\n\n', 2],
  ['yaml', 'a: 1\n---\na: 2', undefined],
  ['yaml', 'a: 1\na: 2', 2],
  ['yaml', 'a:\n  b: 1\n c: 2', 3],
  ['hcl', '# only a comment', undefined],
  ['hcl', 'key_prefix "" { policy = "read" }\r\nb = [1, 2,]', undefined],
  ['hcl', 'a = <<EOF\n{ "\nEOF\nb = { c = "${d}", "e" = -1.5 }\n/* x */', undefined],
  [
    'hcl',
    'job "a" {\n  meta {}\n  // b\n  env = {\n    A = "1"\n    B = true\n  }\n}\n',
    undefined,
  ],
  ['hcl', 'a {\n  b = = 1\n}', 2],
  ['hcl', 'a {\n  b = 1\n', 2],
  ['hcl', '"a.b" = 1e+5\nacl = {\n  tokens {\n    größe = ""\n  }\n}', undefined],
  ['hcl', 'a "" {}\nb = { c = 1, d = 2 }\ne = [1 2]', 3],
] as const)('validates %s %j', async (format, text, line) => {
  expect((await validate(format, text))?.line).toBe(line);
});
