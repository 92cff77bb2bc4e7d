// Builds the statements that read. Names are quoted and values are arguments; only the user's own filter is DQL text.
import { quote, quotePath, UNDECLARED } from '../dql.js';
import { isEqual } from '../json.js';
import { decodeKey, encodeKey, isObject, keyAt } from './rows.js';

/**
 * Which documents of a collection are shown, and in which order.
 *
 * @typedef {{collection: string, filter: string, onlyConflicts: boolean, sort: string, isDescending: boolean, lists?: string[],
 *   search?: ?import('./search.js').Search}} Selection `lists` names the fields that are or hold a declared list
 */

/** @typedef {{id: string, value: string}} Cursor a place in the order: a document's id and its sort field, as `encodeKey` writes them */

/** Collects the arguments of one statement. */
export class Arguments {
  values = {};

  /**
   * Returns the expression for a value. JSON cannot carry binary values, so these are decoded by the statement.
   *
   * @param {import('./rows.js').Path[]} binary the paths of the Base64 texts in the value that stand for them
   */
  add(value, binary = []) {
    if (binary.length === 0) {
      const name = `v${Object.keys(this.values).length}`;
      this.values[name] = value;
      return `:${name}`;
    }
    const inner = (step) => this.add(value[step], binary.filter((path) => isEqual(path[0], step)).map((path) => path.slice(1)));
    if (Array.isArray(value)) return `[${[...value.keys()].map(inner).join(', ')}]`;
    if (isObject(value)) return `{${Object.keys(value).map((name) => `${this.add(name)}: ${inner(name)}`).join(', ')}}`;
    return `base64_decode(${this.add(value)})`;
  }

  /** @param {string} text as `encodeKey` writes it */
  addKey(text) {
    const { value, binary } = decodeKey(text);
    return this.add(value ?? null, binary);
  }
}

/** Returns a path that begins with its collection. A field that is named like the collection needs this. */
export const qualified = (collection, path) => quotePath([collection, ...path]);

export const isDocument = (collection, key, args) => `${qualified(collection, ['_id'])} = ${args.addKey(key)}`;

function selectRows(collection) {
  const name = quote(collection);
  return `SELECT ${UNDECLARED} ${name} AS \`~document\`, field_types(${name}) AS \`~types\`, conflicts(${name}) AS \`~conflicts\` FROM ${name}`;
}

export function selectDocument(collection, key) {
  const args = new Arguments();
  return [`${selectRows(collection)} WHERE ${isDocument(collection, key, args)}`, args.values];
}

/**
 * Returns the DQL condition of a selection without its search, which is empty for all documents. The filter has lines of
 * its own, so that a comment in it ends there.
 */
export function conditionOf({ collection, filter, onlyConflicts }) {
  return [filter && `(\n${filter}\n)`, onlyConflicts && `conflicts(${quote(collection)}) IS NOT MISSING`].filter(Boolean).join(' AND ');
}

/** @returns {Cursor} */
export const cursorOf = (row, sort) => ({ id: row.key, value: sort === '_id' ? '' : encodeKey(keyAt(row.stored, sort)) });

/**
 * Returns the condition that selects the cursor's document and those after it. It compares arrays, because values of
 * different types compare only there. In an array a missing field equals NULL, although it sorts after NULL, so these
 * two need conditions of their own.
 */
function keyset({ collection, sort }, cursor, isDescending, args) {
  const comparison = isDescending ? '<=' : '>=';
  const [id, field] = [qualified(collection, ['_id']), qualified(collection, [sort])];
  const cursorId = args.addKey(cursor.id);
  const byId = `[${id}] ${comparison} [${cursorId}]`;
  if (sort === '_id') return byId;
  if (!cursor.value) return isDescending ? `(${field} IS NOT MISSING OR ${byId})` : `${field} IS MISSING AND ${byId}`;
  const byBoth = `[${field}, ${id}] ${comparison} [${args.addKey(cursor.value)}, ${cursorId}]`;
  if (cursor.value !== 'null') return byBoth;
  return isDescending ? `${field} IS NOT MISSING AND ${byBoth}` : `(${field} IS MISSING OR ${byBoth})`;
}

