import { useState } from 'preact/hooks';
import { request } from '../api.js';
import { useLoad } from '../hooks.js';
import { html } from '../html.js';
import { stringify } from '../json.js';
import { identity } from '../session.js';
import { Badge, Button, Checkbox, CodeBlock, Dialog, Empty, FormDialog, Notice, Page, Select, TextField } from '../ui/index.js';
import { Age, parseField, RemoveButton, ResourceTable } from './parts.js';

const PATH = 'api/v5/keys';

const ROLES = {
  read: 'Reads documents and attachments.',
  write: 'Also writes documents and uploads attachments.',
  admin: 'Also manages keys, indexes and settings, and queries devices.',
};

const LIFETIMES = [
  { value: '1d', label: 'In a day' },
  { value: '30d', label: 'In 30 days' },
  { value: '90d', label: 'In 90 days' },
  { value: '365d', label: 'In a year' },
  { value: 'never', label: 'Never' },
];

const EXAMPLE_PERMISSIONS = `{
  "read": {
    "everything": false,
    "queriesByCollection": {"orders": ["true"]}
  },
  "write": {
    "everything": false,
    "queriesByCollection": {}
  }
}`;

function NewKey({ onCreated, onClose }) {
  const [name, setName] = useState('');
  const [role, setRole] = useState('read');
  const [expires, setExpires] = useState('365d');
  const [isRestricted, setRestricted] = useState(false);
  const [permissions, setPermissions] = useState(EXAMPLE_PERMISSIONS);
  async function create() {
    const body = { name, role, expires, permissions: isRestricted ? parseField('Permissions', permissions) : undefined };
    onCreated(await request(PATH, { body }));
  }
  return html`
    <${FormDialog} title="New API key" action="Create key" onSubmit=${create} onClose=${onClose}>
      <${TextField} label="Name" hint="The audit log shows what was done under this name." required autofocus value=${name} onChange=${setName} />
      <${Select} label="Role" hint=${ROLES[role]} options=${Object.keys(ROLES)} value=${role} onChange=${setRole} />
      <${Select} label="Expires" hint=${identity().role === 'operator' ? undefined : 'It ends with the key that you are signed in with, at the latest.'} options=${LIFETIMES} value=${expires} onChange=${setExpires} />
      <${Checkbox} label="Restrict it to some documents" value=${isRestricted} onChange=${setRestricted} />
      ${isRestricted &&
      html`<${TextField} label="Permissions" hint="A restricted key administers nothing, so admin becomes write." mono rows="10" value=${permissions} onChange=${setPermissions} />`}
    <//>
  `;
}

function Secret({ created, onClose }) {
  return html`
    <${Dialog} title="The key ${created.name}" onClose=${onClose} footer=${html`<${Button} kind="primary" onClick=${onClose}>Done<//>`}>
      <${Notice} tone="warning">Copy this key now. The server keeps only its hash, and cannot show it again.<//>
      ${created.warnings?.length > 0 && html`<${Notice}>It expires sooner than you chose, together with ${created.createdBy}.<//>`}
      <${CodeBlock} label="API key" text=${created.key} />
    <//>
  `;
}

function Expiry({ apiKey }) {
  if (apiKey.expired) return html`<${Badge} tone="danger">Expired<//>`;
  return apiKey.expiresAt === null ? 'never' : html`<${Age} time=${apiKey.expiresAt} />`;
}

/** Returns the names of the keys that were created with the given key, directly or indirectly. */
function descendants(name, keys) {
  return keys.filter(({ createdBy }) => createdBy === `key:${name}`).flatMap((key) => [key.name, ...descendants(key.name, keys)]);
}

function consequences(name, keys) {
  const others = descendants(name, keys);
  const isOwn = [name, ...others].some((each) => identity().name === `key:${each}`);
  return [
    'Every request with this key fails from now on. This cannot be undone.',
    others.length > 0 && `The keys that were created with it end too: ${others.join(', ')}.`,
    isOwn && 'You are signed in with it.',
  ]
    .filter(Boolean)
    .join(' ');
}

export function Keys() {
  const [isCreating, setCreating] = useState(false);
  const [created, setCreated] = useState(null);
  const [inspected, setInspected] = useState(null);
  const keys = useLoad(async (signal) => (await request(PATH, { signal })).keys, []);

  function showSecret(key) {
    setCreated(key);
    keys.reload();
  }
  const documents = (key) => (key.permissions === null ? 'all' : html`<${Button} small icon="lock" onClick=${() => setInspected(key)}>Restricted<//>`);
  const revoke = ({ name }) => html`
    <${RemoveButton}
      label="Revoke ${name}"
      title="Revoke the key ${name}?"
      message=${consequences(name, keys.data)}
      action="Revoke key"
      done="Revoked the key ${name}"
      onConfirm=${() => request(`${PATH}/${encodeURIComponent(name)}`, { method: 'DELETE' })}
      onRemoved=${keys.reload}
    />
  `;
  const columns = [
    { title: 'Name', cell: ({ name }) => html`<strong>${name}</strong>` },
    { title: 'Role', cell: ({ role }) => html`<${Badge} tone=${{ write: 'accent', admin: 'warning' }[role]}>${role}<//>` },
    { title: 'Documents', class: 'muted', cell: documents },
    { title: 'Created', class: 'muted nowrap', cell: ({ createdAt }) => html`<${Age} time=${createdAt} />` },
    { title: 'Created by', class: 'muted', cell: ({ createdBy }) => createdBy ?? 'unknown' },
    { title: 'Last used', class: 'muted nowrap', cell: ({ lastUsedAt }) => (lastUsedAt ? html`<${Age} time=${lastUsedAt} />` : 'no use recorded') },
    { title: 'Expires', class: 'muted nowrap', cell: (key) => html`<${Expiry} apiKey=${key} />` },
    { title: 'Actions', class: 'actions', cell: revoke },
  ];
  const empty = html`<${Empty} icon="key" title="No API keys yet">Give each application and each person a key of its own, so that you can revoke it alone.<//>`;
  return html`
    <${Page}
      title="API keys"
      description="Keys open this database over HTTP and in this console. The operator key is not listed."
      actions=${html`<${Button} kind="primary" icon="plus" onClick=${() => setCreating(true)}>New key<//>`}
    >
      <${ResourceTable} label="API keys" resource=${keys} columns=${columns} rowKey=${({ name }) => name} empty=${empty} />
      ${isCreating && html`<${NewKey} onCreated=${showSecret} onClose=${() => setCreating(false)} />`}
      ${created && !isCreating && html`<${Secret} created=${created} onClose=${() => setCreated(null)} />`}
      ${inspected &&
      html`
        <${Dialog} title="Permissions of ${inspected.name}" onClose=${() => setInspected(null)}>
          <${CodeBlock} label="Permissions" text=${stringify(inspected.permissions, 2)} />
        <//>
      `}
    <//>
  `;
}
