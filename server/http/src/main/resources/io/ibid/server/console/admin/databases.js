import { useState } from 'preact/hooks';
import { request } from '../api.js';
import { useLoad } from '../hooks.js';
import { html } from '../html.js';
import { identity, openDatabase } from '../session.js';
import { Badge, Button, FormDialog, Page, TextField, toast } from '../ui/index.js';
import { RemoveButton, ResourceTable } from './parts.js';

const PATH = 'api/v5/databases';

function NewDatabase({ onCreated, onClose }) {
  const [id, setId] = useState('');
  async function create() {
    await request(PATH, { body: { id } });
    toast(`Created the database ${id}`);
    onCreated();
  }
  return html`
    <${FormDialog} title="New database" action="Create database" onSubmit=${create} onClose=${onClose}>
      <${TextField} label="Id" hint="Up to 64 letters, digits, _ and -. Apps name it in their configuration." mono required autofocus value=${id} onChange=${setId} />
    <//>
  `;
}

function Status({ database }) {
  if (database.error === null) return html`<${Badge} tone="success" dot>Available<//>`;
  return html`<${Badge} tone="danger" dot>Unavailable<//> <span class="muted">${database.error}</span>`;
}

export function Databases() {
  const [isCreating, setCreating] = useState(false);
  const databases = useLoad(async (signal) => (await request(PATH, { signal })).databases, []);
  const { database: current, kind } = identity();

  const leaveOrReload = (id) => (id === current ? openDatabase(databases.data.find(({ main }) => main).id, location.hash) : databases.reload());
  const actions = ({ id, main, error }) => html`
    ${id !== current && error === null && html`<${Button} small aria-label="Open ${id}" onClick=${() => openDatabase(id)}>Open<//>`}
    <${RemoveButton}
      label="Drop ${id}"
      disabled=${main}
      title="Drop the database ${id}?"
      message="This deletes its documents, attachments and keys from the server, and cannot be undone. Devices keep their copies."
      action="Drop database"
      typed=${id}
      done="Dropped the database ${id}"
      onConfirm=${() => request(`${PATH}/${id}`, { method: 'DELETE' })}
      onRemoved=${() => leaveOrReload(id)}
    />
  `;
  const name = ({ id, main }) => html`
    <span class="row"><strong>${id}</strong>${main && html`<${Badge}>main<//>`}${id === current && html`<${Badge} tone="accent">current<//>`}</span>
  `;
  const columns = [
    { title: 'Database', cell: name },
    { title: 'Status', cell: (database) => html`<${Status} database=${database} />` },
    { title: 'Actions', class: 'actions', cell: actions },
  ];
  const isServer = kind === 'server';
  return html`
    <${Page}
      title="Databases"
      description=${isServer ? 'Each has its own documents, settings, keys and devices. The main one cannot be dropped.' : 'A peer has only one database.'}
      actions=${isServer && html`<${Button} kind="primary" icon="plus" onClick=${() => setCreating(true)}>New database<//>`}
    >
      <${ResourceTable} label="Databases" resource=${databases} columns=${columns} rowKey=${({ id }) => id} />
      ${isCreating && html`<${NewDatabase} onCreated=${databases.reload} onClose=${() => setCreating(false)} />`}
    <//>
  `;
}
