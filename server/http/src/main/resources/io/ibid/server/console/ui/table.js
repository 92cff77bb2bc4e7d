import { classes, html } from '../html.js';

/**
 * @typedef {object} Column
 * @property {string} title
 * @property {function(*): *} cell the content for a row
 * @property {string} [class] `number` aligns right, `mono` has a fixed-width font, `nowrap` keeps one line, `actions` also hides the title
 */

/**
 * A table for up to some thousand rows, which scrolls sideways when it is too wide. Without rows it shows `empty` instead, if given.
 *
 * @param {{label: string, columns: Column[], rows: Array, rowKey?: function(*): string, empty?: *}} props
 */
export function Table({ label, columns, rows, rowKey, empty, class: extra }) {
  if (rows.length === 0 && empty) return empty;
  const title = (column) => (column.class === 'actions' ? html`<span class="visually-hidden">${column.title}</span>` : column.title);
  return html`
    <div class=${classes('table-box', extra)} role="group" aria-label=${label} tabindex="0">
      <table class="table">
        <thead>
          <tr>${columns.map((column) => html`<th scope="col" class=${column.class}>${title(column)}</th>`)}</tr>
        </thead>
        <tbody>
          ${rows.map(
            (row, index) => html`
              <tr key=${rowKey?.(row) ?? index}>${columns.map((column) => html`<td class=${column.class}>${column.cell(row)}</td>`)}</tr>
            `,
          )}
        </tbody>
      </table>
    </div>
  `;
}

/** Names with their values, given as `[name, value]`. A value that is null or undefined leaves its row out. */
export function Properties({ entries }) {
  const present = entries.filter(([, value]) => value !== undefined && value !== null);
  return html`<dl class="properties">${present.map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;
}
