// A window's rows as a grid, whose cells are reached with the arrow keys and edited in place.
// Unchanged rows are rendered again on purpose. Markup that Preact skips is shared between successive trees, which then keep each other in memory.
import { useRef, useState } from 'preact/hooks';
import { classes, html } from '../html.js';
import { fieldOf } from '../json.js';
import { can } from '../session.js';
import { cellText, cellTooltip, Checkbox, ColumnResizer, fitWidth, Icon, isUuid, readingRank } from '../ui/index.js';
import { CellEditor } from './cell-editor.js';
import { columnType } from './cell-types.js';
import { CellValue } from './fields.js';
import { Id, Mark, useFlash } from './row-views.js';
import { hasConflict, hiddenType } from './rows.js';

const MOST_COLUMNS = 50;
const MARK_COLUMN_PX = 40;
const NOTE_COLUMN_PX = 320;
/** The id column may be wide, because ids often differ only at their end. */
const ID_COLUMN_PX_MAX = 560;

/** Returns the names of the rows' fields and of the sort field, without `_id`. */
export function fieldNames(rows, sort) {
  const fields = new Set([sort, ...rows.flatMap((row) => Object.keys(row.document))]);
  fields.delete('_id');
  return [...fields].sort();
}

const valuesOf = (rows, name) => rows.map((row) => fieldOf(row.document, name));

/** Returns the names with text first. A column keeps the rank of its first values, so that it stays in its place. */
function useReadingOrder(names, rows) {
  const ranks = useRef(new Map());
  const rank = (name) => readingRank(name, valuesOf(rows.filter((row) => hiddenType(row, [name]) !== 'BINARY'), name));
  ranks.current = new Map(names.map((name) => [name, ranks.current.get(name) ?? rank(name)]));
  return names.toSorted((a, b) => ranks.current.get(a) - ranks.current.get(b));
}

/**
 * Returns the widths of the columns by name. A column keeps the width that fitted its first values, so that the table
 * does not jitter.
 */
function useWidths(names, rows, layout) {
  const fitted = useRef(new Map());
  const fit = (name) => fitWidth(`${name} ${columnType(name, rows) ?? ''}`, valuesOf(rows, name), name === '_id' ? ID_COLUMN_PX_MAX : undefined);
  fitted.current = new Map(names.map((name) => [name, fitted.current.get(name) ?? fit(name)]));
  return new Map(names.map((name) => [name, layout.widths.get(name) ?? fitted.current.get(name)]));
}

const focusCell = (cell) => (cell?.querySelector('a, input') ?? cell)?.focus();

/** Returns the cell to which a key moves the focus. The last cell of a row is a filler, and is skipped. */
function neighbourOf(cell, key) {
  const row = cell.parentElement;
  const cells = [...row.cells].slice(0, -1);
  return {
    ArrowLeft: cells[cell.cellIndex - 1],
    ArrowRight: cells[cell.cellIndex + 1],
    ArrowUp: row.previousElementSibling?.cells[cell.cellIndex],
    ArrowDown: row.nextElementSibling?.cells[cell.cellIndex],
    Home: cells[0],
    End: cells.at(-1),
  }[key];
}

function moveFocus(event) {
  if (!/^(Arrow|Home$|End$)/.test(event.key) || event.altKey) return;
  event.preventDefault();
  focusCell(neighbourOf(event.target.closest('th, td'), event.key));
}

/** `stop` is the name of the cell that is the grid's tab stop, and `editor` the open editor with its `name`, if they are in this row. */
function GridRow({ row, names, marks, link, isOpen, stop, editor, onFocus, onEdit }) {
  const element = useFlash(row);
  const open = () => element.current.querySelector('a').click();
  const isEditable = (name) => can('write') && hiddenType(row, [name]) !== 'ATTACHMENT';
  function onKeyDown(event, name) {
    const isControl = event.ctrlKey || event.metaKey;
    if (isControl && event.key === 'c' && getSelection().isCollapsed) navigator.clipboard?.writeText(cellText(fieldOf(row.document, name)) ?? '');
    if (event.key !== 'Enter' && event.key !== 'F2') return;
    event.preventDefault();
    if (isEditable(name)) onEdit(name);
    else open();
  }
  function cell(name) {
    const value = fieldOf(row.document, name);
    const isEdited = editor?.name === name;
    return html`
      <td
        key=${name}
        class=${classes(hasConflict(row, [name]) && 'has-conflict', isEdited && 'editing')}
        title=${isEdited ? undefined : cellTooltip(value)}
        tabindex=${name === stop ? 0 : -1}
        onFocus=${() => onFocus(name)}
        onKeyDown=${(event) => onKeyDown(event, name)}
        onDblClick=${() => isEdited || (isEditable(name) ? onEdit(name) : open())}
      >
        <${CellValue} ...${{ row, name, value }} />${isEdited && editor.markup}
      </td>
    `;
  }
  return html`
    <tr ref=${element} data-row class=${classes(isOpen && 'open')}>
      ${marks && html`<td class="mark"><${Mark} ...${{ row, marks }} tabindex=${-1} /></td>`}
      <th scope="row" class=${classes(isUuid(row.document._id) && 'generated')} title=${cellTooltip(row.document._id)} onClick=${(event) => event.target.closest('a') || !getSelection().isCollapsed || open()}>
        <a href=${link} tabindex=${stop === '_id' ? 0 : -1} aria-current=${isOpen ? 'true' : undefined} onFocus=${() => onFocus('_id')}><${Id} id=${row.document._id} /></a>
      </th>
      ${names.map(cell)}
      <td onClick=${open} />
    </tr>
  `;
}

