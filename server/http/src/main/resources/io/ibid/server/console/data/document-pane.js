// The open document, beside the rows: its conflicts, its fields and its attachments, live.
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { useLiveQuery } from '../hooks.js';
import { html } from '../html.js';
import { stringify } from '../json.js';
import { setParams } from '../router.js';
import { can } from '../session.js';
import { Button, CopyButton, Empty, Loaded } from '../ui/index.js';
import { AttachDialog, Attachment } from './attachments.js';
import { Conflicts } from './conflicts.js';
import { confirmDeletion } from './documents.js';
import { EditDialog } from './editor.js';
import { DocumentTree } from './fields.js';
import { decodeKey, idText, pathText, toRow, valueAt } from './rows.js';
import { selectDocument } from './statements.js';

const close = () => setParams({ id: null }, { replace: false });

/** Takes the focus when the pane opens, and returns it to the document's row when the pane closes. */
function usePaneFocus() {
  const pane = useRef();
  useLayoutEffect(() => {
    const [opener, element] = [document.activeElement, pane.current];
    element.focus({ preventScroll: true });
    return () => element.contains(document.activeElement) && opener.focus({ preventScroll: true });
  }, []);
  return pane;
}

function Contents({ collection, row }) {
  const attachments = row.types.filter(({ type }) => type === 'ATTACHMENT').map(({ path }) => ({ path, token: valueAt(row.document, path) }));
  return html`
    <div class="scroll stack" tabindex="0" role="group" aria-label="Contents of the document">
      ${row.conflicts.length > 0 && html`<${Conflicts} ...${{ collection, row }} />`}
      <${DocumentTree} row=${row} openDepth=${3} />
      ${attachments.map(({ path, token }) => html`<${Attachment} key=${stringify([path, token.id])} field=${pathText(path)} token=${token} />`)}
    </div>
  `;
}

export function DocumentPane({ collection, outline, documentKey }) {
  const found = useLiveQuery(...selectDocument(collection, documentKey));
  const row = found.data?.map((item) => toRow(item, outline))[0];
  const [dialog, setDialog] = useState(null);
  const pane = usePaneFocus();
  const open = (Component) => setDialog({ Component, opened: row });
  const show = () =>
    row ? html`<${Contents} ...${{ collection, row }} />` : html`<${Empty} icon="file" title="There is no such document">It has been deleted, or this key may not read it.<//>`;
  return html`
    <aside class="data-pane" aria-label="Document" tabindex="-1" ref=${pane} onKeyDown=${(event) => event.key === 'Escape' && close()}>
      <header>
        <h2 class="mono truncate grow">${idText(decodeKey(documentKey).value)}</h2>
        ${row && html`<${CopyButton} label="Copy as JSON" text=${stringify(row.document, 2)} />`}
        <${Button} kind="ghost" small icon="close" label="Close the document" onClick=${close} />
      </header>
      <${Loaded} resource=${found}>${show}<//>
      ${row &&
      can('write') &&
      html`
        <footer>
          <${Button} small icon="edit" onClick=${() => open(EditDialog)}>Edit<//>
          <${Button} small icon="paperclip" onClick=${() => open(AttachDialog)}>Attach a file<//>
          <span class="grow" />
          <${Button} small icon="trash" onClick=${async () => (await confirmDeletion({ collection }, [row.key])) && close()}>Delete<//>
        </footer>
      `}
    </aside>
    ${dialog && html`<${dialog.Component} collection=${collection} opened=${dialog.opened} latest=${row} onClose=${() => setDialog(null)} />`}
  `;
}
