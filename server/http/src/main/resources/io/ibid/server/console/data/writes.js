// The statements with which the Data view writes. The server checks each new value against its schema.
import { execute, request } from '../api.js';
import { quote, UNDECLARED } from '../dql.js';
import { plural } from '../format.js';
import { toastError } from '../ui/index.js';
import { typeNameOf } from './changes.js';
import { pathText, startsWith } from './rows.js';
import { declaredType, isGoverned, isShown } from './schema.js';
import { Arguments, conditionsOf, isDocument, problemOf, qualified } from './statements.js';

const NOT_WRITTEN = 'Nothing was written: the document has been deleted, or this key may not write it.';

const NO_LONGER_MATCHING = 'Nothing was deleted: the documents no longer match, or this key may not write them.';

const MAY_BE_COUNTED = 'Nothing was written: a counter has changed, perhaps by your last save. Check its value before you save again.';

const COUNTERS_FOR = { integer: ['COUNTER', 'PN_COUNTER'], float: ['PN_COUNTER'] };

/** The documents whose last save got no response. The next one may repeat its increments. */
const unconfirmed = new Set();

/** Throws the error again without its place in the statement, which the user has never seen. */
function withoutStatement(error) {
  throw Object.assign(error, { message: problemOf(error) });
}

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
  return `UPDATE ${typed.length > 0 ? `COLLECTION ${quote(collection)} ${declarations(typed)}` : quote(collection)}`;
}

/**
 * Returns the change with the type that its statement declares. Such a declaration overrides the schema, so a field that the schema governs gets
 * one only in order to remove a value that the schema hides.
 */
function underSchema(outline, change) {
  const { path, removedType } = change;
  if (!isGoverned(outline, path)) return change;
  return { ...change, type: !removedType || isShown(outline, path, removedType) ? undefined : removedType };
}

/** Returns the expression for an object that has only these fields, given as `{path, expression}`. */
function objectOf(fields, args) {
  const entries = [...Map.groupBy(fields, ({ path }) => path[0])].map(([name, named]) => {
    const inner = named.map(({ path, expression }) => ({ path: path.slice(1), expression }));
    return `${args.add(name)}: ${inner[0].path.length === 0 ? inner[0].expression : objectOf(inner, args)}`;
  });
  return `{${entries.join(', ')}}`;
}

/** Returns the clauses APPLY, SET and UNSET for the changes. */
function clausesOf(collection, changes, args) {
  const ofKind = (wanted) => changes.filter(({ kind }) => kind === wanted);
  const items = (kind, operation) => ofKind(kind).map((change) => qualified(collection, change.path) + operation(change));
  const lists = (expressionOf) => objectOf(ofKind('merge').map((change) => ({ path: change.path, expression: expressionOf(change) })), args);
  const merges = () => `CHANGES FROM ${lists(({ from, fromBinary }) => args.add(from, fromBinary))} TO ${lists(({ value, binary }) => args.add(value, binary))}`;
  const increments = items('increment', ({ type, value }) => ` ${type === 'COUNTER' ? 'INCREMENT' : 'PN_INCREMENT'} BY ${args.add(value)}`);
  const clauses = {
    APPLY: ofKind('merge').length > 0 ? [merges(), ...increments] : increments,
    SET: items('set', ({ value, binary }) => ` = ${args.add(value, binary)}`),
    UNSET: items('remove', () => ''),
  };
  return Object.entries(clauses).filter(([, parts]) => parts.length > 0).map(([keyword, parts]) => `${keyword} ${parts.join(', ')}`).join(' ');
}

/**
 * Writes changes in one transaction, and returns whether the document was written.
 *
 * @param {import('./changes.js').Change[]} guarded increments that require their counter to be as the user has seen it
 */
async function update(collection, { key, outline }, changes, guarded) {
  const args = new Arguments();
  const hasMerge = changes.some(({ kind }) => kind === 'merge');
  const statement =
    `${updateOf(collection, changes.map((change) => underSchema(outline, change)))} ${clausesOf(collection, changes, args)}` +
    ` WHERE ${isDocument(collection, key, args)}` +
    guarded.map(({ path, from }) => ` AND coalesce(${qualified(collection, path)}, 0) = ${args.add(from)}`).join('') +
    (hasMerge ? ' RETURNING unsaved() AS unsaved' : '');
  const { items, mutatedDocumentIds } = await execute(statement, args.values).catch(withoutStatement);
  const unsaved = items[0]?.unsaved ?? [];
  if (unsaved.length > 0) toastError(new Error(`${plural(unsaved.length, 'edit')} could not be saved, because of a newer change: ${unsaved.map(({ path }) => pathText(path)).join(', ')}.`));
  return hasMerge || mutatedDocumentIds.length > 0; // a merge fails if it finds no document
}