function ColumnHeader({ name, width, rows, selection, layout, tabindex, onSort }) {
  const order = name === selection.sort ? (selection.isDescending ? 'descending' : 'ascending') : undefined;
  const isList = selection.lists?.includes(name) ?? false;
  const sort = isList ? undefined : () => onSort(name, order === 'ascending');
  return html`
    <th scope="col" aria-sort=${order} style=${{ width: `${width}px` }}>
      <button type="button" title=${isList ? 'A list cannot be sorted' : `Sort by ${name}`} data-type=${columnType(name, rows)} tabindex=${tabindex} onClick=${sort}>
        <span class="truncate">${name || '""'}</span>${order && html`<${Icon} name=${selection.isDescending ? 'arrow-down' : 'arrow-up'} size=${12} />`}
      </button>
      <${ColumnResizer} ...${{ name, width, layout, tabindex }} values=${() => valuesOf(rows, name)} />
    </th>
  `;
}

/** Only the cell that last had the focus is a tab stop, with the controls in its column's header. */
function useTabStop(rows, names) {
  const [{ key, name }, setFocused] = useState({});
  return [{ key: rows.some((row) => row.key === key) ? key : rows[0]?.key, name: names.includes(name) ? name : '_id' }, setFocused];
}

/** Returns the cell that is being edited, as `{key, name, markup}`, and a function that begins an edit. */
function useCellEditor(collection, rows, names) {
  const [edit, setEdit] = useState(null);
  const row = names.includes(edit?.name) && rows.find(({ key }) => key === edit.key);
  if (edit && !row) setEdit(null);
  function onClose(step) {
    const cell = document.activeElement.closest('.editing');
    if (cell === edit.cell) focusCell(neighbourOf(cell, { 1: 'ArrowRight', [-1]: 'ArrowLeft' }[step]) ?? cell);
    setEdit((current) => (current === edit ? null : current));
  }
  const markup = row && html`<${CellEditor} ...${{ collection, row, rows, onClose }} name=${edit.name} />`;
  return [row ? { ...edit, markup } : null, (key, name) => setEdit({ key, name, cell: document.activeElement })];
}

/** @param {import('./row-views.js').RowsProps & {selection: object, fields: string[], layout: object, onSort: function(string, boolean)}} props */
export function Grid({ rows, fields, layout, selection, openKey, linkTo, marks, onSort }) {
  const visible = useReadingOrder(fields, rows).filter((name) => !layout.hidden.has(name));
  const names = visible.slice(0, MOST_COLUMNS);
  const omitted = visible.length - names.length;
  const widths = useWidths(['_id', ...names], rows, layout);
  const [stop, setStop] = useTabStop(rows, names);
  const [editor, beginEdit] = useCellEditor(selection.collection, rows, names);
  const keys = rows.map(({ key }) => key);
  const markWidth = marks ? MARK_COLUMN_PX : 0;
  const minWidth = [...widths.values()].reduce((sum, width) => sum + width, markWidth + (omitted > 0 ? NOTE_COLUMN_PX : 0));
  const style = { minWidth: `${minWidth}px`, '--mark-width': `${markWidth}px`, '--id-width': `${widths.get('_id')}px` };
  const header = ([name, width]) => html`<${ColumnHeader} key=${name} ...${{ name, width, rows, selection, layout, onSort }} tabindex=${name === stop.name ? 0 : -1} />`;
  return html`
    <table class="data-grid" role="grid" aria-label=${selection.collection} aria-readonly=${String(!can('write'))} style=${style}>
      <thead>
        <tr>
          ${marks &&
          html`
            <td class="mark" style=${{ width: `${MARK_COLUMN_PX}px` }}>
              <${Checkbox} hideLabel label="Select the loaded documents" value=${keys.every((key) => marks.keys.has(key))} onChange=${(all) => marks.set(keys, all)} />
            </td>
          `}
          ${[...widths].map(header)}
          <td class="faint">${omitted > 0 && `Open a document for ${omitted} more fields`}</td>
        </tr>
      </thead>
      <tbody onKeyDown=${moveFocus}>
        ${rows.map(
          (row) => html`
            <${GridRow}
              key=${row.key}
              ...${{ row, names, marks }}
              link=${linkTo(row.key)}
              isOpen=${row.key === openKey}
              stop=${row.key === stop.key ? stop.name : undefined}
              editor=${row.key === editor?.key ? editor : undefined}
              onFocus=${(name) => setStop({ key: row.key, name })}
              onEdit=${(name) => beginEdit(row.key, name)}
            />
          `,
        )}
      </tbody>
    </table>
  `;
}
