import { useState } from 'preact/hooks';
import { request } from '../api.js';
import { formatTime } from '../format.js';
import { useLoad } from '../hooks.js';
import { html } from '../html.js';
import { stringify } from '../json.js';
import { href } from '../router.js';
import { Badge, Button, Dialog, Empty, JsonTree, Notice, Page, Properties } from '../ui/index.js';
import { ResourceTable } from './parts.js';

const PAGE_SIZE = 50;
const REFRESH_MS = 5000;
const TONES = { ok: 'success', failed: 'danger', refused: 'warning' };

const Outcome = ({ entry }) => html`<${Badge} tone=${TONES[entry.outcome]} dot>${entry.outcome}<//>`;

function describe(fields) {
  const parts = Object.entries(fields).map(([name, value]) => `${name} ${typeof value === 'string' ? value : stringify(value)}`);
  return parts.join(', ');
}

const summaryOf = (details) => details.error ?? details.statement ?? details.name ?? details.filter ?? details.id ?? describe(details);

/**
 * Loads the page of entries before the given id, newest first. It requests one extra entry, to learn whether an older
 * page exists.
 */
async function loadPage(before, signal) {
  const query = new URLSearchParams({ limit: PAGE_SIZE + 1, ...(before && { before }) });
  const { items, unreachableServers } = await request(`api/v5/audit?${query}`, { signal });
  return { entries: items.toReversed(), unreachableServers };
}

function Entry({ entry, onClose }) {
  const entries = [
    ['Time', formatTime(entry.time)],
    ['Outcome', html`<${Outcome} entry=${entry} />`],
    ['Actor', entry.actor],
    ['Address', entry.address],
    ['Database', entry.database],
    ['Details', html`<${JsonTree} value=${entry.details} />`],
  ];
  return html`<${Dialog} kind="drawer" title=${entry.action} onClose=${onClose}><${Properties} entries=${entries} /><//>`;
}

export function Audit({ params: { before } }) {
  const [opened, setOpened] = useState(null);
  const loaded = useLoad((signal) => loadPage(before, signal), [before], { everyMs: before ? undefined : REFRESH_MS });
  const page = { ...loaded, data: loaded.data?.entries.slice(0, PAGE_SIZE) };
  const unreachable = loaded.data?.unreachableServers;
  const columns = [
    { title: 'Time', class: 'muted nowrap', cell: ({ time }) => formatTime(time) },
    { title: 'Outcome', cell: (entry) => html`<${Outcome} entry=${entry} />` },
    { title: 'Action', class: 'mono nowrap', cell: ({ action }) => html`<div class="truncate">${action}</div>` },
    { title: 'Actor', class: 'nowrap', cell: ({ actor }) => html`<div class="truncate">${actor}</div>` },
    { title: 'Database', class: 'nowrap', cell: ({ database }) => database },
    { title: 'Details', class: 'muted admin-rest', cell: ({ details }) => html`<div class="truncate">${summaryOf(details)}</div>` },
    {
      title: 'Actions',
      class: 'actions',
      cell: (entry) => html`<${Button} kind="ghost" small icon="chevron-right" label="Details of ${entry.action}" onClick=${() => setOpened(entry)} />`,
    },
  ];
  const paging = html`
    ${before && html`<${Button} icon="chevron-left" href=${href(['admin', 'audit'])}>Newest<//>`}
    ${loaded.data?.entries.length > PAGE_SIZE && html`<${Button} icon="chevron-right" href=${href(['admin', 'audit'], { before: page.data.at(-1).id })}>Older<//>`}
  `;
  const empty = html`<${Empty} icon="list" title="Nothing has been recorded">Changes of keys, databases, indexes and settings appear here.<//>`;
  return html`
    <${Page} wide title="Audit log" description="Administrative acts, logins, exports and refused requests, the newest first." actions=${paging}>
      ${unreachable && html`<${Notice} tone="warning">Entries may be missing, because these servers did not respond: ${unreachable.join(', ')}.<//>`}
      <${ResourceTable} label="Audit log" resource=${page} columns=${columns} rowKey=${({ id }) => String(id)} empty=${empty} />
      ${opened && html`<${Entry} entry=${opened} onClose=${() => setOpened(null)} />`}
    <//>
  `;
}
