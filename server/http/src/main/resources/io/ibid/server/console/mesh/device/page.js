import { formatAge } from '../../format.js';
import { html } from '../../html.js';
import { href, setParams } from '../../router.js';
import { Button, Empty, Loaded, Notice, Page, Tabs } from '../../ui/index.js';
import { StatusBadge } from '../labels.js';
import { DeviceActions } from './actions.js';
import { asText, useFacts } from './facts.js';
import { Logs } from './logs.js';
import { RemoteQuery } from './query.js';
import { Summary } from './summary.js';

const TABS = [
  { id: 'overview', label: 'Overview' },
  { id: 'logs', label: 'Logs' },
  { id: 'query', label: 'Remote query' },
];

const BACK = html`<${Button} icon="arrow-left" href=${href(['mesh'])}>Mesh<//>`;

/** Returns a caption that states how fresh the device's own figures are. */
function describeSource(node, facts) {
  if (node.status === 'self') return 'Live';
  if (facts?.answeredAt) return `Answered ${formatAge(facts.answeredAt)}`;
  return facts?.report && `Reported ${formatAge(asText(facts.report.last_updated_at))}`;
}

function Device({ mesh, node, tab }) {
  const { facts, answer } = useFacts(mesh, node);
  const actions = html`
    ${answer && node.status !== 'self' && html`<${Button} icon="refresh" onClick=${answer.reload}>Ask again<//>`}
    ${facts.data && html`<${DeviceActions} node=${node} report=${facts.data.report} />`}${BACK}
  `;
  const description = html`<span class="row"><${StatusBadge} node=${node} />${describeSource(node, facts.data)}</span>`;
  function content(data) {
    if (tab === 'logs') return html`<${Logs} node=${node} report=${data.report} reload=${facts.reload} />`;
    if (tab === 'query') return html`<${RemoteQuery} node=${node} />`;
    return html`
      ${answer?.error && html`<${Notice} tone="warning" title="The device did not answer">${answer.error.message}<//>`}
      <${Summary} mesh=${mesh} node=${node} facts=${data} />
    `;
  }
  return html`
    <${Page} title=${node.name} description=${description} actions=${actions}>
      <${Tabs} label="About this device" items=${TABS} value=${tab} onChange=${(id) => setParams({ tab: id === 'overview' ? null : id })} />
      <${Loaded} resource=${facts}>${content}<//>
    <//>
  `;
}

export function DevicePage({ mesh, peerKey, tab }) {
  const node = mesh.nodes.get(peerKey);
  if (!node) {
    return html`<${Empty} icon="device" title="This device is not in the mesh" action=${BACK}>Its page appears here when it connects.<//>`;
  }
  return html`<${Device} mesh=${mesh} node=${node} tab=${TABS.some(({ id }) => id === tab) ? tab : 'overview'} />`;
}
