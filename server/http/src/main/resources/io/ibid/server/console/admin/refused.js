import { request } from '../api.js';
import { plural } from '../format.js';
import { useLoad } from '../hooks.js';
import { html } from '../html.js';
import { fieldOf, isEqual } from '../json.js';
import { Button, confirm, Empty, JsonValue, Page, toast } from '../ui/index.js';
import { Age, RemoveButton, ResourceTable } from './parts.js';

const PATH = 'api/v5/refused';
const POLL_MS = 5000;

/** Shows the fields in which a document differs from its other version. A list keeps its stored form, because an array could hide a part of the change. */
function Version({ value, other, absent }) {
  if (value === null) return html`<span class="muted nowrap">${absent}</span>`;
  const differing = Object.entries(value).filter(([name, field]) => name !== '_id' && !isEqual(field, fieldOf(other ?? {}, name)));
  return html`<${JsonValue} value=${Object.fromEntries(differing)} limit=${Infinity} />`;
}

function Actions({ row, onDecided }) {
  async function accept() {
    await request(`${PATH}/${row._id}/accept`, { method: 'POST' });
    toast('Accepted the change');
    onDecided();
  }
  const question = {
    title: 'Accept this change?',
    message: 'The server stores it although its sender may not write the document, and it syncs to all devices.',
    action: 'Accept the change',
    onConfirm: accept,
  };
  return html`
    <${Button} small onClick=${() => confirm(question)}>Accept<//>
    <${RemoveButton}
      label="Dismiss the change"
      title="Dismiss this change?"
      message="The server drops it for good. The device keeps it until its app gives it up."
      action="Dismiss"
      done="Dismissed the change"
      onConfirm=${() => request(`${PATH}/${row._id}`, { method: 'DELETE' })}
      onRemoved=${onDecided}
    />
  `;
}

export function RefusedWork() {
  const list = useLoad((signal) => request(PATH, { signal }), [], { everyMs: POLL_MS });
  const columns = [
    { title: 'Listed', class: 'muted nowrap', cell: ({ time }) => html`<${Age} time=${Number(time)} />` },
    { title: 'User', cell: (row) => row.user_id },
    { title: 'Collection', class: 'mono nowrap', cell: ({ collection }) => collection },
    { title: 'Document', class: 'mono', cell: (row) => html`<${JsonValue} value=${row.document_id} />` },
    { title: 'Stored', class: 'mono', cell: ({ stored, accepted }) => html`<${Version} value=${stored} other=${accepted} absent="No document" />` },
    { title: 'After accepting', class: 'mono', cell: ({ stored, accepted }) => html`<${Version} value=${accepted} other=${stored} absent="Deleted" />` },
    { title: 'Review', class: 'actions', cell: (row) => html`<${Actions} row=${row} onDecided=${list.reload} />` },
  ];
  const rows = list.data?.refused;
  const more = rows && Number(list.data.total) > rows.length ? ` These are the oldest of ${plural(list.data.total, 'change')}.` : '';
  const empty = html`<${Empty} icon="check" title="No refused work awaits a review" />`;
  return html`
    <${Page} wide title="Refused work" description=${`The server keeps the changes that lack a permission for 30 days. Unchanged fields are not shown.${more}`}>
      <div class="admin-examples">
        <${ResourceTable} label="Refused work" resource=${{ ...list, data: rows }} columns=${columns} rowKey=${({ _id }) => _id} empty=${empty} />
      </div>
    <//>
  `;
}
