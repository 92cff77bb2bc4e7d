import { acceptCompletion, autocompletion } from '@codemirror/autocomplete';
import { keymap, placeholder } from '@codemirror/view';
import { useMemo } from 'preact/hooks';
import { html } from '../html.js';
import { CodeEditor, highlighting } from '../ui/index.js';
import { completeDql } from './completion.js';
import { tokenize } from './tokens.js';

const COLOURED = ['keyword', 'string', 'number', 'parameter', 'comment'];

const EXTENSIONS = [
  keymap.of([{ key: 'Tab', run: acceptCompletion }]),
  autocompletion({ override: [completeDql], icons: false, interactionDelay: 0 }),
  placeholder('SELECT * FROM …'),
  highlighting((text) => tokenize(text).flatMap(({ kind, from, to }) => (COLOURED.includes(kind) ? [{ from, to, class: `query-${kind}` }] : []))),
];

/** Returns the range of the token at an error's offset, or of the last token if the offset is at the end. */
function locate(text, { message, offset }) {
  const tokens = tokenize(text);
  const { from, to } = tokens.find((token) => token.to > offset) ?? tokens.at(-1) ?? { from: 0, to: 0 };
  return { from, to, message };
}

/**
 * Edits a DQL statement. Tab accepts an open completion.
 *
 * @param {{value: string, onChange: function(string), mistake?: {message: string, offset: number}}} props
 */
export function Editor({ value, onChange, mistake }) {
  const located = useMemo(() => mistake && locate(value, mistake), [mistake]);
  return html`<${CodeEditor} class="query-editor" label="Statement" extensions=${EXTENSIONS} mistake=${located} ...${{ value, onChange }} />`;
}
