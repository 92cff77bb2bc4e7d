// What the server's schema declares for a collection. The server enforces it; the editors only choose how to write.
import { useMemo } from 'preact/hooks';
import { request } from '../api.js';
import { useLoad } from '../hooks.js';
import { fieldOf, stringify } from '../json.js';

/** @typedef {{type: string, fields?: Object<string, Outline>, element?: Outline}} Outline as `GET /api/v5/schema` describes a field or a document */

const REFRESH_MS = 5000;
const OWN_TYPES = ['MAP', 'LIST', 'COUNTER', 'PN_COUNTER', 'ATTACHMENT'];

/** For a stored type, the other declared types that show it. */
const ALSO_SHOWN_BY = { COUNTER: ['INTEGER', 'NUMBER'], PN_COUNTER: ['INTEGER', 'NUMBER'], REGISTER: ['COUNTER', 'PN_COUNTER'], MAP: ['LIST', 'REGISTER'] };

/** @returns {import('../hooks.js').Resource} of the collection's `Outline`, which is null if the schema does not declare it */
export function useOutline(collection) {
  const load = async (signal) => fieldOf((await request('api/v5/schema', { signal })).collections, collection) ?? null;
  const resource = useLoad(load, [collection], { everyMs: REFRESH_MS });
  return { ...resource, data: useMemo(() => resource.data, [stringify(resource.data)]) };
}

/** @returns {Outline|undefined} of a field of a map */
export const childOf = (outline, name) => (outline?.type === 'MAP' ? (fieldOf(outline.fields ?? {}, name) ?? outline.element) : undefined);

/** @returns {Outline|undefined} of the field at a path that leads through maps */
export const outlineAt = (outline, path) => path.reduce(childOf, outline);

/** Returns the CRDT type that is declared at a path, with LIST for a list, or undefined. */
export function declaredType(outline, path) {
  const type = outlineAt(outline, path)?.type;
  return type && (OWN_TYPES.includes(type) ? type : 'REGISTER');
}

const hasList = (outline) => outline.type === 'LIST' || [outline.element, ...Object.values(outline.fields ?? {})].some((inner) => inner && hasList(inner));

/** Returns the names of a document's fields that are or hold a list. */
export const listNames = (outline) => Object.entries(outline?.fields ?? {}).filter(([, field]) => hasList(field)).map(([name]) => name);

/** Whether the field at a path is declared so that statements may see a value of the stored type. */
export function isShown(outline, path, storedType) {
  return declaredType(outline, path) === storedType || (ALSO_SHOWN_BY[storedType] ?? []).includes(outlineAt(outline, path)?.type);
}

/** Whether the schema declares the path or forbids it. It leaves the contents of a bare MAP and of a LIST's entries open. */
export function isGoverned(outline, [name, ...rest]) {
  if (outline?.type !== 'MAP' || !(outline.fields || outline.element)) return false;
  const child = childOf(outline, name);
  return !child || rest.length === 0 || isGoverned(child, rest);
}
