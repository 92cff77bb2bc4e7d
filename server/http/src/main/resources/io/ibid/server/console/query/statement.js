// Analyses a statement for the editor, before the server has seen it.
import { nameOf, tokenize, wordOf } from './tokens.js';

const PLAN_PREFIXES = ['EXPLAIN', 'PROFILE', 'ADVISE'];
const REMOVALS = { DELETE: 'deletes documents on every device', EVICT: 'removes documents from this database', TOMBSTONE: 'deletes documents on every device', DROP: 'drops an index' };
const PROJECTION_ENDS = ['FROM', 'WHERE', 'ORDER', 'LIMIT'];
const NESTING = new Map(Object.entries({ '(': 1, '[': 1, '{': 1, ')': -1, ']': -1, '}': -1 }));

/** Whether the name of a collection follows the token at `index`. */
export function introducesCollection(tokens, index) {
  const word = wordOf(tokens[index]);
  if (word === 'ON') return tokens.some((token) => wordOf(token) === 'INDEX') && !tokens.some((token) => wordOf(token) === 'JOIN');
  return ['FROM', 'JOIN', 'INTO', 'UPDATE', 'COLLECTION'].includes(word);
}

export class Statement {
  constructor(text) {
    this.text = text;
    this.tokens = tokenize(text).filter(({ kind, text: spelled }) => kind !== 'comment' && spelled !== ';');
    const first = wordOf(this.tokens[0]);
    /** EXPLAIN, PROFILE, ADVISE or undefined. */
    this.prefix = PLAN_PREFIXES.find((each) => each === first);
    const isProvision = first === 'ADVISE' && wordOf(this.tokens[1]) === 'AND';
    this.verbToken = this.tokens[isProvision ? 3 : Number(this.prefix !== undefined)];
    this.verb = wordOf(this.verbToken);
  }

  get isEmpty() {
    return this.tokens.length === 0;
  }

  /** Whether the result is the rows of a SELECT, so that it can be kept live. */
  get isPlainSelect() {
    return this.verb === 'SELECT' && !this.prefix;
  }

  /** The text without EXPLAIN, PROFILE or ADVISE. */
  get innerText() {
    return this.prefix && this.verbToken ? this.text.slice(this.verbToken.from) : this.text;
  }

  /** Whether running the statement a second time does no harm. */
  get isRepeatable() {
    return this.verb === 'SELECT' || ['EXPLAIN', 'ADVISE'].includes(this.prefix);
  }

  /** The damage that the statement would do, as a verb phrase; undefined if it does none. */
  get harm() {
    if (this.isRepeatable) return undefined;
    if (this.verb === 'UPDATE' && !this.hasKeyword('WHERE') && !this.hasKeyword('IDS')) return 'changes every document of the collection';
    return REMOVALS[this.verb];
  }

  get parameters() {
    return [...new Set(this.tokens.filter(({ kind }) => kind === 'parameter').map(({ text }) => text.slice(1)))];
  }

  /** @returns {Array<{name: string, isSystem: boolean, alias: string}>} the collections that the statement names */
  get collections() {
    const { tokens } = this;
    return tokens.flatMap((_, index) => {
      if (!introducesCollection(tokens, index)) return [];
      const hasSource = tokens[index + 2]?.text === ':';
      const at = index + (hasSource ? 3 : 1);
      const name = nameOf(tokens[at]);
      const alias = nameOf(tokens[wordOf(tokens[at + 1]) === 'AS' ? at + 2 : at + 1]) ?? name;
      return name === undefined ? [] : [{ name, isSystem: hasSource && wordOf(tokens[index + 1]) === 'SYSTEM', alias }];
    });
  }

  /** For each column that the SELECT or RETURNING lists, the names that its field may have: that of its position, or else its last word. */
  get projection() {
    const isKeyword = (index, word) => wordOf(this.tokens[index]) === word && this.tokens[index - 1]?.text !== '.';
    const start = this.tokens.findIndex((_, index) => isKeyword(index, this.verb === 'SELECT' ? 'SELECT' : 'RETURNING'));
    if (start < 0) return [];
    const lastTokens = [undefined];
    let depth = 0;
    for (let index = start + 1; index < this.tokens.length; index++) {
      const token = this.tokens[index];
      if (depth === 0 && PROJECTION_ENDS.some((word) => isKeyword(index, word))) break;
      depth += NESTING.get(token.text) ?? 0;
      if (depth === 0 && token.text === ',') lastTokens.push(undefined);
      else lastTokens[lastTokens.length - 1] = token;
    }
    return lastTokens.map((token, index) => [`($${index + 1})`, nameOf(token) ?? token?.text]);
  }

  hasKeyword(word) {
    return this.tokens.some((token, index) => wordOf(token) === word && this.tokens[index - 1]?.text !== '.');
  }

  /** The text with a LIMIT, if it is a SELECT that has neither LIMIT nor OFFSET. */
  limitedTo(rows) {
    if (rows === null || this.verb !== 'SELECT' || this.hasKeyword('LIMIT') || this.hasKeyword('OFFSET')) return this.text;
    const end = this.tokens.at(-1).to;
    return `${this.text.slice(0, end)} LIMIT ${rows}${this.text.slice(end)}`;
  }
}

/**
 * Splits the server's description of an error in `text` into the message and the place.
 *
 * @returns {{message: string, offset?: number}}
 */
export function locateError(description, text) {
  const [, message, line, column] = /^(.*) \(line (\d+), column (\d+)\)(?:\n|$)/.exec(description) ?? [];
  const lines = text.split('\n');
  if (message === undefined || line > lines.length) return { message: description };
  const before = [...lines.slice(0, line - 1), [...lines[line - 1]].slice(0, column - 1).join('')]; // columns count code points
  return { message, offset: before.join('\n').length };
}
