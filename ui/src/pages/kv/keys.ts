// Key names: how they are shown, linked and validated.
import type { Crumb } from '../../components';
import { href, kvHref, type Query } from '../../lib';

const MAX_KEY_BYTES = 511;

/** The folder that contains a key or folder; '' is the root. */
export const parentOf = (key: string) =>
  key.length < 2 ? '' : key.slice(0, key.lastIndexOf('/', key.length - 2) + 1);

/** Unlike kvHref, opens the editor even for a key that ends in a slash. */
export const editHref = (key: string, query?: Query) =>
  href(['kv', ...key.split('/'), 'edit'], query);

export const createHref = (folder: string, query?: Query) =>
  href(['kv', ...folder.split('/').slice(0, -1), 'create'], query);

/** JSON responses replace invalid UTF-8 with U+FFFD, so such a name may stand for several keys. */
export const isAmbiguous = (key: string) => key.includes('\ufffd');

export const AMBIGUOUS =
  'The name is not valid UTF-8 or contains U+FFFD, so the UI cannot identify the key. ' +
  'Use konsulctl or the HTTP API.';

/** Spells out characters that are invisible or reorder text, so that names can be told apart. */
export const showName = (name: string) =>
  name.replace(/(?! )[\p{Cc}\p{Cf}\p{Z}]/gu, (c) => `\\u{${c.codePointAt(0)!.toString(16)}}`);

/** Why a key cannot be created, if there is a reason. */
export function nameError(key: string): string | undefined {
  if (isAmbiguous(key) || /\p{Cs}/u.test(key)) return 'Remove the invalid character from the name.';
  const size = new TextEncoder().encode(key).length;
  if (size > MAX_KEY_BYTES) return `The full key has ${size} bytes; the limit is ${MAX_KEY_BYTES}.`;
}

/** Links to the root and to each folder down to `folder`. */
export function crumbsTo(folder: string): Crumb[] {
  const names = folder.split('/').slice(0, -1);
  return [
    { label: 'Key/Value', href: kvHref('') },
    ...names.map((name, i) => ({
      label: showName(name) || '(empty)',
      href: kvHref(`${names.slice(0, i + 1).join('/')}/`),
    })),
  ];
}
