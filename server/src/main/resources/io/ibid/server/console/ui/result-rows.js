import { useMemo, useState } from 'preact/hooks';
import { formatCount } from '../format.js';
import { html } from '../html.js';
import { Button } from './button.js';
import { JsonTree, JsonValue } from './json-tree.js';
import { Table } from './table.js';

const PAGE_ROWS = 100;
const MOST_COLUMNS = 100;

function RowTable({ rows }) {
  const names = useMemo(() => [...new Set(rows.flatMap(Object.keys))], [rows]);
  const columns = names.slice(0, MOST_COLUMNS).map((name) => ({
    title: name,
    class: 'mono nowrap',
    cell: (row) => Object.hasOwn(row, name) && html`<${JsonValue} value=${row[name]} bare />`,
  }));
  return html`
    <${Table} class="scroll result-table" label="Result" columns=${columns} rows=${rows} />
    ${names.length > MOST_COLUMNS && html`<p class="result-bar muted">The table shows ${MOST_COLUMNS} of ${names.length} columns.</p>`}
  `;
}

/** The rows of a statement's result, a page at a time. */
export function ResultRows({ rows, asJson }) {
  const [wanted, setPage] = useState(0);
  const lastPage = Math.ceil(rows.length / PAGE_ROWS) - 1;
  const page = Math.min(wanted, lastPage); // a live result may have shrunk
  const first = page * PAGE_ROWS;
  const shown = useMemo(() => rows.slice(first, first + PAGE_ROWS), [rows, first]);
  return html`
    ${asJson
      ? html`<div class="scroll result-json" role="group" aria-label="Result" tabindex="0"><${JsonTree} value=${shown} /></div>`
      : html`<${RowTable} rows=${shown} />`}
    ${lastPage > 0 &&
    html`
      <div class="result-bar row">
        <span class="muted grow">Rows ${formatCount(first + 1)} to ${formatCount(first + shown.length)}</span>
        <${Button} kind="ghost" small icon="chevron-left" label="Previous page" disabled=${page === 0} onClick=${() => setPage(page - 1)} />
        <${Button} kind="ghost" small icon="chevron-right" label="Next page" disabled=${page === lastPage} onClick=${() => setPage(page + 1)} />
      </div>
    `}
  `;
}
