import { useState } from 'preact/hooks';
import { request } from '../api.js';
import { plural } from '../format.js';
import { useLoad } from '../hooks.js';
import { html } from '../html.js';
import { identity } from '../session.js';
import { Button, Empty, FormDialog, JsonValue, Notice, Page, Segmented, TextField, toast, toastError } from '../ui/index.js';
import { Age, ResourceTable } from './parts.js';

const PATH = 'api/v5/auth/revocations';

/** The user of all development logins. */
const DEVELOPMENT_USER = 'development';

const TARGETS = [
  { id: 'user', label: 'One user' },
  { id: 'device', label: 'One device' },
  { id: 'condition', label: 'By condition' },
];

/** `user`, `peerKey` and `reason` fill the fields. `children` are shown while a user is chosen. */
export function NewRevocation({ onCreated, onClose, children, ...initial }) {
  const [target, setTarget] = useState(initial.user === DEVELOPMENT_USER ? 'device' : 'user');
  const [user, setUser] = useState(initial.user ?? '');
  const [peerKey, setPeerKey] = useState(initial.peerKey ?? '');
  const [filter, setFilter] = useState('');
  const [reason, setReason] = useState(initial.reason ?? '');
  const isFutile = target === 'user' && user === DEVELOPMENT_USER;
  const userError = isFutile ? 'A device with the development token logs in again at once. Revoke one device, or change --dev-token.' : undefined;
  async function create() {
    const conditions = {
      user: { filter: 'userID = :user', args: { user } },
      device: { filter: 'peerKey = :peerKey', args: { peerKey: peerKey.trim() } },
      condition: { filter },
    };
    const { matchedDevices, warnings } = await request(PATH, { body: { ...conditions[target], reason } });
    if (warnings.length === 0) toast(`Revoked the logins of ${plural(matchedDevices, 'known device')}`);
    warnings.forEach((warning) => toastError({ message: `Warning: ${warning}` }));
    onCreated?.();
  }
  return html`
    <${FormDialog} title="Revoke logins" action="Revoke" danger disabled=${isFutile} onSubmit=${create} onClose=${onClose}>
      <${Segmented} label="Whose logins" items=${TARGETS} value=${target} onChange=${setTarget} />
      ${target === 'user' && children}
      ${target === 'user' && html`<${TextField} label="User id" required autofocus error=${userError} value=${user} onChange=${setUser} />`}
      ${target === 'device' && html`<${TextField} label="Peer key" mono required value=${peerKey} onChange=${setPeerKey} />`}
      ${target === 'condition' &&
      html`<${TextField} label="Condition" hint="DQL on userID, identityServiceMetadata, provider and peerKey." placeholder="identityServiceMetadata.shop = 'north'" mono required value=${filter} onChange=${setFilter} />`}
      <${TextField} label="Reason" placeholder="Optional" value=${reason} onChange=${setReason} />
      <${Notice} tone="warning" title="A revocation cannot be undone">
        ${target === 'device' ? "The device can never log in again with this key. Its user's other devices go on." : 'It covers only earlier logins, so first make the provider reject the user.'}
      <//>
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
