// The documents of one selection, with the bar below them.
import { useEffect, useRef, useState } from 'preact/hooks';
import { execute } from '../api.js';
import { quote, quotePath, UNDECLARED } from '../dql.js';
import { plural } from '../format.js';
import { useAction, useLoad, useQuery } from '../hooks.js';
import { html } from '../html.js';
import { isEqual } from '../json.js';
import { href, setParams } from '../router.js';
import { can, identity } from '../session.js';
import { Button, ColumnsMenu, confirm, Empty, ErrorNotice, Loaded, Loading, Notice, toast, useColumnLayout } from '../ui/index.js';
import { fieldNames, Grid } from './grid.js';
import { RowTrees } from './row-views.js';
import { useRowWindow } from './row-window.js';
import { decodeKey, idText, pathText } from './rows.js';
import { Scroller } from './scroller.js';
import { useSearch } from './search.js';
import { conditionOf, describeFilterError } from './statements.js';
import { deleteDocuments } from './writes.js';

const COUNT_EVERY_MS = 1000;

/** Above this many documents, sorting or searching without an index is slow, and the view says so. */
const UNINDEXED_DOCUMENTS = 50_000;

/**
 * Returns the size of the collection, which the database knows without a scan. Restricted permissions would need a
 * scan, so they get no count.
 */
function useCount(collection) {
  const count = async (signal) => (await execute(`SELECT ${UNDECLARED} COUNT(*) AS n FROM ${quote(collection)}`, {}, { signal })).items[0].n;
  return useLoad(async (signal) => (identity().isRestricted ? undefined : count(signal)), [collection], { everyMs: COUNT_EVERY_MS }).data;
}

