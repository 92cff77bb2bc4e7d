import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { html } from '../html.js';
import { fieldOf, isEqual } from '../json.js';
import { Button, JsonValue, toastError } from '../ui/index.js';
import { cellTypeOf } from './cell-types.js';
import { changesOf } from './changes.js';
import { useLeaveGuard } from './leave-guard.js';
import { saveChanges } from './writes.js';

/**
 * Edits one field over its cell. Enter, Tab and a click elsewhere save, Shift+Enter begins a line, and Escape discards.
 *
 * @param {object} props
 * @param {import('./rows.js').Row} props.row as it is now; the edit is compared with the row of the first render
 * @param {function(number)} props.onClose gets by how many columns the focus should move
 */
export function CellEditor({ collection, row, rows, name, onClose }) {
  const [opened] = useState(row);
  const [type] = useState(() => cellTypeOf(row, name, rows));
  const [problem, setProblem] = useState(null);
  const [isSaving, setSaving] = useState(false);
  const [isDirty, setDirty] = useState(false);
  const [box, input] = [useRef(), useRef()];
  /** Whether the text is being saved, or was saved or discarded. */
  const isSettled = useRef(false);
  const latest = useRef();
  latest.current = row;
  const noteId = useId();
  useLeaveGuard(isDirty, () => setProblem('Save or discard this change first.'));

  function finish(step = 0) {
    isSettled.current = true;
    onClose(step);
  }

  function fail(error, step) {
    if (error.isOutcomeUnknown) {
      // The editor closes, so that the cell shows whether it has.
      toastError(new Error(`${error.message} The change of ${name} may or may not have taken effect.`));
      finish(step);
    } else if (box.current) {
      isSettled.current = false;
      setSaving(false);
      setProblem(error.message);
    } else {
      toastError(error);
    }
  }

  async function save(step = 0) {
    if (isSettled.current) return;
    isSettled.current = true;
    try {
      const text = input.current.value;
      const changes = text === type.text ? [] : changesOf(type.row, { ...type.row.document, [name]: type.read(text) }, latest.current);
      setSaving(true);
      if (changes.length > 0) await saveChanges(collection, opened, changes);
      finish(step);
    } catch (error) {
      fail(error, step);
    }
  }

  // A blur does not save: it also happens when another window opens, or when a change from elsewhere moves the row.
  useLayoutEffect(() => {
    const field = input.current;
    field.value = type.text;
    field.focus({ preventScroll: true });
    if (!type.text.includes('\n')) field.select();
    box.current.scrollIntoView({ block: 'nearest', inline: 'nearest' });
    const saveIfOutside = (event) => box.current.contains(event.target) || save();
    addEventListener('pointerdown', saveIfOutside);
    return () => {
      removeEventListener('pointerdown', saveIfOutside);
      if (!isSettled.current && field.value !== type.text) toastError(new Error(`The change of ${name} was not saved.`));
    };
  }, []);

  function onInput() {
    setProblem(null);
    setDirty(input.current.value !== type.text);
  }

  function onKeyDown(event) {
    event.stopPropagation();
    const act = { Escape: finish, Enter: !event.shiftKey && save, Tab: () => save(event.shiftKey ? -1 : 1) }[event.key];
    if (!act || event.isComposing) return;
    event.preventDefault();
    act();
  }

  const current = fieldOf(row.document, name);
  const isOutdated = !isSaving && !isEqual(current, fieldOf(opened.document, name));
  return html`
    <div class="data-cell-editor" ref=${box} onKeyDown=${onKeyDown}>
      <textarea
        ref=${input}
        aria-label="Value of ${name}"
        aria-describedby=${noteId}
        aria-invalid=${problem ? 'true' : undefined}
        autocapitalize="off"
        spellcheck=${false}
        readonly=${isSaving}
        onInput=${onInput}
      />
      <div class="data-cell-note">
        <p id=${noteId} class=${problem ? 'field-error' : 'field-hint'} role="status">
          ${problem ?? (isOutdated ? html`Meanwhile it is ${current === undefined ? 'removed' : html`<${JsonValue} value=${current} limit=${40} />`}` : type.hint)}
        </p>
        <${Button} kind="ghost" small icon="close" label="Discard (Escape)" tabindex="-1" onClick=${() => finish()} />
        <${Button} kind="primary" small icon="check" label="Save (Enter)" tabindex="-1" busy=${isSaving} onClick=${() => save()} />
      </div>
    </div>
  `;
}
