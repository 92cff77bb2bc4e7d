/** The format of a directory in Node. The application's thread uses this file too, so it imports no module of Node. */
import { nodeFiles } from './node-files.ts';

/** The file that names the format. The JVM reads it too, and rejects the formats below before it changes anything. */
export const MARKER = 'ibid_format';
export const WASM_FORMAT = 'ibid directory 3, for Node';
/** The format from the commit of a migration to its end. Its number makes the older releases of the Wasm reject it. */
export const MIGRATING = 'ibid directory 4, moving to the native library';

/** Java's `Volume` keeps a whole database in these files. */
export const FILE_NAMES = ['ibid_pages', 'ibid_catalog-a', 'ibid_catalog-b'] as const;
/** The store of the native library, and of every other SDK. */
export const STORE = 'ditto_store';
/** The subfolder in which a migration builds the native library's files. */
export const EXPORT = 'ibid_export';

const fs = () => nodeFiles('A directory');
const has = (path: string, name: string) => fs().existsSync(`${path}/${name}`);

/** The first line of the marker. It is empty if there is none. */
export function readFormat(path: string): string {
  const file = `${path}/${MARKER}`;
  const text = has(path, MARKER) && fs().statSync(file).isFile() ? fs().readFileSync(file, 'utf8') : '';
  return (text.trim().split(/[\r\n]/)[0] ?? '').trim().slice(0, 100);
}

export const hasVolume = (path: string) => FILE_NAMES.some((name) => has(path, name));

/** Returns `other` for every directory that the native library must judge itself, including an absent one. */
export function formatOf(path: string): 'wasm' | 'migrating' | 'other' {
  const found = readFormat(path);
  if (found === MIGRATING) {
    return 'migrating';
  }
  return !has(path, STORE) && (found === WASM_FORMAT || hasVolume(path)) ? 'wasm' : 'other';
}
