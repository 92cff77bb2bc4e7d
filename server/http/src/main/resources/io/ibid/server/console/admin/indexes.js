import { useState } from 'preact/hooks';
import { execute } from '../api.js';
import { quote, quotePath } from '../dql.js';
import { useQuery } from '../hooks.js';
import { html } from '../html.js';
import { href } from '../router.js';
import { can } from '../session.js';
import { Badge, Button, CodeBlock, Empty, FormDialog, Page, Progress, Select, TextField, toast } from '../ui/index.js';
import { RemoveButton, ResourceTable } from './parts.js';

/** How often the list is reloaded, to show the progress of an index build. */
const REFRESH_MS = 1000;

const NEW_KEY = { path: '', direction: 'ASC' };
const DIRECTIONS = [
  { value: 'ASC', label: 'Ascending' },
  { value: 'DESC', label: 'Descending' },
];

/** By `kind` of `system:indexes`, which an ordered index lacks. */
const KINDS = [
  { value: 'ordered', label: 'Ordered', hint: 'For comparisons, sorting and joins.' },
  { value: 'fulltext', label: 'Full-text', hint: 'For MATCH, and for the search box of the Data view.' },
  { value: 'array', label: 'Array', hint: 'For array_contains and IN, on one field that holds an array.' },
];

const kindOf = (value = 'ordered') => KINDS.find((kind) => kind.value === value);

function KeyFields({ kind, keys, onChange }) {
  const change = (index, changes) => onChange(keys.with(index, { ...keys[index], ...changes }));
  return html`
    <fieldset class="admin-index-keys">
      <legend>Fields</legend>
      ${keys.map(
        ({ path, direction }, index) => html`
          <div class="row">
            <${TextField} class="grow" label="Field ${index + 1}" hideLabel placeholder="engine.fuel" mono required value=${path} onChange=${(text) => change(index, { path: text })} />
            ${kind === 'ordered' &&
            html`<${Select} label="Order of field ${index + 1}" hideLabel options=${DIRECTIONS} value=${direction} onChange=${(chosen) => change(index, { direction: chosen })} />`}
            <${Button} kind="ghost" icon="close" label="Remove field ${index + 1}" disabled=${keys.length === 1} onClick=${() => onChange(keys.toSpliced(index, 1))} />
          </div>
        `,
      )}
      ${kind !== 'array' && html`<${Button} small icon="plus" onClick=${() => onChange([...keys, NEW_KEY])}>Add a field<//>`}
    </fieldset>
  `;
}

function keyText(kind, { path, direction }) {
  const field = quotePath(path.split('.'));
  return { ordered: `${field} ${direction}`, fulltext: field, array: `DISTINCT ${field}` }[kind];
}

/** @param {{indexes: object[]}} props the current rows of `system:indexes`, which show the progress of the build */
function NewIndex({ indexes, onCreated, onClose }) {
  const collections = useQuery('SELECT name FROM system:collections').data ?? [];
  const [collection, setCollection] = useState('');
  const [kind, setKind] = useState('ordered');
  const [typedKeys, setKeys] = useState([NEW_KEY]);
  const keys = kind === 'array' ? typedKeys.slice(0, 1) : typedKeys;
  const [name, setName] = useState('');
  const suggestedName = `${kind === 'fulltext' ? 'words_of' : 'by'}_${keys.map(({ path }) => path.replaceAll(/\W+/g, '_')).join('_')}`;
  const fields = keys.map((key) => keyText(kind, key));
  const statement = `CREATE ${kind === 'fulltext' ? 'FULLTEXT ' : ''}INDEX ${quote(name || suggestedName)}\nON ${quote(collection)} (${fields.join(', ')})`;
  const build = indexes.find(({ _id, state }) => state && _id === `${collection}.${name || suggestedName}`);
  async function create() {
    await execute(statement);
    toast(`Created the index ${name || suggestedName}`);
    onCreated();
  }
  return html`
    <${FormDialog} title="New index" action="Create index" onSubmit=${create} onClose=${onClose}>
      <${TextField} label="Collection" list="admin-collections" mono required autofocus value=${collection} onChange=${setCollection} />
      <datalist id="admin-collections">${collections.map((each) => html`<option value=${each.name} />`)}</datalist>
      <${Select} label="Kind" options=${KINDS} hint=${kindOf(kind).hint} value=${kind} onChange=${setKind} />
      <${KeyFields} kind=${kind} keys=${keys} onChange=${setKeys} />
      <${TextField} label="Name" placeholder=${suggestedName} mono value=${name} onChange=${setName} />
      ${collection && keys.every(({ path }) => path) && html`<${CodeBlock} label="Statement" text=${statement} />`}
      ${build && html`<${Progress} label="Building the index" value=${build.progress} max=${1} />`}
    <//>
  `;
}

/** An index's `_id` is its collection, a dot and its name. */
const nameOf = (index) => index._id.slice(index.collection.length + 1);

const fieldsOf = (index) => index.fields.map(({ key, direction }) => key.join('.') + (direction === 'desc' ? ' DESC' : '')).join(', ');

function Status({ index }) {
  if (!index.state) return html`<${Badge} tone="success" dot>Ready<//>`;
  return html`<${Badge} tone="warning" dot>Building, ${Math.floor(index.progress * 100)}%<//>`;
}

export function Indexes() {
  const [isCreating, setCreating] = useState(false);
  const indexes = useQuery('SELECT * FROM system:indexes ORDER BY _id', {}, { everyMs: REFRESH_MS });
  const drop = (index) => html`
    <${RemoveButton}
      label="Drop ${nameOf(index)}"
      title="Drop the index ${nameOf(index)}?"
      message="Queries on ${index.collection} that use it become slower, and joins that need it fail. The documents stay."
      action="Drop index"
      done="Dropped the index ${nameOf(index)}"
      onConfirm=${() => execute(`DROP INDEX ${quote(nameOf(index))} ON ${quote(index.collection)}`)}
      onRemoved=${indexes.reload}
    />
  `;
  const columns = [
    { title: 'Name', cell: (index) => html`<strong>${nameOf(index)}</strong>` },
    { title: 'Collection', cell: ({ collection }) => html`<a href=${href(['data', collection])}>${collection}</a>` },
    { title: 'Kind', cell: (index) => kindOf(index.kind).label },
    { title: 'Fields', class: 'mono', cell: fieldsOf },
    { title: 'Status', cell: (index) => html`<${Status} index=${index} />` },
    ...(can('admin') ? [{ title: 'Actions', class: 'actions', cell: drop }] : []),
  ];
  const empty = html`<${Empty} icon="bolt" title="No indexes yet">The Query view suggests an index when a statement would be faster with one.<//>`;
  return html`
    <${Page}
      title="Indexes"
      description="An index speeds up filters, searches, sorting and joins here. It is not synced to other peers."
      actions=${can('admin') && html`<${Button} kind="primary" icon="plus" onClick=${() => setCreating(true)}>New index<//>`}
    >
      <${ResourceTable} label="Indexes" resource=${indexes} columns=${columns} rowKey=${({ _id }) => _id} empty=${empty} />
      ${isCreating && html`<${NewIndex} indexes=${indexes.data ?? []} onCreated=${indexes.reload} onClose=${() => setCreating(false)} />`}
    <//>
  `;
}
