// The dialogs that insert and edit documents as JSON.
import { useMemo, useState } from 'preact/hooks';
import { plural } from '../format.js';
import { html } from '../html.js';
import { isEqual, stringify } from '../json.js';
import { href, navigate, setParams } from '../router.js';
import { Badge, confirm, FormDialog, JsonValue, Notice, TextField, toast } from '../ui/index.js';
import { changesOf, parseStorable, typeNameOf } from './changes.js';
import { JsonField } from './json-field.js';
import { useLeaveGuard } from './leave-guard.js';
import { isObject, pathText, valueAt } from './rows.js';
import { insertDocuments, saveChanges } from './writes.js';

const NEW_DOCUMENT = '{\n  \n}';

/** Parses the text and passes it to `read`. Returns `{value}`, or `{problem}` with the message of an error. */
function useParsed(text, read, ...dependencies) {
  return useMemo(() => {
    try {
      return { value: read(parseStorable(text)) };
    } catch (error) {
      return { problem: error.message };
    }
  }, [text, ...dependencies]);
}

/** Like `FormDialog`, but asks for confirmation before it discards typed text. */
function EditorDialog({ isDirty, onSubmit, onClose, ...dialog }) {
  const [outcome] = useState({ isSaved: false });
  useLeaveGuard(isDirty, close);
  async function submit() {
    await onSubmit();
    outcome.isSaved = true;
  }
  async function close() {
    const question = { title: 'Discard your changes?', message: 'They have not been written.', action: 'Discard' };
    if (outcome.isSaved || !isDirty || (await confirm(question))) onClose();
  }
  return html`<${FormDialog} kind="wide" onSubmit=${submit} onClose=${close} ...${dialog} />`;
}

function toDocuments(value) {
  const documents = Array.isArray(value) ? value : [value];
  if (documents.length === 0 || !documents.every(isObject)) throw new Error('Enter a JSON object, or an array of objects.');
  return documents;
}

/** Inserts documents. Without a selection, the dialog asks for a collection, which is created by its first document. */
export function InsertDialog({ selection, onClose }) {
  const [collection, setCollection] = useState(selection?.collection ?? '');
  const [text, setText] = useState(NEW_DOCUMENT);
  const { value: documents, problem } = useParsed(text, toDocuments);
  async function insert() {
    const ids = await insertDocuments(collection, documents);
    toast(`Inserted ${plural(ids.length, 'document')}`);
    const id = ids.length === 1 ? stringify(ids[0]) : null;
    if (selection) setParams({ id });
    else navigate(href(['data', collection], { id }));
  }
  const title = selection ? `Insert into ${collection}` : 'New collection';
  return html`
    <${EditorDialog} title=${title} action="Insert" isDirty=${text !== NEW_DOCUMENT} disabled=${!documents || !collection} onSubmit=${insert} onClose=${onClose}>
      ${!selection && html`<${TextField} label="Collection" mono autofocus hint="A collection begins with its first document." value=${collection} onChange=${setCollection} />`}
      <${JsonField} autofocus=${Boolean(selection)} value=${text} onChange=${setText} error=${problem} hint="One document, or an array of them. A document without _id gets a random one." />
    <//>
  `;
}

/**
 * Shows one change. `isOutdated` means that the field has changed since the editor opened, and `current` is its value
 * now.
 */
function ChangeLine({ change: { kind, path, value }, before, isOutdated, current }) {
  const tone = { set: 'accent', merge: 'accent', increment: 'success', remove: 'danger' }[kind];
  const changesType = kind === 'set' && before !== undefined && typeNameOf(before) !== typeNameOf(value);
  const outdatedNote = { increment: `is now ${stringify(current) ?? 'removed'}`, merge: 'keeps newer edits' }[kind] ?? 'overwrites a newer value';
  return html`
    <li>
      <${Badge} tone=${tone}>${kind}<//><code>${pathText(path)}</code>
      ${kind !== 'remove' && html`<code class="truncate">${kind === 'increment' ? 'by ' : '= '}<${JsonValue} value=${value} limit=${80} /></code>`}
      ${changesType && html`<${Badge} tone="warning">${typeNameOf(before)} becomes ${typeNameOf(value)}<//>`}
      ${isOutdated && html`<${Badge} tone="warning">${outdatedNote}<//>`}
    </li>
  `;
}

/** `opened` is the row as it was when the dialog opened, and `latest` as it is now, if it still exists. */
export function EditDialog({ collection, opened, latest, onClose }) {
  const original = useMemo(() => stringify(opened.document, 2), [opened]);
  const [text, setText] = useState(original);
  const { value: changes, problem } = useParsed(text, (edited) => changesOf(opened, edited, latest ?? opened), latest);
  function changeLine(change) {
    const [before, current] = [opened, latest ?? opened].map((row) => valueAt(row.document, change.path));
    return html`<${ChangeLine} ...${{ change, before, current }} isOutdated=${!isEqual(before, current)} />`;
  }
  async function save() {
    await saveChanges(collection, opened, changes);
    toast(`Saved ${plural(changes.length, 'change')}`);
  }
  return html`
    <${EditorDialog} title="Edit the document" action="Save" isDirty=${text !== original} disabled=${!changes?.length} onSubmit=${save} onClose=${onClose}>
      ${!latest && html`<${Notice} tone="warning">This document has been deleted meanwhile.<//>`}
      <${JsonField} autofocus value=${text} onChange=${setText} error=${problem} hint="Only the fields that you change are written. A counter is incremented by the difference." />
      ${changes?.length > 0 &&
      html`<ul class="data-changes" tabindex="0" aria-label="Changes">${changes.map(changeLine)}</ul>`}
    <//>
  `;
}
