import { formatCount, plural } from '../format.js';
import { useQuery } from '../hooks.js';
import { classes, html } from '../html.js';
import { href, setParams } from '../router.js';
import { Button, Empty, SearchField, Segmented, Workspace } from '../ui/index.js';
import { Graph } from './graph.js';
import { Guide } from './guide.js';
import { deviceHref } from './labels.js';
import { DeviceTable, LinkTable } from './list.js';
import { matches } from './model.js';

const FINDINGS_POLL_MS = 5000;

const LAYOUTS = [
  { id: 'graph', label: 'Graph', icon: 'mesh' },
  { id: 'devices', label: 'Devices', icon: 'list' },
  { id: 'links', label: 'Links', icon: 'link' },
];

function summarize(mesh, found, search) {
  if (search) return `${formatCount(found.length)} of ${formatCount(mesh.nodes.size)} match`;
  const devices = found.filter((node) => node.role === 'device');
  const online = devices.filter((node) => node.status !== 'offline');
  return `${formatCount(online.length)} of ${plural(devices.length, 'device')} online`;
}

function Alone({ mesh }) {
  const { role } = mesh.nodes.get(mesh.self);
  const actions = html`
    <div class="row">
      <${Button} kind="primary" icon="plug" href=${href(['start'])}>Connect an app<//>
      <${Button} href=${deviceHref(mesh.self)}>Inspect this ${role === 'server' ? 'server' : 'peer'}<//>
    </div>
  `;
  return html`<${Empty} icon="mesh" title="No device has connected yet" action=${actions}>Devices appear here as soon as they sync.<//>`;
}

function Content({ layout, ...props }) {
  const { mesh, found, troubled, reload } = props;
  if (mesh.nodes.size === 1) return html`<${Alone} mesh=${mesh} />`;
  if (layout === 'graph') return html`<${Graph} ...${props} />`;
  if (layout === 'devices') return html`<div class="scroll"><${DeviceTable} mesh=${mesh} nodes=${found} troubled=${troubled} /></div>`;
  const keys = new Set(found.map((node) => node.peerKey));
  const links = mesh.links.filter(({ from, to }) => keys.has(from) || keys.has(to));
  return html`<div class="scroll"><${LinkTable} mesh=${mesh} links=${links} reload=${reload} /></div>`;
}

/** The whole mesh. With `isStale`, the server has stopped responding, and `mesh` is its last response. */
export function Overview({ mesh, params, isStale, reload }) {
  const search = params.q ?? '';
  const layout = LAYOUTS.some(({ id }) => id === params.as) ? params.as : 'graph';
  const found = [...mesh.nodes.values()].filter((node) => matches(node, search));
  // A failure to load the findings is shown on the page that lists them.
  const findings = useQuery('SELECT peer FROM system:sync_diagnosis', {}, { everyMs: FINDINGS_POLL_MS }).data ?? [];
  const troubled = new Set(findings.map(({ peer }) => peer ?? mesh.self));
  const toolbar = html`
    <span class="muted grow nowrap" role="status">${summarize(mesh, found, search)}</span>
    ${findings.length > 0 && html`<${Button} class="mesh-findings" icon="alert" href=${deviceHref(mesh.self)}>${plural(findings.length, 'finding')}<//>`}
    <div class="mesh-tools">
      <${SearchField} label="Find a device" value=${search} onChange=${(q) => setParams({ q })} />
      <${Segmented} label="Show the mesh as" items=${LAYOUTS} value=${layout} onChange=${(id) => setParams({ as: id === 'graph' ? null : id })} />
    </div>
  `;
  return html`
    <${Workspace} title="Mesh" toolbar=${toolbar}>
      <div class=${classes('mesh', isStale && 'stale')}>
        <${Content} ...${{ layout, mesh, found, search, troubled, reload }} />
        ${mesh.demo && html`<${Guide} mesh=${mesh} reload=${reload} />`}
      </div>
    <//>
  `;
}
