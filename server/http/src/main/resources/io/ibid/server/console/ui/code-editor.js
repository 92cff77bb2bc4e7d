import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { bracketMatching } from '@codemirror/language';
import { setDiagnostics } from '@codemirror/lint';
import { Decoration, EditorView, keymap, lineNumbers } from '@codemirror/view';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { classes, cspNonce, html } from '../html.js';

/** The extension that colours the text. `mark(text)` returns `{from, to, class}` for each part, in order. */
export function highlighting(mark) {
  const decorate = (state) => mark(state.doc.toString()).map((part) => Decoration.mark({ class: part.class }).range(part.from, part.to));
  return EditorView.decorations.compute(['doc'], (state) => Decoration.set(decorate(state)));
}

/**
 * Replaces a selection with typed text. Chromium itself would give the new text the old one's colour by a `style`
 * attribute, which the Content-Security-Policy forbids.
 */
const typingOverSelection = EditorView.domEventHandlers({
  beforeinput({ inputType, data }, view) {
    if (inputType !== 'insertText' || data === null || view.state.selection.main.empty) return false;
    view.dispatch(view.state.replaceSelection(data), { userEvent: 'input.type', scrollIntoView: true });
    return true;
  },
});

/**
 * Edits code, and takes the focus unless `autofocus` is false. Tab leaves the editor, and Ctrl+Enter is left to the page.
 *
 * @param {object} props
 * @param {Array} props.extensions of CodeMirror; only those of the first render count
 * @param {number} [props.caret] the offset at which the caret begins
 * @param {{from: number, to: number, message: string}} [props.mistake] is underlined
 */
export function CodeEditor({ label, value, onChange, extensions, caret = 0, mistake, autofocus = true, class: extra }) {
  const parent = useRef();
  const view = useRef();
  const notify = useRef();
  notify.current = onChange;

  useLayoutEffect(() => {
    const leaveToThePage = () => true;
    view.current = new EditorView({
      doc: value,
      selection: { anchor: caret },
      parent: parent.current,
      extensions: [
        extensions,
        EditorView.cspNonce.of(cspNonce),
        EditorView.contentAttributes.of({ 'aria-label': label, tabindex: '0' }),
        EditorView.lineWrapping,
        EditorView.updateListener.of((update) => update.docChanged && notify.current(update.state.doc.toString())),
        keymap.of([{ key: 'Mod-Enter', run: leaveToThePage }, ...defaultKeymap, ...historyKeymap]),
        typingOverSelection,
        bracketMatching(),
        lineNumbers(),
        history(),
      ],
    });
    if (autofocus) queueMicrotask(() => view.current.focus()); // after a dialog around it has opened
    return () => view.current.destroy();
  }, []);

  useLayoutEffect(() => {
    const { doc } = view.current.state;
    if (value !== doc.toString()) view.current.dispatch({ changes: { from: 0, to: doc.length, insert: value } });
  }, [value]);

  useLayoutEffect(() => {
    view.current.dispatch(setDiagnostics(view.current.state, mistake ? [{ ...mistake, severity: 'error' }] : []));
  }, [mistake]);

  return html`<div class=${classes('code-editor', extra)} ref=${parent} />`;
}
