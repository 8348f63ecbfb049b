// Validates and encodes arguments. JavaScript callers have no type checker, so types are checked too.

/** Bytes, or text to be encoded as UTF-8. */
export type Value = string | Uint8Array;

export function toBytes(value: Value): Uint8Array {
  if (typeof value === 'string') return new TextEncoder().encode(value);
  if (ArrayBuffer.isView(value))
    return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  throw new TypeError('a value must be a string or a Uint8Array');
}

/** Decodes a value as UTF-8. */
export function text(bytes: Uint8Array): string {
  return new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
}

export function toBase64(value: Value): string {
  return btoa(Array.from(toBytes(value), (byte) => String.fromCharCode(byte)).join(''));
}

export function fromBase64(base64: string): Uint8Array {
  const binary = atob(base64);
  return new Uint8Array(binary.length).map((_, index) => binary.charCodeAt(index));
}

export function wellFormed(name: string): string {
  if (typeof name === 'string' && name.isWellFormed()) return name;
  throw new TypeError('a key or name must be a string without lone surrogates');
}

/** Encodes a key or name for use in the path of {@link Client.request}. */
export function escapeName(name: string): string {
  // URL parsers remove these segments, even if they are percent-encoded.
  if (['', '.', '..'].includes(wellFormed(name))) {
    throw new TypeError(`${JSON.stringify(name)} is not a valid key or name`);
  }
  return encodeURIComponent(name);
}

export function uint64(name: string, value: bigint): bigint {
  if (typeof value !== 'bigint' && !Number.isSafeInteger(value)) {
    throw new TypeError(`${name} must be a bigint`);
  }
  if (value < 0 || value >= 2n ** 64n) throw new RangeError(`${name} must be between 0 and 2^64-1`);
  return BigInt(value);
}

/** Query parameters. `true` sends only the name, `false` nothing, and an array repeats the name. */
export type Query = Record<string, string | number | bigint | boolean | string[] | undefined>;

export function queryString(query: Query): string {
  const parts = Object.entries(query).flatMap(([name, values]) =>
    [values].flat().flatMap((value) => {
      if (value == null || value === false) return [];
      const suffix = value === true ? '' : `=${encodeURIComponent(wellFormed(String(value)))}`;
      return [encodeURIComponent(name) + suffix];
    }),
  );
  return parts.length > 0 ? `?${parts.join('&')}` : '';
}

/** Validates a token without repeating it in the error, as HTTP libraries do. */
export function headerToken(token: string): string {
  if (typeof token === 'string' && /^[!-~]*$/.test(token)) return token;
  throw new TypeError('the token must be printable ASCII without spaces');
}
