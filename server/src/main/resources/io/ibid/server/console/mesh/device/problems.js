// The cards of a device's page that say what is wrong.
import { formatTime, plural } from '../../format.js';
import { html } from '../../html.js';
import { Card, Icon, JsonValue, Notice, Table } from '../../ui/index.js';
import { DeviceLink } from '../labels.js';
import { asText } from './facts.js';

/** The counters of a row of system:sync_peers, with what each one means. */
const COUNTERS = [
  ['withheld', 'scope', 'not sent to it, because of a sync scope'],
  ['withheld', 'permission', 'not sent to it, because it may not read them'],
  ['withheld', 'subscription', 'not sent to it, because none of its subscriptions selects them'],
  ['refused', 'permission', 'refused from it, because it may not write them'],
  ['refused', 'clock', 'refused from it, because their time is too far ahead'],
  ['refused', 'bounds', 'refused from it, because they would grow too large'],
  ['refused', 'subscription', 'refused from it, because no subscription here selects them'],
];

export const Unknown = () => html`<p class="muted">Not known here. The device has not reported it, and has not been asked.</p>`;

const AllClear = ({ children }) => html`<p class="device-clear"><${Icon} name="check" />${children}</p>`;

/** What `ibid doctor` would print. A finding is worded by its observer, which may be the device itself. */
export function Findings({ mesh, node, findings }) {
  const finding = ({ observer, message, remedy }) => html`
    <${Notice} tone="warning" title=${asText(message)}>
      ${asText(remedy)}${node.status !== 'self' && html`<span class="device-observer">Seen by <bdi>${mesh.nodes.get(observer).name}</bdi></span>`}
    <//>
  `;
  return html`
    <${Card} title="Doctor">
      ${findings.length > 0 ? html`<div class="device-findings">${findings.map(finding)}</div>` : html`<${AllClear}>No findings.<//>`}
    <//>
  `;
}

export function NotSyncing({ mesh, node, degradations }) {
  const counts = COUNTERS.map(([group, reason, meaning]) => [node.sync?.[group]?.[reason], meaning]).filter(([count]) => count > 0);
  const route = (row) => html`<${DeviceLink} mesh=${mesh} peerKey=${row.senderPeerKey} /> → <${DeviceLink} mesh=${mesh} peerKey=${row.receiverPeerKey} />`;
  const columns = [
    { title: 'Collection', class: 'mono', cell: (row) => asText(row.collection) },
    { title: 'Document', class: 'mono', cell: (row) => html`<${JsonValue} value=${row.document_id} />` },
    { title: 'Direction', class: 'nowrap', cell: route },
    { title: 'Why', cell: (row) => asText(row.detail) },
  ];
  return html`
    <${Card} title="Not syncing" flush>
      ${degradations.length > 0 && html`<${Table} class="device-degradations" label="Documents that do not sync" columns=${columns} rows=${degradations} />`}
      ${(counts.length > 0 || degradations.length === 0) &&
      html`
        <div class="card-body">
          ${counts.map(([count, meaning]) => html`<p>In this session, ${plural(count, 'document')} ${meaning}.</p>`)}
          ${counts.length === 0 && html`<${AllClear}>No document is known to be held back.<//>`}
        </div>
      `}
    <//>
  `;
}

export function Errors({ node, errors }) {
  const ofConnection = node.sync?.last_error ? [{ target: 'connection', message: node.sync.last_error }] : [];
  const columns = [
    { title: 'Time', class: 'nowrap', cell: (error) => (error.timestamp ? formatTime(asText(error.timestamp)) : 'Latest') },
    { title: 'Source', class: 'mono', cell: (error) => asText(error.target) },
    { title: 'Message', cell: (error) => asText(error.message) },
  ];
  const empty = html`<div class="card-body">${errors ? html`<${AllClear}>No recent errors.<//>` : html`<${Unknown} />`}</div>`;
  const rows = [...ofConnection, ...(errors ?? []).toReversed()];
  return html`<${Card} title="Errors" flush><${Table} label="Errors" columns=${columns} rows=${rows} empty=${empty} /><//>`;
}
