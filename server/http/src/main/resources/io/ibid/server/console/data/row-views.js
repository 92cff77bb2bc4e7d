// Shows a window's rows as a list of JSON trees. Also has the parts that these rows share with those of the grid.
import { useEffect, useRef } from 'preact/hooks';
import { classes, html } from '../html.js';
import { typeOf } from '../json.js';
import { Checkbox } from '../ui/index.js';
import { DocumentTree } from './fields.js';
import { idText } from './rows.js';

/**
 * @typedef {object} RowsProps
 * @property {import('./rows.js').Row[]} rows
 * @property {string} [openKey] of the document that is open beside the rows
 * @property {function(string): string} linkTo the link that opens a document
 * @property {?{keys: Set<string>, set: function(string[], boolean)}} marks the documents that are marked for deletion; null for a read-only key
 */

/** Highlights a row briefly when its document changes. */
export function useFlash(row) {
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

/** Shows an id. An id that is not a string has the colour of its type, which distinguishes 1 from "1". */
export const Id = ({ id }) => html`<span class=${classes(typeof id !== 'string' && `json-${typeOf(id)}`)}>${idText(id)}</span>`;

export function Mark({ row, marks, tabindex }) {
  const onChange = (isMarked) => marks.set([row.key], isMarked);
  return html`<${Checkbox} hideLabel label="Select ${idText(row.document._id)}" value=${marks.keys.has(row.key)} ...${{ tabindex, onChange }} />`;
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
