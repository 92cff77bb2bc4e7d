// The statements with which the Data view writes. It edits stored values, so only a new document is subject to the schema.
import { execute, request } from '../api.js';
import { quote, UNDECLARED } from '../dql.js';
import { typeNameOf } from './changes.js';
import { startsWith } from './rows.js';
import { Arguments, isDocument, qualified } from './statements.js';

const NOT_WRITTEN = 'Nothing was written: the document has been deleted, or this key may not write it.';

const MAY_BE_COUNTED = 'Nothing was written: a counter has changed, perhaps by your last save. Check its value before you save again.';

const COUNTERS_FOR = { integer: ['COUNTER', 'PN_COUNTER'], float: ['PN_COUNTER'] };

/** The documents whose last save got no response. The next one may repeat its increments. */
const unconfirmed = new Set();

/** Returns type declarations such as `(a MAP (b REGISTER))` for fields given as `{path, type}`. */
function declarations(fields) {
  const declared = [...Map.groupBy(fields, ({ path }) => path[0])].map(([name, named]) => {
    const inner = named.filter(({ path }) => path.length > 1).map(({ path, type }) => ({ path: path.slice(1), type }));
    return `${quote(name)} ${inner.length > 0 ? `MAP ${declarations(inner)}` : named[0].type}`;
  });
  return `(${declared.join(', ')})`;
}

function updateOf(collection, fields) {
  const typed = fields.filter(({ type }) => type);
  const target = typed.length > 0 ? `COLLECTION ${quote(collection)} ${declarations(typed)}` : quote(collection);
  return `${UNDECLARED} UPDATE ${target}`;
}

/**
 * Writes changes in one transaction, and returns whether the document was written.
 *
 * @param {import('./changes.js').Change[]} guarded increments that require their counter to be as the user has seen it
 */
async function update(collection, key, changes, guarded = []) {
  const args = new Arguments();
  function clause(keyword, kind, operation) {
    const parts = changes.filter((change) => change.kind === kind).map((change) => qualified(collection, change.path) + operation(change));
    return parts.length > 0 ? ` ${keyword} ${parts.join(', ')}` : '';
  }
  const statement =
    updateOf(collection, changes) +
    clause('APPLY', 'increment', ({ type, value }) => ` ${type === 'COUNTER' ? 'INCREMENT' : 'PN_INCREMENT'} BY ${args.add(value)}`) +
    clause('SET', 'set', ({ value, binary }) => ` = ${args.add(value, binary)}`) +
    clause('UNSET', 'remove', () => '') +
    ` WHERE ${isDocument(collection, key, args)}` +
    guarded.map(({ path, from }) => ` AND coalesce(${qualified(collection, path)}, 0) = ${args.add(from)}`).join('');
  return (await execute(statement, args.values)).mutatedDocumentIds.length > 0;
}

/** As `update`, but throws if nothing is written, and repeats no increment of a save whose response was lost. */
async function updateOnce(collection, key, changes) {
  const document = `${quote(collection)} ${key}`;
  const guarded = unconfirmed.has(document) ? changes.filter(({ kind }) => kind === 'increment') : [];
  try {
    if (!(await update(collection, key, changes, guarded))) throw new Error(guarded.length > 0 ? MAY_BE_COUNTED : NOT_WRITTEN);
  } catch (error) {
    if (error.isOutcomeUnknown) unconfirmed.add(document);
    throw error;
  }
  unconfirmed.delete(document);
}

/**
 * A statement may change a path only once. So a second one removes the hidden old value of a field whose type has changed, and writes a map
 * whose fields were all removed.
 *
 * @param {import('./changes.js').Change[]} changes
 */
export async function saveChanges(collection, key, changes) {
  const emptiedMaps = changes.filter((change) => changes.some((other) => other !== change && startsWith(other.path, change.path)));
  const first = changes.filter((change) => !emptiedMaps.includes(change));
  const oldValues = changes.filter(({ replacedType }) => replacedType).map(({ path, replacedType }) => ({ kind: 'remove', path, type: replacedType }));
  const second = [...emptiedMaps, ...oldValues];
  await updateOnce(collection, key, first);
  if (second.length > 0) await update(collection, key, second);
}

/**
 * Keeps one of a field's concurrent values and discards the others. The statement copies the value itself, which keeps it exact, and does
 * nothing if the value has been overwritten meanwhile.
 */
export async function chooseValue(collection, key, { path, values }, chosen) {
  const args = new Arguments();
  const field = qualified(collection, path);
  const each = `\`~each\` IN siblings(${field})`;
  const isChosen = ['author', 'time', 'type'].map((name) => `\`~each\`.${name} = ${args.add(chosen[name])}`).join(' AND ');
  const where = `WHERE ${isDocument(collection, key, args)} AND ANY ${each} SATISFIES ${isChosen} END`;
  const value = `(ARRAY \`~each\`.value FOR ${each} WHEN ${isChosen} END)[0]`;
  const otherTypes = new Set(values.map(({ type }) => type).filter((type) => type !== chosen.type));
  // A counter and its plain number are removed together, so the counter takes the number instead.
  const counter = chosen.type === 'REGISTER' && COUNTERS_FOR[typeNameOf(chosen.value)]?.find((type) => otherTypes.has(type));
  otherTypes.delete(counter);
  const statements = [...otherTypes].map((type) => `${updateOf(collection, [{ path, type }])} UNSET ${field} ${where}`);
  if (counter || values.some((other) => other !== chosen && other.type === chosen.type)) {
    statements.push(`${updateOf(collection, [{ path, type: counter || chosen.type }])} SET ${field} = ${value} ${where}`);
  }
  for (const statement of statements) {
    const { mutatedDocumentIds } = await execute(statement, args.values);
    if (mutatedDocumentIds.length === 0) throw new Error('The value was not kept: the field has changed meanwhile, or this key may not write it.');
  }
}

/** Returns the ids of the new documents. */
export async function insertDocuments(collection, documents) {
  return (await execute(`INSERT INTO ${quote(collection)} DOCUMENTS (:documents)`, { documents })).mutatedDocumentIds;
}

/** Returns how many documents were deleted. */
export async function deleteDocuments(collection, keys) {
  const args = new Arguments();
  const ids = keys.map((key) => args.addKey(key)).join(', ');
  const { mutatedDocumentIds } = await execute(`${UNDECLARED} DELETE FROM ${quote(collection)} USE IDS LIST [${ids}]`, args.values);
  if (mutatedDocumentIds.length === 0) throw new Error(NOT_WRITTEN);
  return mutatedDocumentIds.length;
}

/** Uploads a file, and returns its attachment token. */
export async function uploadAttachment(file) {
  const { id, len } = await request('api/v5/attachments/upload', { body: file, headers: { 'Content-Type': 'application/octet-stream' } });
  return { id, len, metadata: { name: file.name } };
}
