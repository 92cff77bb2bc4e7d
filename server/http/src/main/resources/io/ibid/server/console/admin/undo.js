// Finds a mistaken DELETE or UPDATE in the archive. The address holds either the search, or the chosen commits as `from` and `to`.
import { useState } from 'preact/hooks';
import { formatCount, formatTime, plural } from '../format.js';
import { useLoad } from '../hooks.js';
import { html } from '../html.js';
import { stringify } from '../json.js';
import { deviceHref } from '../mesh/labels.js';
import { href, setParams } from '../router.js';
import { can, identity } from '../session.js';
import { Button, Card, Empty, Notice, Page, TextField } from '../ui/index.js';
import { ResourceTable } from './parts.js';
import { findCommits } from './undo-api.js';
import { UndoPreview } from './undo-preview.js';

const RECENT_MS = 3600_000;

const ORIGINS = { server: 'A statement on the server', connector: 'PostgreSQL' };

/** Whether this key can undo a write. */
export const canUndo = () => identity().hasArchive && can('admin');

/** Returns the link to the preview of one commit's undo. */
export const undoHref = (commit) => href(['admin', 'undo'], { from: commit, to: commit });

const isoTime = (localTime) => (localTime ? new Date(localTime).toISOString() : undefined);
const listOf = (name) => (name ? [name] : undefined);

/** A form whose fields, given as `[name, properties]`, go into the address when it is submitted. */
function AddressForm({ fields, params, action, onSubmit }) {
  const [values, setValues] = useState(params);
  function submit(event) {
    event.preventDefault();
    setParams(values, { replace: false });
    onSubmit?.();
  }
  const field = ([name, properties]) => html`<${TextField} ...${properties} value=${values[name] ?? ''} onChange=${(value) => setValues({ ...values, [name]: value })} />`;
  return html`<${Card}><form class="admin-question" onSubmit=${submit}>${fields.map(field)}<${Button} type="submit">${action}<//></form><//>`;
}

const COLLECTION_FIELD = ['collection', { label: 'Collection', placeholder: 'All', mono: true }];
const SEARCH_FIELDS = [
  ['since', { label: 'Since', type: 'datetime-local', required: true }],
  ['until', { label: 'Until', type: 'datetime-local' }],
  COLLECTION_FIELD,
];
const SPAN_FIELDS = [
  ['from', { label: 'First commit', type: 'number', min: 1, required: true }],
  ['to', { label: 'Last commit', type: 'number', min: 1, required: true }],
  ['origin', { label: 'Origin', placeholder: 'server, connector or all', mono: true }],
  COLLECTION_FIELD,
];

function Origin({ origin, peerKey }) {
  return ORIGINS[origin] ?? (peerKey ? html`<a href=${deviceHref(peerKey)}>Device ${origin}</a>` : `Device ${origin}`);
}

function columnsFor(collection) {
  const count = (title, name) => ({ title, class: 'number', cell: (commit) => commit[name] > 0 && formatCount(commit[name]) });
  function previewLink({ commit, origin, deleted, updated }) {
    const link = href(['admin', 'undo'], { from: commit, to: commit, origin, collection });
    return deleted + updated > 0 && html`<${Button} small href=${link} aria-label="Preview the undo of commit ${commit}">Preview<//>`;
  }
  return [
    { title: 'Commit', class: 'mono', cell: ({ commit }) => String(commit) },
    { title: 'Time', class: 'muted nowrap', cell: ({ time }) => formatTime(time) },
    { title: 'Origin', class: 'nowrap', cell: (commit) => html`<${Origin} ...${commit} />` },
    { title: 'Collections', class: 'mono', cell: ({ collections }) => collections.join(', ') },
    count('Deleted', 'deleted'),
    count('Updated', 'updated'),
    count('Inserted', 'inserted'),
    { title: 'Actions', class: 'actions', cell: previewLink },
  ];
}

function Search({ params }) {
  const [recently] = useState(() => formatTime(Date.now() - RECENT_MS).replace(' ', 'T').slice(0, -':00'.length));
  const { since = recently, until, collection } = params;
  const load = async (signal) => findCommits({ from: isoTime(since), to: isoTime(until), collections: listOf(collection) }, signal);
  const found = useLoad(load, [since, until, collection]);
  const { earliest, span, commits, skippedMemberships = [] } = found.data ?? {};
  const empty = html`<${Empty} icon="search" title="No commit has changed a document in this time" />`;
  return html`
    <${AddressForm} key=${stringify(params)} fields=${SEARCH_FIELDS} params=${{ since, until, collection }} action="Find commits" onSubmit=${found.reload} />
    ${earliest && html`<${Notice}>The archive begins at ${formatTime(earliest)}.<//>`}
    ${skippedMemberships.length > 0 && html`<${Notice}>Permissions depend on ${skippedMemberships.join(', ')}. Such a collection is listed only if you name it.<//>`}
    ${span?.commits > commits?.length && html`<${Notice}>These are the largest of ${plural(span.commits, 'commit')}. Narrow the time or the collection to see others.<//>`}
    <${ResourceTable} label="Commits" resource=${{ ...found, data: commits?.toReversed() }} columns=${columnsFor(collection)} rowKey=${({ commit }) => String(commit)} empty=${empty} />
  `;
}

function Span({ params }) {
  const { from, to = from, origin, collection } = params;
  const request = { from: Number(from), to: Number(to), origins: listOf(origin), collections: listOf(collection) };
  return html`
    <${AddressForm} fields=${SPAN_FIELDS} params=${{ from, to, origin, collection }} action="Preview" />
    <${UndoPreview} request=${request} />
  `;
}

function Content({ params }) {
  if (identity().hasArchive) return params.from ? html`<${Span} key=${stringify(params)} params=${params} />` : html`<${Search} params=${params} />`;
  const remedy = identity().kind === 'server' ? 'Start the server with --archive. Until then, only a backup has earlier values.' : "Use the console of this peer's server.";
  return html`<${Card} flush><${Empty} icon="archive" title="An undo needs an archive">${remedy}<//><//>`;
}

export function Undo({ params }) {
  const back = params.from && html`<${Button} icon="chevron-left" href=${href(['admin', 'undo'])}>Recent commits<//>`;
  return html`
    <${Page} wide title="Undo" description="Takes back a mistaken DELETE or UPDATE, and keeps the work that devices have done meanwhile." actions=${back}>
      <${Content} params=${params} />
    <//>
  `;
}
