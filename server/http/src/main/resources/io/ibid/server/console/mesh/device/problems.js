// The cards that show a device's problems.
import { formatAge, formatTime, plural } from '../../format.js';
import { html } from '../../html.js';
import { Card, Icon, JsonValue, Notice, Properties, Table } from '../../ui/index.js';
import { DeviceLink } from '../labels.js';
import { asText, describeSample } from './facts.js';

/** The counters of a row of system:sync_peers, with what each one means. A document that the device has not subscribed to is no problem. */
const COUNTERS = [
  ['withheld', 'scope', 'Withheld by a sync scope'],
  ['withheld', 'permission', 'Withheld: no permission to read'],
  ['refused', 'permission', 'Refused: no permission to write'],
  ['refused', 'clock', 'Refused: dated too far ahead'],
  ['refused', 'bounds', 'Refused: too large when merged'],
  ['refused', 'subscription', 'Refused: not subscribed here'],
];

export const Unknown = () => html`<p class="muted">Not known here. The device has not reported it, and has not been asked.</p>`;

const AllClear = ({ children }) => html`<p class="device-clear"><${Icon} name="check" />${children}</p>`;

/** The findings that `ibid doctor` would print. Each is worded by its observer, which may be the device itself. */
export function Findings({ mesh, node, facts: { findings, answeredAt } }) {
  const finding = ({ observer, message, remedy, detail }) => html`
    <${Notice} tone="warning" title=${asText(message)}>
      ${asText(remedy)}${node.status !== 'self' && html`<span class="device-observer">Seen by <bdi>${mesh.nodes.get(observer).name}</bdi></span>`}
      ${detail && html`<details class="device-cause"><summary>Technical cause</summary><p class="mono">${asText(detail)}</p></details>`}
    <//>
  `;
  const nothing = answeredAt ? 'No findings.' : 'No findings here. The device itself has not answered.';
  return html`
    <${Card} title="Doctor">
      ${findings.length > 0 ? html`<div class="device-findings">${findings.map(finding)}</div>` : html`<${AllClear}>${nothing}<//>`}
    <//>
  `;
}

const REASONS = new Map([
  ['waiting', 'On its way'],
  ['otherUser', 'Left by another user'],
  ['permissionDenied', 'No permission to write'],
  ['serverRollback', 'Lost in a restore of the server'],
  ['attachmentDamaged', 'Damaged on the device'],
  ['attachmentTooBig', 'Too large for a cluster without an object store'],
]);

/** The columns for rows of system:undelivered. */
const UNDELIVERED = [
  { title: 'Collection', class: 'mono', cell: (row) => asText(row.collection) },
  { title: 'Document', class: 'mono', cell: (row) => html`<${JsonValue} value=${row.document_id} />` },
  { title: 'Undelivered', class: 'nowrap', cell: (row) => `${asText(row.kind)}, ${asText(row.state)}` },
  { title: 'User', cell: (row) => asText(row.user_id ?? '') },
  { title: 'Why', cell: (row) => REASONS.get(row.reason) ?? asText(row.reason) },
];

/** The columns for the undelivered work in a device's last report, which remains while the device is offline. */
const REPORTED = [
  { title: 'Reported changes', cell: (row) => asText(row.count ?? '') },
  { title: 'User', cell: (row) => (row.carried === true ? 'Other devices' : asText(row.user_id ?? '')) },
  { title: 'Why', cell: (row) => REASONS.get(row.reason) ?? asText(row.reason ?? '') },
  { title: 'Oldest', class: 'nowrap', cell: (row) => (Number.isSafeInteger(row.since) ? formatAge(row.since) : '') },
];

export function NotSyncing({ mesh, node, degradations, undelivered, reportedWork }) {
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
      ${reportedWork.length > 0 && html`<${Table} class="device-reported" label="Reported work" columns=${REPORTED} rows=${reportedWork} />`}
      ${undelivered.length > 0 && html`<${Table} class="device-degradations" label="Undelivered work" columns=${UNDELIVERED} rows=${undelivered} />`}
      ${(counts.length > 0 || degradations.length + undelivered.length + reportedWork.length === 0) &&
      html`
        <div class="card-body">
          <${Properties} entries=${counts.map(([count, meaning]) => [meaning, `${plural(count, 'document')} in this session`])} />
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
  const rows = [...ofConnection, ...(errors?.rows ?? []).toReversed()];
  return html`<${Card} title="Errors" description=${describeSample(errors)} flush><${Table} label="Errors" columns=${columns} rows=${rows} empty=${empty} /><//>`;
}
