// The words and colours for the states of nodes and links, shared by the graph, the list and a device's page.
import { formatBytes, plural } from '../format.js';
import { html } from '../html.js';
import { href } from '../router.js';
import { Badge } from '../ui/index.js';
import { shortKey, totalRate } from './model.js';

const TRANSPORTS = new Map([
  ['tcp', { label: 'TCP', colour: 'var(--series-5)' }],
  ['tls', { label: 'TLS', colour: 'var(--series-1)' }],
  ['websocket', { label: 'WebSocket', colour: 'var(--series-2)' }],
  ['bluetooth', { label: 'Bluetooth', colour: 'var(--series-4)' }],
  ['wifi-aware', { label: 'Wi-Fi Aware', colour: 'var(--series-6)' }],
]);

const LINK_STATES = { down: 'Not connected', cut: 'Cut', reconnecting: 'Reconnecting' };

/** Returns the label and colour of a link's transport. An application may add transports with names of its own. */
export const transportOf = ({ transport }) => TRANSPORTS.get(transport) ?? { label: transport, colour: 'var(--series-3)' };

export const describeLink = (link) => LINK_STATES[link.state] ?? transportOf(link).label;

/** Returns the icon of a node's platform. Until a browser has reported its platform, its default name shows it. */
export function iconOf({ role, platform, deviceName, os }) {
  if (role === 'server') return 'server';
  if (/^(Browser|Chrome|Edge|Firefox|Safari|WebKit) on /.test(platform ?? deviceName)) return 'browser';
  if (platform?.startsWith('Node ')) return 'terminal';
  if (/android|ios/i.test(os)) return 'device';
  return /linux|mac|windows/i.test(os) ? 'computer' : 'peer';
}

export function statusOf({ status, role }) {
  if (status === 'self') return { label: role === 'server' ? 'This server' : 'This peer', tone: 'accent' };
  if (status === 'offline') return { label: 'Offline' };
  return { label: status === 'relayed' ? 'Relayed' : 'Connected', tone: 'success' };
}

/**
 * Formats a lag as `12 documents`, or in commits for a peer whose subscriptions are unknown. Returns undefined if
 * nothing is known to be outstanding.
 */
export function describeLag(lag) {
  if (lag?.documents !== undefined) return lag.documents > 0 ? plural(lag.documents, 'document') : undefined;
  return lag?.commits > 0 ? plural(lag.commits, 'commit') : undefined;
}

export const describeRate = (link) => (totalRate(link) > 0 ? `${formatBytes(Math.round(totalRate(link)))}/s` : undefined);

export const deviceHref = (peerKey) => href(['mesh', peerKey]);

export function StatusBadge({ node }) {
  const { label, tone } = statusOf(node);
  return html`<${Badge} dot tone=${tone}>${label}<//>`;
}

/** The name of a peer, as a link if the mesh knows the peer. */
export function DeviceLink({ mesh, peerKey }) {
  const node = mesh.nodes.get(peerKey);
  return node ? html`<a href=${deviceHref(peerKey)}><bdi>${node.name}</bdi></a>` : shortKey(String(peerKey));
}
