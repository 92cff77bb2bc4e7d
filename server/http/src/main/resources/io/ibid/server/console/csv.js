// Writes rows as CSV, in which a text stays a text when a spreadsheet opens the file. `ibid export` guards against formulas in the same way.
import { stringify } from './json.js';

/** A spreadsheet runs such a text as a formula, also in quotes; East Asian ones also with the full-width signs. */
const FORMULA = /^'*(?:[\t\r]|\s*[=+\-@＝＋－＠])/;

/** A reader would split, trim or drop such a text, or take it for a number or a boolean, unless it stands in quotes. */
const NEEDS_QUOTES = /[",;|\t\r\n]|^\s|\s$|^[\d.]|^(?:true|false)?$/i;

const quoted = (text) => `"${text.replaceAll('"', '""')}"`;

function cell(value) {
  if (value === undefined || value === null) return '';
  const text = typeof value !== 'string' ? stringify(value) : FORMULA.test(value) ? `'${value}` : value;
  return (typeof value === 'string' ? NEEDS_QUOTES.test(text) : /[",]/.test(text)) ? quoted(text) : text;
}

/** @param {Array<Array<*>>} lines the header, and then the rows */
export const toCsv = (lines) => lines.map((values) => `${values.map(cell).join(',') || '""'}\r\n`).join('');
