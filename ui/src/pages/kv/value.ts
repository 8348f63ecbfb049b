// Converts between a value's bytes and the text in the editor. Every conversion is lossless.
import { fromBase64 } from '../../lib';

export type Encoding = 'text' | 'base64' | 'hex';

export interface ValueText {
  text: string;
  encoding: Encoding;
  /** The bytes start with a byte order mark, which `text` omits. */
  bom: boolean;
  /** Every line ends in CRLF, which `text` has as LF. Mixed line endings stay in `text`. */
  crlf: boolean;
}

export type Bytes = Uint8Array<ArrayBuffer>;

const BOM = '\ufeff';

export function toBase64(bytes: Bytes): string {
  let binary = '';
  for (let i = 0; i < bytes.length; i += 8192) {
    binary += String.fromCharCode(...bytes.subarray(i, i + 8192));
  }
  return btoa(binary);
}

export const toHex = (bytes: Bytes) =>
  Array.from(bytes, (byte, i) => {
    const separator = i % 16 ? ' ' : '\n';
    return (i ? separator : '') + byte.toString(16).padStart(2, '0');
  }).join('');

/** Undefined unless the bytes are valid UTF-8. */
export function toUtf8(bytes: Bytes): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

export const isBinary = (bytes: Bytes) => bytes.includes(0) || toUtf8(bytes) === undefined;

const toCrlf = (text: string) => text.replace(/\r?\n/g, '\r\n');

/** Throws if `encoding` is 'text' and the bytes are not UTF-8. */
export function decode(
  bytes: Bytes,
  encoding: Encoding = isBinary(bytes) ? 'hex' : 'text',
): ValueText {
  if (encoding !== 'text') {
    const text = encoding === 'hex' ? toHex(bytes) : toBase64(bytes).replace(/.{76}(?=.)/g, '$&\n');
    return { text, encoding, bom: false, crlf: false };
  }
  const whole = toUtf8(bytes);
  if (whole === undefined) throw new Error('The value is not valid UTF-8. Use Hex or Base64.');
  const bom = whole.startsWith(BOM);
  const text = bom ? whole.slice(1) : whole;
  const lf = text.replaceAll('\r\n', '\n');
  const crlf = lf !== text && toCrlf(lf) === text;
  return { text: crlf ? lf : text, encoding, bom, crlf };
}

function unexpected(text: string, pattern: RegExp, expected: string): Error | undefined {
  const match = pattern.exec(text);
  if (!match) return undefined;
  const line = text.slice(0, match.index).split('\n').length;
  return new Error(`Line ${line}: "${match[0]}" is not ${expected}.`);
}

const nibble = (code: number) => (code <= 0x39 ? code - 0x30 : (code | 0x20) - 0x57);

/** Returns an Error if the text is not valid in its encoding. */
export function encode({ text, encoding, bom, crlf }: ValueText): Bytes | Error {
  if (encoding === 'text') {
    return new TextEncoder().encode((bom ? BOM : '') + (crlf ? toCrlf(text) : text));
  }
  const digits = text.replace(/\s/g, '');
  if (encoding === 'hex') {
    const error = unexpected(text, /[^\da-fA-F\s]/u, 'a hex digit');
    if (error) return error;
    if (digits.length % 2) return new Error('Each byte needs two hex digits; one is missing.');
    const bytes = new Uint8Array(digits.length / 2);
    for (let i = 0; i < bytes.length; i++) {
      bytes[i] = nibble(digits.charCodeAt(2 * i)) * 16 + nibble(digits.charCodeAt(2 * i + 1));
    }
    return bytes;
  }
  try {
    return fromBase64(digits);
  } catch {
    return (
      unexpected(text, /[^A-Za-z\d+/=\s]/u, 'a Base64 character') ??
      new Error('The Base64 text is incomplete or wrongly padded.')
    );
  }
}

/** The canonical form of a uint64, or undefined. Empty text is 0. */
export function parseFlags(text: string): string | undefined {
  if (!/^\s*\d*\s*$/.test(text)) return undefined;
  return BigInt(text) < 2n ** 64n ? BigInt(text).toString() : undefined;
}