/** As `update`, but throws if nothing is written, and repeats no increment of a save whose response was lost. */
async function updateOnce(collection, row, changes) {
  const document = `${quote(collection)} ${row.key}`;
  const guarded = unconfirmed.has(document) ? changes.filter(({ kind }) => kind === 'increment') : [];
  try {
    if (!(await update(collection, row, changes, guarded))) throw new Error(guarded.length > 0 ? MAY_BE_COUNTED : NOT_WRITTEN);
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
export async function saveChanges(collection, row, changes) {
  const emptiedMaps = changes.filter((change) => changes.some((other) => other !== change && startsWith(other.path, change.path)));
  const first = changes.filter((change) => !emptiedMaps.includes(change));
  const oldValues = changes.filter(({ replacedType }) => replacedType).map(({ path, replacedType }) => ({ kind: 'remove', path, type: replacedType }));
  const second = [...emptiedMaps, ...oldValues];
  await updateOnce(collection, row, first);
  if (second.length === 0) return;
  const args = new Arguments();
  await execute(`${UNDECLARED} ${updateOf(collection, second)} ${clausesOf(collection, second, args)} WHERE ${isDocument(collection, row.key, args)}`, args.values);
}

/**
 * Keeps one of a field's concurrent values and discards the others. The statement copies the value itself, which keeps it exact, and does
 * nothing if the value has been overwritten meanwhile.
 */
export async function chooseValue(collection, { key, outline }, { storedPath: path, values }, chosen) {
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
  const statements = [...otherTypes].map((type) => `${UNDECLARED} ${updateOf(collection, [{ path, type }])} UNSET ${field} ${where}`);
  const declared = declaredType(outline, path);
  if (declared && !isShown(outline, path, chosen.type)) throw new Error(`The schema would hide this value of ${pathText(path)}, because it declares another type.`);
  if (counter || values.some((other) => other !== chosen && other.type === chosen.type)) {
    // Only an undeclared number replaces a PN counter.
    const types = counter === 'PN_COUNTER' ? [] : [{ path, type: counter || chosen.type }];
    const target = declared && types.length > 0 ? updateOf(collection, []) : `${UNDECLARED} ${updateOf(collection, types)}`;
    statements.push(`${target} SET ${field} = ${value} ${where}`);
  }
  for (const statement of statements) {
    const { mutatedDocumentIds } = await execute(statement, args.values).catch(withoutStatement);
    if (mutatedDocumentIds.length === 0) throw new Error('The value was not kept: the field has changed meanwhile, or this key may not write it.');
  }
}

/** Returns the ids of the new documents. */
export async function insertDocuments(collection, documents) {
  return (await execute(`INSERT INTO ${quote(collection)} DOCUMENTS (:documents)`, { documents }).catch(withoutStatement)).mutatedDocumentIds;
}

/** Deletes those of the documents that are still in the selection, and returns their number. */
export async function deleteDocuments(selection, keys) {
  const args = new Arguments();
  const ids = keys.map((key) => args.addKey(key)).join(', ');
  const conditions = conditionsOf(selection, args);
  const where = conditions.length > 0 ? ` WHERE ${conditions.join(' AND ')}` : '';
  const statement = `${UNDECLARED} DELETE FROM ${quote(selection.collection)} USE IDS LIST [${ids}]${where}`;
  const { mutatedDocumentIds } = await execute(statement, args.values).catch(withoutStatement);
  if (mutatedDocumentIds.length === 0) throw new Error(where ? NO_LONGER_MATCHING : NOT_WRITTEN);
  return mutatedDocumentIds.length;
}

/** Uploads a file, and returns its attachment token. */
export async function uploadAttachment(file) {
  const { id, len } = await request('api/v5/attachments/upload', { body: file, headers: { 'Content-Type': 'application/octet-stream' } });
  return { id, len, metadata: { name: file.name } };
}
