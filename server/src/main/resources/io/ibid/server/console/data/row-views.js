// The two forms of a window's rows: a table, and a list of JSON trees.
// Unchanged rows are rendered again on purpose. Markup that Preact skips is shared between successive trees, which then keep each other in memory.
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { classes, html } from '../html.js';
import { stringify, typeOf } from '../json.js';
import { Checkbox, Icon } from '../ui/index.js';
import { CellValue, DocumentTree } from './fields.js';
import { fieldOf, hasConflict, idText } from './rows.js';

const MOST_COLUMNS = 50;
const MEASURED_ROWS = 30;
const CHARACTER_PX = 7.3;
const CELL_PADDING_PX = 46;
const COLUMN_PX = { min: 96, max: 320 };
const MARK_COLUMN_PX = 40;

/**
 * @typedef {object} RowsProps
 * @property {import('./rows.js').Row[]} rows
 * @property {string} [openKey] of the document that is open beside the rows
 * @property {function(string): string} linkTo the link that opens a document
 * @property {?{keys: Set<string>, set: function(string[], boolean)}} marks the documents that are marked for deletion; null for a read-only key
 */

function widthOf(name, rows) {
  const lengths = rows.slice(0, MEASURED_ROWS).map((row) => stringify(fieldOf(row.document, name))?.length ?? 0);
  return Math.round(Math.min(COLUMN_PX.max, Math.max(COLUMN_PX.min, Math.max(name.length, ...lengths) * CHARACTER_PX + CELL_PADDING_PX)));
}

/** The widths of the columns by name, and how many fields have none. A column keeps its width, so that the table does not jitter. */
function useColumns(rows, sort) {
  const known = useRef(new Map());
  return useMemo(() => {
    const fields = new Set([sort, ...rows.flatMap((row) => Object.keys(row.document))]);
    fields.delete('_id');
    const names = ['_id', ...[...fields].slice(0, MOST_COLUMNS).sort()];
    if (names.length !== known.current.size || names.some((name) => !known.current.has(name))) {
      known.current = new Map(names.map((name) => [name, known.current.get(name) ?? widthOf(name, rows)]));
    }
    return { widths: known.current, omitted: Math.max(0, fields.size - MOST_COLUMNS) };
  }, [rows]);
}

/** Lights a row up when its document changes. */
function useFlash(row) {
  const element = useRef();
  const first = useRef(row);
  useEffect(() => {
    if (row === first.current || matchMedia('(prefers-reduced-motion: reduce)').matches) return undefined;
    first.current = null;
    const flash = element.current.animate([{ backgroundColor: 'var(--accent-soft)', offset: 0 }], 900);
    return () => flash.cancel();
  }, [row]);
  return element;
}

/** Only the row that last had the focus is a tab stop. The arrow keys lead to the others. */
function useTabStop(rows) {
  const [focused, setFocused] = useState();
  return [rows.some(({ key }) => key === focused) ? focused : rows[0]?.key, setFocused];
}

/** An id that is no string has the colour of its type, which tells 1 from "1". */
const Id = ({ id }) => html`<span class=${classes(typeof id !== 'string' && `json-${typeOf(id)}`)}>${idText(id)}</span>`;

function Mark({ row, marks, tabindex }) {
  const onChange = (isMarked) => marks.set([row.key], isMarked);
  return html`<${Checkbox} hideLabel label="Select ${idText(row.document._id)}" value=${marks.keys.has(row.key)} ...${{ tabindex, onChange }} />`;
}

function TableRow({ row, widths, marks, link, isOpen, tabindex, onFocus }) {
  const element = useFlash(row);
  const cell = (name) => html`
    <td key=${name} class=${classes(hasConflict(row, [name]) && 'has-conflict')}><${CellValue} row=${row} name=${name} value=${fieldOf(row.document, name)} /></td>
  `;
  function openUnlessSelecting(event) {
    if (!event.target.closest('a, .mark') && getSelection().isCollapsed) element.current.querySelector('a').click();
  }
  return html`
    <tr ref=${element} data-row class=${classes(isOpen && 'open')} onClick=${openUnlessSelecting} onfocusin=${onFocus}>
      ${marks && html`<td class="mark"><${Mark} ...${{ row, marks, tabindex }} /></td>`}
      <th scope="row"><a href=${link} tabindex=${tabindex} aria-current=${isOpen ? 'true' : undefined}><${Id} id=${row.document._id} /></a></th>
      ${[...widths.keys()].slice(1).map(cell)}
      <td />
    </tr>
  `;
}

function ColumnHeader({ name, width, selection, onSort }) {
  const order = name === selection.sort ? (selection.isDescending ? 'descending' : 'ascending') : undefined;
  return html`
    <th scope="col" aria-sort=${order} style=${{ width: `${width}px` }}>
      <button type="button" title="Sort by ${name}" onClick=${() => onSort(name, order === 'ascending')}>
        <span class="truncate">${name || '""'}</span>${order && html`<${Icon} name=${selection.isDescending ? 'arrow-down' : 'arrow-up'} size=${12} />`}
      </button>
    </th>
  `;
}

/** @param {RowsProps & {selection: object, onSort: function(string, boolean)}} props */
export function RowTable({ rows, selection, openKey, linkTo, marks, onSort }) {
  const { widths, omitted } = useColumns(rows, selection.sort);
  const [tabStop, setTabStop] = useTabStop(rows);
  const keys = rows.map(({ key }) => key);
  const minWidth = [...widths.values()].reduce((sum, width) => sum + width, (marks ? MARK_COLUMN_PX : 0) + (omitted > 0 ? COLUMN_PX.max : 0));
  return html`
    <table class="data-grid" style=${{ minWidth: `${minWidth}px` }}>
      <thead>
        <tr>
          ${marks &&
          html`
            <td class="mark" style=${{ width: `${MARK_COLUMN_PX}px` }}>
              <${Checkbox} hideLabel label="Select the loaded documents" value=${keys.every((key) => marks.keys.has(key))} onChange=${(all) => marks.set(keys, all)} />
            </td>
          `}
          ${[...widths].map(([name, width]) => html`<${ColumnHeader} key=${name} ...${{ name, width, selection, onSort }} />`)}
          <td class="faint">${omitted > 0 && `Open a document for ${omitted} more fields`}</td>
        </tr>
      </thead>
      <tbody>
        ${rows.map(
          (row) => html`
            <${TableRow}
              key=${row.key}
              ...${{ row, widths, marks }}
              link=${linkTo(row.key)}
              isOpen=${row.key === openKey}
              tabindex=${row.key === tabStop ? 0 : -1}
              onFocus=${() => setTabStop(row.key)}
            />
          `,
        )}
      </tbody>
    </table>
  `;
}

function TreeRow({ row, marks, link, isOpen }) {
  const element = useFlash(row);
  return html`
    <li ref=${element} data-row class=${classes(isOpen && 'open')}>
      <div class="row">
        ${marks && html`<${Mark} ...${{ row, marks }} />`}
        <a class="mono truncate" href=${link} aria-current=${isOpen ? 'true' : undefined}><${Id} id=${row.document._id} /></a>
      </div>
      <${DocumentTree} row=${row} openDepth=${1} />
    </li>
  `;
}

/** @param {RowsProps} props */
export function RowTrees({ rows, openKey, linkTo, marks }) {
  return html`
    <ul class="data-trees">
      ${rows.map((row) => html`<${TreeRow} key=${row.key} ...${{ row, marks }} link=${linkTo(row.key)} isOpen=${row.key === openKey} />`)}
    </ul>
  `;
}
