// Collections and their fields. A collection has no schema, so the fields are those of a sample of its documents.
import { execute } from '../api.js';
import { quote } from '../dql.js';
import { typeOf } from '../json.js';

const SAMPLE_DOCUMENTS = 25;
const CACHE_MS = 10_000;

const cache = new Map();

/**
 * Returns a statement's rows, cached briefly. A failure yields no rows, because completion shows no errors; the user
 * sees the error on running a statement.
 */
function cachedRows(statement) {
  if (!cache.has(statement)) {
    cache.set(statement, execute(statement).then(({ items }) => items, () => []));
    setTimeout(() => cache.delete(statement), CACHE_MS);
  }
  return cache.get(statement);
}

/** Clears the cache, so that the next lookups see a statement's writes. */
export const forgetSchema = () => cache.clear();

/** @returns {Promise<Array<{name: string, isSystem: boolean}>>} */
export async function collections() {
  const rows = await cachedRows('SELECT name, datasource FROM system:all_collections');
  return rows
    .filter(({ name }) => !name.startsWith('__'))
    .map(({ name, datasource }) => ({ name: name.replace(/^system:/, ''), isSystem: datasource === 'system' }));
}

/** @returns {Promise<Map<string, string>>} the names and types of the fields of the object at `path` */
export async function fields({ name, isSystem }, path) {
  const documents = await cachedRows(`SELECT * FROM ${isSystem ? 'system:' : ''}${quote(name)} LIMIT ${SAMPLE_DOCUMENTS}`);
  const step = (value, key) => (typeOf(value) === 'object' && Object.hasOwn(value, key) ? value[key] : undefined);
  const objects = documents.map((document) => path.reduce(step, document)).filter((value) => typeOf(value) === 'object');
  return new Map(objects.flatMap(Object.entries).map(([field, value]) => [field, typeOf(value)]));
}
