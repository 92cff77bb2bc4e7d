// A document as the Data view reads it, and the keys by which statements and addresses refer to it.
import { fieldOf, isEqual, parse, stringify, typeOf } from '../json.js';
import { withLists } from './lists.js';

/** @typedef {Array<string|number>} Path the names and array indexes that lead to a value */

/**
 * @typedef {object} Row
 * @property {object} document as it is stored, except that its lists are arrays
 * @property {Array<{path: Path, type: string}>} types the result of `field_types`, and the type LIST for each list
 * @property {Array<{path: Path, storedPath: Path, values: Array<{value: *, type: string, author: string, time: number}>}>} conflicts the result of `conflicts`
 * @property {{document: object, types: Array}} stored the document with its lists as maps, by which statements sort
 * @property {?import('./schema.js').Outline} outline what the schema declares for the document
 * @property {string} key the document's id, as `encodeKey` writes it
 */

/** @typedef {{value: *, binary: Path[]}} Key a value, with the paths of the Base64 texts in it that stand for binary values */

export const isObject = (value) => typeOf(value) === 'object';

export const valueAt = (value, path) => path.reduce((inner, step) => (inner instanceof Object ? fieldOf(inner, step) : undefined), value);

export const startsWith = (path, prefix) => prefix.every((step, index) => step === path[index]);

/** Formats a path for display, such as `engine.kw`. */
export const pathText = (path) => path.join('.');

/** Returns the value's type if its JSON does not show that type, and otherwise undefined. */
export const hiddenType = (row, path) => row.types.find((entry) => isEqual(entry.path, path))?.type;

export const hasConflict = (row, path) => row.conflicts.some((conflict) => startsWith(conflict.path, path));

/** Returns the paths of the binary values at or below `path`, relative to it. */
export function binaryPaths(row, path) {
  return row.types.filter((entry) => entry.type === 'BINARY' && startsWith(entry.path, path)).map((entry) => entry.path.slice(path.length));
}

/** @returns {Key} */
export const keyAt = (row, name) => ({ value: fieldOf(row.document, name), binary: binaryPaths(row, [name]) });

/**
 * Encodes a key as its JSON, with its binary paths on a second line if it has any. A missing value becomes an empty
 * string.
 */
export const encodeKey = ({ value, binary }) => (value === undefined ? '' : stringify(value) + (binary.length > 0 ? `\n${stringify(binary)}` : ''));

/**
 * Text that is no JSON is taken as a string, so that an id can be typed into the address without quotes.
 *
 * @returns {Key}
 */
export function decodeKey(text) {
  if (!text) return { value: undefined, binary: [] };
  const [value, binary = '[]'] = text.split('\n');
  try {
    return { value: parse(value), binary: [...parse(binary)] };
  } catch {
    return { value: text, binary: [] };
  }
}

/** @returns {Row} of an item that a SELECT of statements.js has returned */
export function toRow(item, outline = null) {
  const stored = { document: item['~document'], types: item['~types'] ?? [] };
  const { document, lists, shownPath } = withLists(stored.document, outline, (path) => hiddenType(stored, path) !== undefined);
  const types = stored.types.map(({ path, type }) => ({ path: shownPath(path), type })).filter(({ path }) => path);
  const conflicts = (item['~conflicts'] ?? []).map(({ path, values }) => ({ path: shownPath(path) ?? path, storedPath: path, values }));
  return { document, types: [...types, ...lists.map((path) => ({ path, type: 'LIST' }))], conflicts, stored, outline, key: encodeKey(keyAt(stored, '_id')) };
}

/** Formats an id for display. A string loses its quotes. */
export const idText = (id) => (typeof id === 'string' && id !== '' ? id : stringify(id));
