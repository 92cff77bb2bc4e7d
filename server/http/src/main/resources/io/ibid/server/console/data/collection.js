// One collection: its toolbar, search and filter, its documents, and the open document. All of this state is in the address.
import { useEffect, useState } from 'preact/hooks';
import { html } from '../html.js';
import { stringify } from '../json.js';
import { setParams } from '../router.js';
import { can, identity } from '../session.js';
import { Button, Empty, Loaded, SearchField, Segmented, Switch, TextField, Workspace } from '../ui/index.js';
import { DocumentPane } from './document-pane.js';
import { Documents } from './documents.js';
import { InsertDialog } from './editor.js';
import { ExportDialog } from './export.js';
import { ImportDialog } from './import.js';
import { listNames, useOutline } from './schema.js';

const FORMS = [
  { id: 'table', label: 'Table', icon: 'table' },
  { id: 'tree', label: 'Tree', icon: 'braces' },
];

/** @returns {import('./statements.js').Selection} which never sorts by a list, because its stored form has no meaningful order */
function selectionOf(collection, outline, { filter = '', conflicts, sort = '_id', order }) {
  const lists = listNames(outline);
  return { collection, filter: filter.trim(), onlyConflicts: conflicts === 'only', sort: lists.includes(sort) ? '_id' : sort, isDescending: order === 'desc', lists };
}

const select = (changes, { replace = false } = {}) => setParams({ ...changes, at: null, atValue: null }, { replace });

function Filter({ selection, typed }) {
  const [text, setText] = useState(selection.filter);
  useEffect(() => setText(selection.filter), [selection.filter]);
  function apply(event) {
    event.preventDefault();
    select({ filter: text.trim() });
  }
  return html`
    <form class="toolbar data-filter" role="search" onSubmit=${apply}>
      <${SearchField} class="data-search" label="Search documents" value=${typed} onChange=${(search) => select({ search }, { replace: typed !== '' })} />
      <${TextField} class="grow" label="Filter" hideLabel mono icon="filter" placeholder="Filter, such as color = 'blue' AND year > 2015" value=${text} onChange=${setText} />
      ${text.trim() !== selection.filter && html`<${Button} type="submit">Apply<//>`}
      <${Switch} label="Conflicts" value=${selection.onlyConflicts} onChange=${(isOn) => select({ conflicts: isOn ? 'only' : null })} />
    </form>
  `;
}

/** The placeholder for a collection or a database without documents. `onOpen` receives the component of a dialog. */
export function NoDocuments({ title, onOpen }) {
  const action = html`
    <div class="row">
      <${Button} kind="primary" icon="plus" onClick=${() => onOpen(InsertDialog)}>Insert a document<//>
      <${Button} icon="upload" onClick=${() => onOpen(ImportDialog)}>Import a file<//>
    </div>
  `;
  const explanation = identity().isRestricted ? 'Only the documents that this key may read are shown.' : 'Documents appear here as soon as an app writes them.';
  return html`<${Empty} icon="table" title=${title} action=${can('write') && action}>${explanation}<//>`;
}

export function Collection({ collection, params, onOpen }) {
  const declared = useOutline(collection);
  const selection = selectionOf(collection, declared.data, params);
  const typed = params.search ?? '';
  const open = (dialog) => onOpen(dialog, { ...selection, search: typed.trim() ? { text: typed } : null });
  const toolbar = html`
    <${Segmented} label="Form" items=${FORMS} value=${params.as === 'tree' ? 'tree' : 'table'} onChange=${(as) => setParams({ as: as === 'tree' ? as : null })} />
    <div class="data-toolbar-actions row">
      <${Button} icon="download" onClick=${() => open(ExportDialog)}>Export<//>
      ${can('write') &&
      html`
        <${Button} icon="upload" onClick=${() => open(ImportDialog)}>Import<//>
        <${Button} kind="primary" icon="plus" onClick=${() => open(InsertDialog)}>Insert<//>
      `}
    </div>
  `;
  const empty = html`<${NoDocuments} title="This collection has no documents" onOpen=${open} />`;
  const show = (outline) => html`
    <div class="data-collection">
      <${Documents} key=${stringify([selection, params.as ?? ''])} ...${{ selection, outline, typed, params, empty }} />
      ${params.id && html`<${DocumentPane} key=${params.id} ...${{ collection, outline }} documentKey=${params.id} />`}
    </div>
  `;
  return html`
    <${Workspace} title=${collection} toolbar=${toolbar}>
      <${Filter} ...${{ selection, typed }} />
      <${Loaded} resource=${declared}>${show}<//>
    <//>
  `;
}
