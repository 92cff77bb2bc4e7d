// Writes a string as a literal of each language. A proxy's prefix may bring `$`, `'` and more into the URL.

const hex = (code) => code.toString(16).padStart(4, '0');
const fixedEscape = (code) => `\\u${hex(code)}`;
const bracedEscape = (code) => `\\u{${hex(code)}}`;
const octalEscape = (code) => `\\${code.toString(8).padStart(3, '0')}`;

/** Java's compiler would take a Unicode escape of a line break for the end of the line. */
const LINE_BREAKS = { '\n': '\\n', '\r': '\\r' };

/** Returns a function that quotes a string. `special` has the further characters that need a backslash. */
function literal(quote, escapeControl, special = '') {
  function escape(character) {
    if (`\\${quote}${special}`.includes(character)) return `\\${character}`;
    return character < ' ' ? (LINE_BREAKS[character] ?? escapeControl(character.charCodeAt(0))) : character;
  }
  return (text) => quote + [...text].map(escape).join('') + quote;
}

/** Also for C#, Go and Python. */
export const javaString = literal('"', fixedEscape);
export const javaScriptString = literal("'", fixedEscape);
export const kotlinString = literal('"', fixedEscape, '$');
export const dartString = literal("'", fixedEscape, '$');
/** Also for Swift. */
export const rustString = literal('"', bracedEscape);
/** Also for C. There, and before C++17, two question marks begin a trigraph. */
export const cppString = literal('"', octalEscape, '?');
export const shellWord = (text) => (/^[\w:/.-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);