/** Explains in its children why an index would help, and offers to run the statement that creates it. */
function IndexAdvice({ statement, onCreated, children }) {
  const create = useAction(async () => {
    await execute(statement);
    onCreated();
  });
  return html`
    <div class="data-advice">
      <${Notice}>${children}<//>
      ${can('admin') && html`<${Button} icon="bolt" busy=${create.isBusy} onClick=${create.run}>Create index<//>`}
      <${ErrorNotice} error=${create.error} />
    </div>
  `;
}

function SortAdvice({ collection, sort, count }) {
  const indexes = useQuery('SELECT fields FROM system:indexes WHERE `collection` = :collection AND kind IS MISSING', { collection });
  if (!indexes.data || indexes.data.some(({ fields }) => isEqual(fields[0].key, [sort]))) return null;
  return html`
    <${IndexAdvice} statement="CREATE INDEX ${quote(`by_${sort}`)} ON ${quote(collection)} (${quote(sort)})" onCreated=${indexes.reload}>
      Without an index, sorting by <code>${sort}</code> reads all ${plural(count, 'document')} for each page.
    <//>
  `;
}

function SearchAdvice({ collection, search, count, onCreated }) {
  if (search.isIndexed || !search.paths?.length) return null;
  return html`
    <${IndexAdvice} statement="CREATE FULLTEXT INDEX by_words ON ${quote(collection)} (${search.paths.map(quotePath).join(', ')})" onCreated=${onCreated}>
      Without a full-text index, a search may read all ${plural(count, 'document')}.
    <//>
  `;
}

/** Returns the `marks` of row-views.js. A new search clears them, and a document loses its mark if the page has all documents but that one. */
function useMarks(search, page) {
  const [keys, setKeys] = useState(new Set());
  useEffect(() => setKeys((old) => (old.size > 0 ? new Set() : old)), [search]);
  useEffect(() => {
    if (page?.isFirst && page.isLast) setKeys((old) => (old.size > 0 ? new Set(page.rows.map(({ key }) => key).filter((key) => old.has(key))) : old));
  }, [page]);
  const set = (changed, isMarked) => setKeys((old) => new Set(isMarked ? [...old, ...changed] : [...old].filter((key) => !changed.includes(key))));
  return can('write') ? { keys, set } : null;
}

/**
 * Resolves to whether documents were deleted.
 *
 * @param {import('./statements.js').Selection} selection a document that has left it meanwhile stays
 */
export function confirmDeletion(selection, keys) {
  const consequence = identity().hasArchive ? '. An administrator can take it back under Admin, Undo.' : ', and cannot be undone.';
  async function onConfirm() {
    const deleted = await deleteDocuments(selection, keys);
    toast(`Deleted ${plural(deleted, 'document')}${deleted < keys.length ? `, and left ${keys.length - deleted} that had changed or may not be written` : ''}`);
  }
  return confirm({
    title: `Delete ${plural(keys.length, 'document')}?`,
    message: `This deletes ${keys.length === 1 ? idText(decodeKey(keys[0]).value) : 'them'} from ${selection.collection} on every device${consequence}`,
    action: 'Delete',
    onConfirm,
  });
}

function MarkActions({ selection, marks }) {
  const keys = [...marks.keys];
  const clear = () => marks.set(keys, false);
  return html`
    <span>${keys.length} selected</span>
    <${Button} small icon="trash" onClick=${async () => (await confirmDeletion(selection, keys)) && clear()}>Delete selected<//>
    <${Button} small kind="ghost" onClick=${clear}>Clear<//>
  `;
}

function describeSize(page, count, isFiltered) {
  if (page.isFirst && page.isLast) return plural(page.rows.length, isFiltered ? 'matching document' : 'document');
  if (count === undefined) return '';
  return isFiltered ? `Filtered from ${plural(count, 'document')}` : plural(count, 'document');
}

const describeSearch = ({ paths }) => (paths.length > 0 ? `Searching in ${paths.map(pathText).join(', ')}` : 'The first documents have no text to search');

/** The position is in the address as `at` and `atValue`, the cursor of the first visible row. */
const cursorIn = ({ at, atValue = '' }) => (at ? { id: at, value: atValue } : null);

/**
 * Returns a function that writes a cursor into the address. If the address changes in another way, as by the back
 * button, the window moves.
 */
function usePositionInAddress(params, rowWindow) {
  const written = useRef(cursorIn(params));
  useEffect(() => {
    if (isEqual(cursorIn(params), written.current)) return;
    written.current = cursorIn(params);
    rowWindow.moveTo(written.current, 'top');
  }, [params.at, params.atValue]);
  return (cursor) => {
    if (isEqual(cursor, written.current)) return;
    written.current = cursor;
    setParams({ at: cursor?.id, atValue: cursor?.value });
  };
}

/** The key of this component must change with the selection. `empty` is shown for a collection without documents. */
export function Documents({ selection, outline, typed, params, empty }) {
  const { collection, sort } = selection;
  const { search, ...searchFields } = useSearch(selection, typed);
  const rowWindow = useRowWindow({ ...selection, search }, outline, cursorIn(params));
  const onSettle = usePositionInAddress(params, rowWindow);
  const count = useCount(collection);
  const marks = useMarks(search, rowWindow.page.data);
  const layout = useColumnLayout(collection);
  const isFiltered = conditionOf(selection) !== '' || search !== null;
  const resource = searchFields.error ? searchFields : rowWindow.page;
  const { error } = resource;

  function show(page) {
    if (page.isFirst && page.rows.length === 0) {
      if (!isFiltered) return rowWindow.isLoading ? html`<${Loading} />` : empty;
      const action = html`<${Button} onClick=${() => setParams({ search: null, filter: null, conflicts: null }, { replace: false })}>Show all documents<//>`;
      const explanation = search?.paths ? `${describeSearch(search)}.` : 'Those that come to match appear here at once.';
      return html`<${Empty} icon="search" title="No document matches" action=${action}>${explanation}<//>`;
    }
    const isGrid = params.as !== 'tree';
    const fields = fieldNames(page.rows, sort);
    const status = html`
      ${isGrid && html`<${ColumnsMenu} names=${fields} layout=${layout} />`}
      <div class="row grow">
        ${marks?.keys.size > 0 ? html`<${MarkActions} selection=${{ ...selection, search }} marks=${marks} />` : html`<span class="muted">${describeSize(page, count, isFiltered)}</span>`}
        ${search?.paths && html`<span class="faint truncate wide-only">· ${describeSearch(search)}</span>`}
        ${isGrid && marks?.keys.size === 0 && !params.id && !search && html`<span class="faint wide-only">· Double-click a cell to change it</span>`}
      </div>
    `;
    const linkTo = (id) => href(['data', collection], { ...params, id });
    const onSort = (name, isDescending) =>
      setParams({ sort: name === '_id' ? null : name, order: isDescending ? 'desc' : null, at: null, atValue: null }, { replace: false });
    return html`
      <${Scroller} ...${{ rowWindow, page, sort, status, onSettle }}>
        <${isGrid ? Grid : RowTrees} rows=${page.rows} openKey=${params.id} ...${{ fields, layout, selection, linkTo, marks, onSort }} />
      <//>
    `;
  }

  // A statement's error is shown in a fixed-width font, because its last line points at the place.
  const isInvalidFilter = selection.filter && error?.code?.startsWith('query/') && !error.isForbidden;
  return html`
    <div class="data-documents">
      ${sort !== '_id' && count > UNINDEXED_DOCUMENTS && html`<${SortAdvice} ...${{ collection, sort, count }} />`}
      ${search && count > UNINDEXED_DOCUMENTS && html`<${SearchAdvice} ...${{ collection, search, count }} onCreated=${searchFields.reload} />`}
      ${isInvalidFilter
        ? html`<div class="data-advice"><${Notice} tone="danger" title="The filter cannot be applied"><pre>${describeFilterError(error, selection.filter)}</pre><//></div>`
        : html`<${Loaded} resource=${resource}>${show}<//>`}
    </div>
  `;
}
