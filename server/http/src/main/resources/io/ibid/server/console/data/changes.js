// Finds the fields that an edit has changed, and how each must be written to keep its type.
import { fieldOf, Float, isEqual, parse, typeOf } from '../json.js';
import { binaryPaths, hiddenType, isObject, pathText, valueAt } from './rows.js';
import { declaredType } from './schema.js';

/**
 * @typedef {object} Change
 * @property {'set'|'remove'|'increment'|'merge'} kind a merge repeats the edits of a list in the stored list
 * @property {string[]} path
 * @property {*} [value] the new value, or the amount of an increment
 * @property {*} [from] the count to which an increment is meant to be added, or the list that was edited
 * @property {import('./rows.js').Path[]} [fromBinary] the binary values in `from`
 * @property {import('./rows.js').Path[]} [binary] the binary values in `value`
 * @property {string} [type] the type to declare; without it the database chooses
 * @property {string} [removedType] the stored type of a field that is removed
 * @property {string} [replacedType] the field's old type, which must be removed or else stays hidden behind the new one
 */

const BASE64 = /^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;

const isCounter = (type) => type === 'COUNTER' || type === 'PN_COUNTER';
const isInteger = (value) => typeof value === 'bigint' || Number.isInteger(value);

/** Like `typeOf`, but distinguishes integers from floats. */
export const typeNameOf = (value) => (typeOf(value) !== 'number' ? typeOf(value) : isInteger(value) ? 'integer' : 'float');

function requireStorable(value) {
  if (typeof value === 'bigint' && BigInt.asIntN(64, value) !== value) throw new Error(`${value} does not fit into a 64-bit integer.`);
  if (typeof value === 'number' && !Number.isFinite(value)) throw new Error('A number is too large for a float.');
  if (Array.isArray(value) || isObject(value)) Object.values(value).forEach(requireStorable);
}

/** Parses JSON that the user has typed, and throws for a number that the database would round or reject. */
export function parseStorable(text) {
  const value = parse(text);
  requireStorable(value);
  return value;
}

function increment(path, type, before, after) {
  if (isInteger(before) && isInteger(after)) return { kind: 'increment', path, type, from: before, value: BigInt(after) - BigInt(before) };
  if (type === 'COUNTER' || typeOf(after) !== 'number') {
    const needed = type === 'COUNTER' ? 'a whole number' : 'a number';
    throw new Error(`${pathText(path)} is a counter and needs ${needed}. To give it another type, remove it first.`);
  }
  const amount = Number(after) - Number(before);
  return { kind: 'increment', path, type, from: before, value: Number.isInteger(amount) ? new Float(amount) : amount };
}

/** Returns the paths at which the value has one of these strings. */
function findStrings(value, strings, path = []) {
  if (strings.has(value)) return [path];
  const steps = Array.isArray(value) ? [...value.keys()] : isObject(value) ? Object.keys(value) : [];
  return steps.flatMap((step) => findStrings(value[step], strings, [...path, step]));
}

/**
 * Returns the paths of the binary values after an edit. A binary value stays binary when it is edited, and inside an
 * array or a register also when it moves.
 */
function binaryAfterEdit(row, path, before, after) {
  const paths = binaryPaths(row, path);
  if (paths.length === 0) return [];
  const kept = findStrings(after, new Set(paths.map((inner) => valueAt(before, inner))));
  const isNewIn = (value, text) => typeof text === 'string' && findStrings(value, new Set([text])).length === 0;
  const edited = paths.filter((inner) => isNewIn(before, valueAt(after, inner)) && isNewIn(after, valueAt(before, inner)));
  const wrong = edited.find((inner) => !BASE64.test(valueAt(after, inner)));
  if (wrong) throw new Error(`${pathText([...path, ...wrong])} is binary and needs Base64 text. To give it another type, remove it first.`);
  return [...kept, ...edited];
}

/** Returns `before` with the latest count of each counter that was edited, so that a merge ends at the typed number. */
function withLatestCounts(row, path, before, after, latest) {
  if (isEqual(before, after)) return before;
  if (isCounter(hiddenType(row, path))) return typeOf(latest) === 'number' ? latest : before;
  if ([before, after, latest].every(isObject)) {
    const inner = (name) => withLatestCounts(row, [...path, name], fieldOf(before, name), fieldOf(after, name), fieldOf(latest, name));
    return Object.fromEntries(Object.keys(before).map((name) => [name, inner(name)]));
  }
  if (![before, after, latest].every(Array.isArray)) return before;
  const [edited, newest] = [after, latest].map((list) => new Map(list.filter((each) => each?._id).map((each) => [each._id, each])));
  return before.map((each, index) => withLatestCounts(row, [...path, index], each, edited.get(each?._id), newest.get(each?._id)));
}

function merge(row, latest, path, before, after) {
  const from = withLatestCounts(row, path, before, after, valueAt(latest.document, path));
  return { kind: 'merge', path, type: 'LIST', from, fromBinary: binaryPaths(row, path), value: after, binary: binaryAfterEdit(row, path, before, after) };
}

function changesOfField(row, latest, path, before, after) {
  if (isEqual(before, after)) return [];
  const type = hiddenType(row, path) ?? (isObject(before) ? 'MAP' : 'REGISTER');
  if (after === undefined) return [{ kind: 'remove', path, removedType: type }];
  const declared = declaredType(row.outline, path);
  const isCountable = before === undefined || typeOf(before) === 'number';
  if (isCounter(declared ?? type) && isCountable && !(declared && after === null)) {
    const count = valueAt(latest.document, path);
    return [increment(path, declared ?? type, typeOf(count) === 'number' ? count : 0, after)];
  }
  if (before === undefined || (declared && declared !== type)) return [{ kind: 'set', path, value: after }];
  if (type === 'LIST') return [Array.isArray(after) ? merge(row, latest, path, before, after) : { kind: 'set', path, value: after, replacedType: 'MAP' }];
  // A device may have made a counter of the number meanwhile, which a declared register would hide.
  if (typeOf(before) === 'number' && typeOf(after) === 'number') return [{ kind: 'set', path, value: after }];
  if (type !== 'MAP' && type !== 'ATTACHMENT') {
    return [{ kind: 'set', path, value: after, type: 'REGISTER', binary: binaryAfterEdit(row, path, before, after) }];
  }
  if (!isObject(after)) return [{ kind: 'set', path, value: after, replacedType: type }];
  if (type === 'ATTACHMENT') return [{ kind: 'set', path, value: after, type }];
  const inner = changesOfFields(row, latest, path, before, after);
  // A map disappears with its last field, unless it is written as an empty one.
  return Object.keys(after).length === 0 ? [...inner, { kind: 'set', path, value: after, type }] : inner;
}

function changesOfFields(row, latest, path, before, after) {
  const names = new Set([...Object.keys(before), ...Object.keys(after)]);
  return [...names].flatMap((name) => changesOfField(row, latest, [...path, name], fieldOf(before, name), fieldOf(after, name)));
}

/**
 * @param {import('./rows.js').Row} row as it was when the edit began, so that what others have changed since is not undone
 * @param {import('./rows.js').Row} latest as the user sees it now. A counter goes from there to the typed number
 * @returns {Change[]}
 * @throws {Error} if the edited document cannot be written
 */
export function changesOf(row, edited, latest) {
  if (!isObject(edited)) throw new Error('A document is a JSON object.');
  if (!isEqual(row.document._id, edited._id)) throw new Error('The _id of a document cannot be changed. Insert a copy instead.');
  return changesOfFields(row, latest, [], row.document, edited);
}
