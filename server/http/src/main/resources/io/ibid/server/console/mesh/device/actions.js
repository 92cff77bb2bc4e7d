// An administrator's actions for a device that is lost or retired.
import { useState } from 'preact/hooks';
import { NewRevocation } from '../../admin/revocations.js';
import { request } from '../../api.js';
import { html } from '../../html.js';
import { href, navigate } from '../../router.js';
import { can, identity } from '../../session.js';
import { Button, confirm, Notice, toast } from '../../ui/index.js';
import { asText } from './facts.js';

async function forget(node) {
  const isForgotten = await confirm({
    title: `Forget ${node.name}?`,
    message: `This ${identity().kind} drops the device's sync state and last report. Its documents stay, and so does its login: it can come back, and sync again.`,
    action: 'Forget',
    onConfirm: () => request(`api/v5/mesh/${encodeURIComponent(node.peerKey)}`, { method: 'DELETE' }),
  });
  if (!isForgotten) return;
  toast(`Forgot ${node.name}`);
  navigate(href(['mesh']), { replace: true });
}

/**
 * Revokes a device or its user. A server knows the verified user of an offline device only until it restarts; after
 * that, it has only the user id that the device has reported.
 */
function RevokeDialog({ node, report, onClose }) {
  const user = node.userID ?? asText(report?.user_id);
  const source = user ? 'The device has reported this user id itself, so check it.' : 'Its user is not known here.';
  return html`
    <${NewRevocation} user=${user} peerKey=${node.peerKey} reason="Device ${node.name}" onClose=${onClose}>
      <${Notice}>This ends the user's logins on all devices. ${!node.userID && source}<//>
    <//>
  `;
}

export function DeviceActions({ node, report }) {
  const [isRevoking, setRevoking] = useState(false);
  if (!can('admin') || node.status === 'self') return null;
  const isOffline = node.status === 'offline';
  const mayHaveLogin = identity().kind === 'server' && node.role === 'device' && (isOffline || Boolean(node.userID));
  return html`
    ${mayHaveLogin && html`<${Button} icon="shield" onClick=${() => setRevoking(true)}>Revoke login<//>`}
    ${isOffline && node.sync && html`<${Button} icon="trash" onClick=${() => forget(node)}>Forget<//>`}
    ${isRevoking && html`<${RevokeDialog} ...${{ node, report }} onClose=${() => setRevoking(false)} />`}
  `;
}