/** The last word may be unfinished. */
function matches({ collection, search }, args) {
  return `MATCH([${search.paths.map((path) => qualified(collection, path)).join(', ')}], PLAIN_QUERY(${args.add(search.text)}))`;
}

/** The view reads stored values, in which a list is a map. So a filter that names a list runs in a subquery under the schema. */
function filterOf(selection) {
  const { collection, filter, lists = [] } = selection;
  const isNamed = (name) => (/^\w+$/.test(name) ? filter.split(/\W+/).includes(name) : filter.includes(name));
  if (!lists.some(isNamed)) return conditionOf(selection);
  const id = qualified(collection, ['_id']);
  const matching = `${id} IN (SELECT /*+ {"#undeclared": false} */ ${id} FROM ${quote(collection)} WHERE ${conditionOf({ collection, filter })})`;
  return [matching, conditionOf({ ...selection, filter: '' })].filter(Boolean).join(' AND ');
}

/** Returns the conditions that a selection's documents meet, including its search. */
export const conditionsOf = (selection, args) => [filterOf(selection), selection.search && matches(selection, args)].filter(Boolean);

function selectFrom(select, selection, cursor, isDescending, limit) {
  const args = new Arguments();
  const conditions = [...conditionsOf(selection, args), cursor && keyset(selection, cursor, isDescending, args)].filter(Boolean);
  const order = [...new Set([selection.sort, '_id'])].map((name) => qualified(selection.collection, [name]) + (isDescending ? ' DESC' : ''));
  return [`${select}${conditions.length > 0 ? ' WHERE ' : ''}${conditions.join(' AND ')} ORDER BY ${order.join(', ')} LIMIT ${limit}`, args.values];
}

/** Returns the statement and arguments for `limit` rows from the cursor on, or from the start if the cursor is null. */
export const selectForwards = (selection, cursor, limit) => selectFrom(selectRows(selection.collection), selection, cursor, selection.isDescending, limit);

/**
 * Returns the statement and arguments for `limit` rows up to the cursor, or up to the end if it is null, last row
 * first.
 */
export const selectBackwards = (selection, cursor, limit) => selectFrom(selectRows(selection.collection), selection, cursor, !selection.isDescending, limit);

/** Returns the statement and arguments that list, for each of the first rows, its fields with text at any depth. */
export function selectTextFields(selection, limit) {
  const name = quote(selection.collection);
  const names = `ARRAY \`~name\` FOR \`~name\`:\`~value\` IN ${name} WHEN ANY \`~inner\` WITHIN [\`~value\`] SATISFIES type(\`~inner\`) = 'string' END END`;
  const select = `SELECT ${UNDECLARED} ${names} AS \`~texts\` FROM ${name}`;
  return selectFrom(select, selection, null, selection.isDescending, limit);
}

/** The end of a statement's error: the line and the column, and then that line with a mark below it. */
const PLACE = / \(line (\d+), column (\d+)\).*$/s;

/** Returns the message of a statement's error without its place. */
export const problemOf = (error) => error.message.replace(PLACE, '').replace(/^Query failed: `(.*)`$/s, '$1');

/** Describes an error in the filter, with a mark below its place. `conditionOf` puts the filter on the statement's second line. */
export function describeFilterError(error, filter) {
  const [, line, column] = PLACE.exec(error.message) ?? [];
  if (line === undefined || line === '1') return problemOf(error);
  const [problem, offset] = line === '2' ? [problemOf(error), column - 1] : ['The filter is incomplete, or its parentheses do not match.', filter.length];
  return `${problem}\n${filter}\n${' '.repeat(offset)}^`;
}
