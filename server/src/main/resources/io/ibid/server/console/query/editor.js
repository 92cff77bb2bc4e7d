import { acceptCompletion, autocompletion } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { setDiagnostics } from '@codemirror/lint';
import { Decoration, EditorView, keymap, lineNumbers, placeholder } from '@codemirror/view';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { cspNonce, html } from '../html.js';
import { completeDql } from './completion.js';
import { tokenize } from './tokens.js';

const highlighting = EditorView.decorations.compute(['doc'], (state) =>
  Decoration.set(
    tokenize(state.doc.toString())
      .filter(({ kind }) => ['keyword', 'string', 'number', 'parameter', 'comment'].includes(kind))
      .map(({ kind, from, to }) => Decoration.mark({ class: `query-${kind}` }).range(from, to)),
  ),
);

/** Underlines the token at the offset; at the end of the text, the last one. */
function diagnosticAt(text, { message, offset }) {
  const tokens = tokenize(text);
  const { from, to } = tokens.find((token) => token.to > offset) ?? tokens.at(-1) ?? { from: 0, to: 0 };
  return { from, to, message, severity: 'error' };
}

/**
 * Edits a DQL statement. Tab accepts an open completion, and otherwise leaves the editor. Ctrl+Enter is left to the page.
 *
 * @param {{value: string, onChange: function(string), mistake?: {message: string, offset: number}}} props
 */
export function Editor({ value, onChange, mistake }) {
  const parent = useRef();
  const view = useRef();
  const notify = useRef();
  notify.current = onChange;

  useLayoutEffect(() => {
    const leaveToThePage = () => true;
    view.current = new EditorView({
      doc: value,
      parent: parent.current,
      extensions: [
        EditorView.cspNonce.of(cspNonce),
        EditorView.contentAttributes.of({ 'aria-label': 'Statement', tabindex: '0' }),
        EditorView.lineWrapping,
        EditorView.updateListener.of((update) => update.docChanged && notify.current(update.state.doc.toString())),
        keymap.of([{ key: 'Mod-Enter', run: leaveToThePage }, { key: 'Tab', run: acceptCompletion }, ...defaultKeymap, ...historyKeymap]),
        autocompletion({ override: [completeDql], icons: false, interactionDelay: 0 }),
        placeholder('SELECT * FROM …'),
        lineNumbers(),
        history(),
        highlighting,
      ],
    });
    view.current.focus();
    return () => view.current.destroy();
  }, []);

  useLayoutEffect(() => {
    const { doc } = view.current.state;
    if (value !== doc.toString()) view.current.dispatch({ changes: { from: 0, to: doc.length, insert: value } });
  }, [value]);

  useLayoutEffect(() => {
    const { state } = view.current;
    view.current.dispatch(setDiagnostics(state, mistake ? [diagnosticAt(state.doc.toString(), mistake)] : []));
  }, [mistake]);

  return html`<div class="query-editor" ref=${parent} />`;
}
