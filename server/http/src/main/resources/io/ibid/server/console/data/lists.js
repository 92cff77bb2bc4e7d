// A list is stored as a map `{key: {at, moved, value}}`. The view reads stored values, so that the schema hides nothing, and shows such a map as an array.
import { fieldOf, typeOf } from '../json.js';
import { childOf } from './schema.js';

const isPosition = (value) => Array.isArray(value) && value.length > 0 && value.every((step) => typeOf(step) === 'number');
const isElement = (entry) => isPosition(entry?.at) && entry.value !== undefined && isPosition(entry.moved ?? entry.at);

/** Whether an entry is what a concurrent edit or move has left of a removed element. */
const isRemains = (entry) => typeOf(entry) === 'object' && Object.keys(entry).every((name) => name === 'moved' || name === 'value');

/** An empty list looks like an empty map, so only the schema can tell it. */
function isList(map, outline) {
  const entries = Object.values(map);
  return (outline ? outline.type === 'LIST' : entries.some(isElement)) && entries.every((entry) => isElement(entry) || isRemains(entry));
}

function compareEntries([keyA, entryA], [keyB, entryB]) {
  const [a, b] = [entryA.moved ?? entryA.at, entryB.moved ?? entryB.at];
  const index = a.findIndex((step, each) => each < b.length && step !== b[each]);
  if (index >= 0) return a[index] < b[index] ? -1 : 1;
  return a.length - b.length || (keyA < keyB ? -1 : 1);
}

/**
 * @param {function(string[]): boolean} isWhole whether the object at a stored path is a register or an attachment
 * @returns {{document: object, lists: Array, shownPath: function(Array): Array|undefined}} the document with arrays, their paths, and a function
 *   that translates a stored path, unless the value is not shown
 */
export function withLists(stored, outline, isWhole) {
  const lists = [];
  /** The keys of each list's elements in their order, by the list's stored path as JSON. */
  const keysByList = new Map();

  function convert(value, declared, from, to) {
    if (typeOf(value) !== 'object' || from[0] === '_id' || isWhole(from)) return value;
    if (from.length === 0 || !isList(value, declared)) {
      return Object.fromEntries(Object.keys(value).map((name) => [name, convert(fieldOf(value, name), childOf(declared, name), [...from, name], [...to, name])]));
    }
    const entries = Object.entries(value).filter(([, entry]) => isElement(entry)).sort(compareEntries);
    lists.push(to);
    keysByList.set(JSON.stringify(from), entries.map(([key]) => key));
    return entries.map(([key, entry], index) => convert(entry.value, declared?.element, [...from, key, 'value'], [...to, index]));
  }

  function shownPath(path) {
    const shown = [];
    for (let depth = 0; depth < path.length; depth++) {
      const keys = keysByList.get(JSON.stringify(path.slice(0, depth)));
      if (keys && !keys.includes(path[depth])) return undefined;
      shown.push(keys ? keys.indexOf(path[depth++]) : path[depth]);
    }
    return shown;
  }
  return { document: convert(stored, outline, [], []), lists, shownPath };
}
