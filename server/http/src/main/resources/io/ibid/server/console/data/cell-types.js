// Converts a cell's value to editable text and back. The schema decides the type, and otherwise a value keeps its
// type: only the document editor can change it.
import { fieldOf, Float, stringify, typeOf } from '../json.js';
import { parseStorable, typeNameOf } from './changes.js';
import { typeName } from './fields.js';
import { hiddenType, pathText } from './rows.js';
import { outlineAt } from './schema.js';

/**
 * @typedef {object} CellType
 * @property {import('./rows.js').Row} row what the edit is compared with
 * @property {string} hint
 * @property {string} text of the present value
 * @property {function(string): *} read throws for a text of another type
 */

const NEEDS = { integer: 'a number', float: 'a number', boolean: 'true or false', array: 'a JSON array', object: 'a JSON object', string: 'a string in quotes' };
const HINTS = { integer: 'Number', float: 'Float', boolean: 'true or false', array: 'JSON array', object: 'JSON object', string: 'Text', BINARY: 'Binary, as Base64', LIST: 'List, as a JSON array' };

/** The hints for the declared types whose text is JSON. The server checks the value. */
const DECLARED_HINTS = { INTEGER: 'Whole number', NUMBER: 'Number', BOOLEAN: 'true or false', ARRAY: 'JSON array', LIST: HINTS.LIST, MAP: 'JSON object', OBJECT: 'JSON object' };
const COUNTER_HINT = 'Counter: incremented by the difference';
const COUNTERS = ['COUNTER', 'PN_COUNTER'];

const asFloat = (value) => (typeNameOf(value) === 'integer' ? new Float(Number(value)) : value);

function jsonOrText(text) {
  try {
    return parseStorable(text);
  } catch (error) {
    if (error instanceof SyntaxError && !/^\s*[[{]/.test(text)) return text;
    throw error;
  }
}

/** Returns `after` with the types of `before`, also in the fields and elements that both have. */
function keepTypes(before, after, path) {
  if ((before ?? null) === null) return after;
  const type = typeNameOf(before);
  const value = type === 'float' ? asFloat(after) : after;
  if (typeOf(value) !== typeOf(before)) throw new Error(`${pathText(path)} needs ${NEEDS[type]}. To change its type, edit the document.`);
  const inner = (step, each) => keepTypes(fieldOf(before, step), each, [...path, step]);
  if (type === 'object') return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, inner(name, each)]));
  return type === 'array' && value.length === before.length ? value.map((each, index) => inner(index, each)) : value;
}

/**
 * Returns the type of an empty cell, which follows its column: 01234 stays a string, 7 becomes a float, and a counter
 * begins at 0.
 */
function typeOfEmptyCell(row, name, rows) {
  const other = rows.find(({ document }) => (fieldOf(document, name) ?? null) !== null);
  const type = other && (hiddenType(other, [name]) ?? typeNameOf(other.document[name]));
  if (COUNTERS.includes(type) && !Object.hasOwn(row.document, name)) {
    const zero = type === 'COUNTER' ? 0 : new Float(0);
    return cellTypeOf({ ...row, document: { ...row.document, [name]: zero }, types: [...row.types, { path: [name], type }] }, name, rows);
  }
  if (type === 'string') return { row, hint: 'Text', text: '', read: (text) => text };
  return { row, hint: 'JSON, or else text', text: '', read: (text) => (type === 'float' ? asFloat(jsonOrText(text)) : jsonOrText(text)) };
}

/** @returns {CellType} of the field `name` of `row`, which is one of `rows` */
export function cellTypeOf(row, name, rows) {
  const value = fieldOf(row.document, name) ?? null;
  const declared = outlineAt(row.outline, [name])?.type;
  const json = value === null ? '' : stringify(value, 2);
  if (declared === 'STRING' && typeof value !== 'string') return { row, hint: 'Text', text: json, read: (text) => text };
  if (DECLARED_HINTS[declared]) return { row, hint: DECLARED_HINTS[declared], text: json, read: jsonOrText };
  if (COUNTERS.includes(declared)) return { row, hint: COUNTER_HINT, text: json, read: jsonOrText };
  if (value === null) return typeOfEmptyCell(row, name, rows);
  const type = typeNameOf(value);
  const hidden = hiddenType(row, [name]);
  const hint = COUNTERS.includes(hidden) ? COUNTER_HINT : (HINTS[hidden] ?? HINTS[type]);
  if (hidden === 'LIST') return { row, hint, text: json, read: jsonOrText };
  if (type !== 'string') return { row, hint, text: json, read: (text) => keepTypes(value, jsonOrText(text), [name]) };
  if (!value.includes('\r')) return { row, hint, text: value, read: (text) => text };
  // A text box would turn the carriage returns into line feeds.
  return { row, hint: 'Text, as JSON', text: stringify(value), read: (text) => keepTypes(value, parseStorable(text), [name]) };
}

/** Returns the name of the type of a column's values, if all have the same type. */
export function columnType(name, rows) {
  const filled = rows.filter(({ document }) => (fieldOf(document, name) ?? null) !== null);
  const types = new Set(filled.map((row) => typeName(hiddenType(row, [name]) ?? typeNameOf(row.document[name]))));
  return types.size === 1 ? [...types][0] : undefined;
}
