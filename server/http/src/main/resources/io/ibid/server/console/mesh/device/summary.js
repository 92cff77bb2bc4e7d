// The first tab of a device's page.
import { formatBytes, formatCount, formatTime, plural } from '../../format.js';
import { html } from '../../html.js';
import { href } from '../../router.js';
import { can, identity } from '../../session.js';
import { Button, Card, JsonTree, JsonValue, Properties, Stat } from '../../ui/index.js';
import { describeLag } from '../labels.js';
import { LinkTable } from '../list.js';
import { asList, asObject, asText, describeSample } from './facts.js';
import { Errors, Findings, NotSyncing, Unknown } from './problems.js';

const bytes = (count) => (count === undefined ? '–' : formatBytes(count));
const hasFields = (value) => Object.keys(asObject(value)).length > 0;

function Figures({ node, links, facts: { disk, collections } }) {
  const { sync } = node;
  const documents = collections?.counts.reduce((sum, [, count]) => sum + count, 0);
  const live = links.filter((link) => link.state === 'up').length;
  return html`
    <div class="stats">
      ${sync
        ? html`<${Stat} label="Lag" value=${describeLag(sync.lag) ?? 'Up to date'} detail="has commit ${formatCount(sync.last_commit_acked)}" />`
        : html`<${Stat} label="Links" value=${formatCount(live)} detail=${node.hops > 1 && `${node.hops} hops from here`} />`}
      ${sync && html`<${Stat} label="Sent to it" value=${bytes(sync.sent)} detail="${bytes(sync.received)} received" />`}
      <${Stat}
        label="Documents"
        value=${collections ? formatCount(documents) : '–'}
        detail=${collections && `in ${plural(collections.counts.length, 'collection')}`}
        note=${describeSample(collections)}
      />
      <${Stat} label="On disk" value=${bytes(disk?.used)} detail=${disk?.free !== undefined && `${bytes(disk.free)} free`} note=${describeSample(disk)} />
    </div>
  `;
}

function Subscriptions({ node, subscriptions }) {
  if (node.role === 'server') return html`<p class="muted">A server receives all documents.</p>`;
  if (!subscriptions) return html`<${Unknown} />`;
  if (subscriptions.length === 0) return html`<p class="muted">None, so this device receives no documents.</p>`;
  return html`
    <ul class="device-lines mono">
      ${subscriptions.map(({ query, args }) => html`<li>${asText(query)} ${hasFields(args) && html`<${JsonValue} value=${args} />`}</li>`)}
    </ul>
  `;
}

function Rules({ rules }) {
  const { everything, queriesByCollection } = asObject(rules);
  if (everything === true) return 'Everything';
  const lines = Object.entries(asObject(queriesByCollection)).flatMap(([collection, queries]) => asList(queries).map((rule) => [collection, rule]));
  if (lines.length === 0) return 'Nothing';
  return html`<ul class="device-lines mono">${lines.map(([collection, rule]) => html`<li><strong>${collection}</strong> ${asText(rule)}</li>`)}</ul>`;
}

function Permissions({ node, facts: { permissions, expiresAt } }) {
  if (!permissions) return html`<${Unknown} />`;
  const entries = [
    ['Reads', html`<${Rules} rules=${permissions.read} />`],
    ['Writes', html`<${Rules} rules=${permissions.write} />`],
    ['Remote queries', permissions.remoteQuery === true ? 'Allowed' : 'Not allowed'],
    ['User', node.userID],
    ['Login expires', expiresAt ? formatTime(asText(expiresAt)) : undefined],
  ];
  return html`<${Properties} entries=${entries} />`;
}

function PermissionsLink({ user }) {
  if (!user || !can('admin') || identity().kind !== 'server') return null;
  return html`<${Button} small href=${href(['admin', 'permissions'], { user })}>Check a document<//>`;
}

function Disk({ disk }) {
  if (!disk) return html`<${Unknown} />`;
  const sizes = disk.folders.map(([title, size]) => [title, bytes(size)]);
  const free = disk.capacity ? [['Free', `${bytes(disk.free)} of ${bytes(disk.capacity)}`]] : [];
  return html`<${Properties} entries=${[...sizes, ...free]} />`;
}

function Collections({ collections }) {
  if (!collections) return html`<${Unknown} />`;
  if (collections.counts.length === 0) return html`<p class="muted">None.</p>`;
  return html`<${Properties} entries=${collections.counts.map(([name, count]) => [html`<code>${name}</code>`, plural(count, 'document')])} />`;
}

function Identity({ node, report }) {
  const tree = (value) => (hasFields(value) ? html`<${JsonTree} value=${value} />` : undefined);
  const entries = [
    ['Peer key', html`<code>${node.peerKey}</code>`],
    ['System', node.os],
    ['Version', node.version],
    ['Address', node.sync?.address],
    ['Sync group', node.syncGroup || undefined],
    ['Peer metadata', tree(node.peerMetadata)],
    ['Login metadata', tree(node.identityServiceMetadata)],
    ['App metadata', tree(report?.metadata)],
  ];
  return html`<${Properties} entries=${entries} />`;
}

export function Summary({ mesh, node, facts }) {
  const links = mesh.links.filter(({ from, to }) => from === node.peerKey || to === node.peerKey);
  return html`
    <${Figures} node=${node} links=${links} facts=${facts} />
    <div class="device-grid">
      <${Findings} mesh=${mesh} node=${node} facts=${facts} />
      <${NotSyncing} mesh=${mesh} node=${node} degradations=${facts.degradations} undelivered=${facts.undelivered} reportedWork=${facts.reportedWork} />
    </div>
    <div class="device-grid">
      <${Card} title="Subscriptions"><${Subscriptions} node=${node} subscriptions=${facts.subscriptions} /><//>
      <${Card} title="Permissions" actions=${html`<${PermissionsLink} user=${node.userID} />`}><${Permissions} node=${node} facts=${facts} /><//>
      <${Card} title="Collections" description=${describeSample(facts.collections)}><${Collections} collections=${facts.collections} /><//>
      <${Card} title="Disk" description=${describeSample(facts.disk)}><${Disk} disk=${facts.disk} /><//>
    </div>
    <${Card} title="Identity"><${Identity} node=${node} report=${facts.report} /><//>
    <${Errors} node=${node} errors=${facts.errors} />
    <${Card} title="Links" flush><${LinkTable} mesh=${mesh} links=${links} /><//>
  `;
}
