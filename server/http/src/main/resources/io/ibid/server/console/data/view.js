// The Data view: the list of collections, and the chosen one.
import { useEffect, useState } from 'preact/hooks';
import { useQuery } from '../hooks.js';
import { html } from '../html.js';
import { href, navigate } from '../router.js';
import { can } from '../session.js';
import { Button, Loaded, SearchField, SideLink, SplitView, Workspace } from '../ui/index.js';
import { Collection, NoDocuments } from './collection.js';
import { InsertDialog } from './editor.js';

const COLLECTIONS = "SELECT name FROM system:collections WHERE datasource = 'default' ORDER BY name";
const COLLECTIONS_EVERY_MS = 2000;

function CollectionList({ names, current, onNew }) {
  const [search, setSearch] = useState('');
  const found = names.filter((name) => name.toLowerCase().includes(search.toLowerCase()));
  return html`
    <div class="data-side-heading">
      <h2 class="wide-only">Collections</h2>
      ${can('write') && html`<${Button} kind="ghost" small icon="plus" label="New collection" onClick=${onNew} />`}
    </div>
    <${SearchField} label="Find a collection" value=${search} onChange=${setSearch} />
    ${found.map((name) => html`<${SideLink} key=${name} icon="table" href=${href(['data', name])} current=${name === current}>${name}<//>`)}
  `;
}

export function DataView({ route }) {
  const collections = useQuery(COLLECTIONS, {}, { everyMs: COLLECTIONS_EVERY_MS });
  const [dialog, setDialog] = useState(null);
  const [current] = route.path;
  const listed = collections.data?.map(({ name }) => name) ?? [];
  useEffect(() => {
    if (!current && listed.length > 0 && !dialog) navigate(href(['data', listed[0]]), { replace: true });
  }, [current, listed[0], dialog]);

  /** Without a selection, the dialog asks for a collection. */
  const open = (Component, selection) => setDialog({ Component, selection });
  const names = current && !listed.includes(current) ? [...listed, current] : listed;
  const side = html`<${CollectionList} names=${names} current=${current} onNew=${() => open(InsertDialog)} />`;
  const noCollection = () => listed.length === 0 && html`<${NoDocuments} title="There are no collections yet" onOpen=${open} />`;
  return html`
    <${SplitView} label="Collections" side=${side}>
      ${current
        ? html`<${Collection} key=${current} collection=${current} params=${route.params} onOpen=${open} />`
        : html`<${Workspace} title="Data"><${Loaded} resource=${collections}>${noCollection}<//><//>`}
    <//>
    ${dialog && html`<${dialog.Component} selection=${dialog.selection} onClose=${() => setDialog(null)} />`}
  `;
}
