// Collections and their fields: those that the schema declares, and those of a sample of the documents.
import { execute, request } from '../api.js';
import { quote } from '../dql.js';
import { typeOf } from '../json.js';

const SAMPLE_DOCUMENTS = 25;
const CACHE_MS = 10_000;

const cache = new Map();

/**
 * Returns a list, cached briefly. A failure yields an empty one, because completion shows no errors; the user sees the
 * error on running a statement.
 */
function cachedList(key, load) {
  if (!cache.has(key)) {
    cache.set(key, load().catch(() => []));
    setTimeout(() => cache.delete(key), CACHE_MS);
  }
  return cache.get(key);
}

const cachedRows = (statement) => cachedList(statement, async () => (await execute(statement)).items);

/** Clears the cache, so that the next lookups see a statement's writes. */
export const forgetSchema = () => cache.clear();

/** Returns the outline of each declared collection, by its name. */
async function declared() {
  return new Map(await cachedList('schema', async () => Object.entries((await request('api/v5/schema')).collections)));
}

/** @returns {Map<string, string> | undefined} the names and types of the fields at `path`, if the schema names any */
function declaredFields(collection, path) {
  const step = (outline, key) => (['MAP', 'OBJECT'].includes(outline?.type) ? (outline.element ?? outline.fields?.[key]) : undefined);
  const named = path.reduce(step, collection)?.fields;
  const implied = path.length === 0 ? [['_id', 'id']] : [];
  return named && new Map([...implied, ...Object.entries(named).map(([name, { type }]) => [name, type.toLowerCase()])]);
}

/** @returns {Promise<Array<{name: string, isSystem: boolean}>>} */
export async function collections() {
  const [rows, schema] = await Promise.all([cachedRows('SELECT name, datasource FROM system:all_collections'), declared()]);
  const undeclared = rows.filter(({ name, datasource }) => datasource === 'system' || !schema.has(name));
  return [...[...schema.keys()].map((name) => ({ name })), ...undeclared]
    .filter(({ name }) => !name.startsWith('__'))
    .map(({ name, datasource }) => ({ name: name.replace(/^system:/, ''), isSystem: datasource === 'system' }));
}

/** @returns {Promise<Map<string, string>>} the names and types of the fields of the object at `path` */
export async function fields({ name, isSystem }, path) {
  const named = isSystem ? undefined : declaredFields((await declared()).get(name), path);
  if (named) return named;
  const documents = await cachedRows(`SELECT * FROM ${isSystem ? 'system:' : ''}${quote(name)} LIMIT ${SAMPLE_DOCUMENTS}`);
  const step = (value, key) => (typeOf(value) === 'object' && Object.hasOwn(value, key) ? value[key] : undefined);
  const objects = documents.map((document) => path.reduce(step, document)).filter((value) => typeOf(value) === 'object');
  return new Map(objects.flatMap(Object.entries).map(([field, value]) => [field, typeOf(value)]));
}
