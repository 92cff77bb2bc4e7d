// JSON without loss. The database tells 1 from 1.0 and has 64-bit integers, and a JavaScript number does neither:
//
//   JSON text           value here
//   1, 1.5              number
//   9007199254740993    bigint
//   1.0, 1e3            Float

/** A float whose value is a whole number. It works in arithmetic and comparisons like a number. */
export class Float {
  constructor(value) {
    this.value = value;
  }

  valueOf() {
    return this.value;
  }

  toString() {
    const text = Object.is(this.value, -0) ? '-0' : String(this.value);
    return text.includes('e') ? text : `${text}.0`;
  }
}

/** Matches every number that needs more than a JavaScript number, and some others. Text without a match skips the slow reviver. */
const MAY_NEED_SOURCE = /\d{16}|\.0+(?!\d)|\d[eE]|\.(?:0{8}|9{8})/;

function reviveNumber(_key, value, context) {
  if (!Number.isInteger(value)) return value;
  if (/[.eE]/.test(context.source)) return new Float(value);
  return Number.isSafeInteger(value) ? value : BigInt(context.source);
}

/** @throws {SyntaxError} */
export function parse(text) {
  return JSON.parse(text, MAY_NEED_SOURCE.test(text) ? reviveNumber : undefined);
}

function replaceNumber(_key, value) {
  if (typeof value === 'number' && !Number.isFinite(value)) throw new RangeError(`JSON cannot hold the number ${value}`);
  return typeof value === 'bigint' || value instanceof Float ? JSON.rawJSON(String(value)) : value;
}

export function stringify(value, indent = 0) {
  return JSON.stringify(value, replaceNumber, indent);
}

/** @returns {'missing'|'null'|'boolean'|'number'|'string'|'array'|'object'} */
export function typeOf(value) {
  if (value === undefined) return 'missing';
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'array';
  return typeof value === 'bigint' || value instanceof Float ? 'number' : typeof value;
}

/**
 * Returns an object's own field. Unlike `object[name]`, it finds nothing for `constructor` or `__proto__` unless the
 * document has that field.
 */
export const fieldOf = (object, name) => (Object.hasOwn(object, name) ? object[name] : undefined);

/** Deep equality, in which the order of an object's fields does not count, and 1 differs from 1.0. */
export function isEqual(a, b) {
  if (a === b) return true;
  const type = typeOf(a);
  if (type !== typeOf(b)) return false;
  if (type === 'number') return String(a) === String(b);
  if (type !== 'array' && type !== 'object') return a === b;
  const keys = Object.keys(a);
  return keys.length === Object.keys(b).length && keys.every((key) => Object.hasOwn(b, key) && isEqual(a[key], b[key]));
}

/** Whether this browser lets `parse` see the text of a number. */
export const isLossless = typeof JSON.rawJSON === 'function';
