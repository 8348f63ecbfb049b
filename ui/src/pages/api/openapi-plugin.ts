// Runs at build time, in Node.js.
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Plugin } from 'vite';
import { parse } from 'yaml';

const MODULE = 'virtual:openapi';
const TEST_ONLY = ['x-tried', 'x-untried'];

/** Converts the specification to JSON without its test extensions. 64-bit integers stay exact. */
export function specToJson(yaml: string): string {
  const spec: unknown = parse(yaml, { intAsBigInt: true, maxAliasCount: -1 });
  const json = JSON.stringify(spec, (key, value: unknown) => {
    if (TEST_ONLY.includes(key)) return undefined;
    return typeof value === 'bigint' ? { $integer: String(value) } : value;
  });
  return json.replace(/\{"\$integer":"(-?\d+)"\}/g, '$1');
}

/** Provides the module `virtual:openapi`, whose default export is the specification as JSON text. */
export function openapi(): Plugin {
  let file: string;
  return {
    name: 'openapi',
    configResolved({ root }) {
      file = resolve(root, '../docs/reference/openapi.yaml');
    },
    resolveId: (id) => (id === MODULE ? `\0${MODULE}` : undefined),
    load(id) {
      if (id !== `\0${MODULE}`) return;
      this.addWatchFile(file);
      return `export default ${JSON.stringify(specToJson(readFileSync(file, 'utf8')))};`;
    },
  };
}
