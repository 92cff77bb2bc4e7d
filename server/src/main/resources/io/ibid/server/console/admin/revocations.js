import { useState } from 'preact/hooks';
import { request } from '../api.js';
import { useLoad } from '../hooks.js';
import { html } from '../html.js';
import { identity } from '../session.js';
import { Button, Empty, FormDialog, JsonValue, Notice, Page, Segmented, TextField, toast } from '../ui/index.js';
import { Age, ResourceTable } from './parts.js';

const PATH = 'api/v5/auth/revocations';

const TARGETS = [
  { id: 'user', label: 'One user' },
  { id: 'condition', label: 'By condition' },
];

/** `user` and `reason` fill the fields. */
export function NewRevocation({ onCreated, onClose, children, ...initial }) {
  const [target, setTarget] = useState('user');
  const [user, setUser] = useState(initial.user ?? '');
  const [filter, setFilter] = useState('');
  const [reason, setReason] = useState(initial.reason ?? '');
  async function create() {
    await request(PATH, { body: target === 'user' ? { filter: 'userID = :user', args: { user }, reason } : { filter, reason } });
    toast('Revoked the logins');
    onCreated?.();
  }
  return html`
    <${FormDialog} title="Revoke logins" action="Revoke" danger onSubmit=${create} onClose=${onClose}>
      ${children}
      <${Segmented} label="Whose logins" items=${TARGETS} value=${target} onChange=${setTarget} />
      ${target === 'user'
        ? html`<${TextField} label="User id" required autofocus value=${user} onChange=${setUser} />`
        : html`<${TextField} label="Condition" hint="DQL on userID and identityServiceMetadata." placeholder="identityServiceMetadata.shop = 'north'" mono required value=${filter} onChange=${setFilter} />`}
      <${TextField} label="Reason" placeholder="Optional" value=${reason} onChange=${setReason} />
      <${Notice} tone="warning" title="A revocation cannot be undone">It covers only earlier logins, so first make the provider reject the user.<//>
    <//>
  `;
}

const COLUMNS = [
  { title: 'Condition', class: 'mono', cell: ({ filter }) => filter },
  { title: 'Arguments', class: 'mono', cell: ({ args }) => Object.keys(args).length > 0 && html`<${JsonValue} value=${args} limit=${Infinity} />` },
  { title: 'Reason', cell: ({ reason }) => reason },
  { title: 'Created', class: 'muted nowrap', cell: ({ createdAt }) => html`<${Age} time=${createdAt} />` },
];

export function Revocations() {
  const [isCreating, setCreating] = useState(false);
  const revocations = useLoad(async (signal) => (await request(PATH, { signal })).revocations.toReversed(), []);
  const isServer = identity().kind === 'server';
  const empty = html`
    <${Empty} icon="shield" title="No login was revoked">${isServer ? 'Revoke a login when a device is lost, or a user leaves.' : 'Only a server revokes logins.'}<//>
  `;
  return html`
    <${Page}
      title="Revocations"
      description="A revocation ends the matching sessions at once, and travels from peer to peer."
      actions=${isServer && html`<${Button} kind="primary" icon="shield" onClick=${() => setCreating(true)}>Revoke logins<//>`}
    >
      <${ResourceTable} label="Revocations" resource=${revocations} columns=${COLUMNS} rowKey=${({ _id }) => _id} empty=${empty} />
      ${isCreating && html`<${NewRevocation} onCreated=${revocations.reload} onClose=${() => setCreating(false)} />`}
    <//>
  `;
}
