// Splits DQL into tokens, for highlighting and completion. It accepts any text: only the server decides what is valid.
import { quote } from '../dql.js';
import { RESERVED, UNRESERVED } from './words.js';

/** @typedef {{kind: string, text: string, from: number, to: number}} Token */

const PATTERNS = {
  comment: /--.*|\/\*[^]*?(?:\*\/|$)/,
  string: /'(?:\\[^]|[^'\\])*'?|"(?:\\[^]|[^"\\])*"?/,
  quoted: /`(?:``|[^`])*`?/,
  number: /0[xX][\da-fA-F]+|\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/,
  parameter: /(?<![\w`'"]):[A-Za-z_]\w*/,
  name: /[A-Za-z_]\w*/,
  symbol: /\S/,
};
const KINDS = Object.keys(PATTERNS);
const TOKEN = new RegExp(KINDS.map((kind) => `(${PATTERNS[kind].source})`).join('|'), 'g');

const isReserved = (name) => RESERVED.includes(name.toUpperCase());

/** An unreserved keyword counts as one only in capitals, since `id` and `count` are common names of fields. */
function isKeyword(name, previous) {
  return previous?.text !== '.' && (isReserved(name) || UNRESERVED.includes(name));
}

/** @returns {Token[]} with the kinds of PATTERNS, and `keyword` */
export function tokenize(text) {
  const tokens = [];
  for (const match of text.matchAll(TOKEN)) {
    const matched = KINDS.find((_, index) => match[index + 1] !== undefined);
    const kind = matched === 'name' && isKeyword(match[0], tokens.at(-1)) ? 'keyword' : matched;
    tokens.push({ kind, text: match[0], from: match.index, to: match.index + match[0].length });
  }
  return tokens;
}

/** Returns the token in capitals if it is a bare word, and otherwise undefined. */
export const wordOf = (token) => (['keyword', 'name'].includes(token?.kind) ? token.text.toUpperCase() : undefined);

/** Returns the name that a token stands for, without its backticks, or undefined if the token cannot be a name. */
export function nameOf(token) {
  if (token?.kind === 'quoted') return token.text.replace(/^`|`$/g, '').replaceAll('``', '`');
  return wordOf(token) && !isReserved(token.text) ? token.text : undefined;
}

/** Formats a name for a statement, in backticks only if it needs them. */
export const spell = (name) => (/^[A-Za-z_]\w*$/.test(name) && !isReserved(name) ? name : quote(name));
