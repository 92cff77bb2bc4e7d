// Completes collections, fields, functions and keywords, by the tokens before the cursor.
import { collections, fields } from './schema.js';
import { introducesCollection, Statement } from './statement.js';
import { nameOf, spell, tokenize } from './tokens.js';
import { FUNCTIONS, RESERVED, UNRESERVED } from './words.js';

const WORDS = [
  ...RESERVED.map((label) => ({ label, boost: -10 })),
  ...FUNCTIONS.map((label) => ({ label, apply: `${label}(`, detail: 'function', boost: -20 })),
  ...UNRESERVED.map((label) => ({ label, boost: -30 })),
];

async function collectionOptions(isAfterSystem) {
  return (await collections())
    .filter(({ isSystem }) => isSystem || !isAfterSystem)
    .map(({ name, isSystem }) => {
      const source = isSystem && !isAfterSystem ? 'system:' : '';
      return { label: source + name, apply: source + spell(name), detail: 'collection', boost: isSystem ? -10 : 0 };
    });
}

/** Returns the names before the cursor in `a.b.`, outermost first. */
function pathBefore(tokens) {
  const path = [];
  for (let at = tokens.length - 1; at > 0 && tokens[at].text === '.'; at -= 2) {
    path.unshift(nameOf(tokens[at - 1]) ?? tokens[at - 1].text);
  }
  return path;
}

async function fieldOptions(statement, path) {
  const aliased = statement.collections.find(({ alias }) => alias === path[0]);
  const samples = aliased ? [fields(aliased, path.slice(1))] : statement.collections.map((collection) => fields(collection, path));
  const merged = new Map((await Promise.all(samples)).flatMap((sample) => [...sample]));
  return [...merged].map(([label, detail]) => ({ label, apply: spell(label), detail }));
}

async function optionsAfter(before, statement) {
  const last = before.length - 1;
  if (introducesCollection(before, last)) return collectionOptions(false);
  if (before[last]?.text === ':' && introducesCollection(before, last - 2)) return collectionOptions(true);
  const path = pathBefore(before);
  return [...(await fieldOptions(statement, path)), ...(path.length > 0 ? [] : WORDS)];
}

/** A completion source of CodeMirror. */
export async function completeDql({ state, pos, explicit }) {
  const tokens = tokenize(state.sliceDoc(0, pos));
  const touched = tokens.at(-1)?.to === pos ? tokens.at(-1) : undefined;
  const isInWord = ['name', 'keyword'].includes(touched?.kind);
  if (touched && !isInWord && touched.kind !== 'symbol') return null;
  if (!isInWord && !explicit && touched?.text !== '.') return null;
  const before = (isInWord ? tokens.slice(0, -1) : tokens).filter(({ kind }) => kind !== 'comment');
  const options = await optionsAfter(before, new Statement(state.doc.toString()));
  return { from: isInWord ? touched.from : pos, options, validFor: /^\w*$/ };
}
