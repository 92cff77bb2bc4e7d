import { useMemo, useState } from 'preact/hooks';
import { formatCount } from '../format.js';
import { html } from '../html.js';
import { Button, JsonTree, JsonValue, Table } from '../ui/index.js';

const PAGE_ROWS = 100;
const MOST_COLUMNS = 100;

function RowTable({ rows }) {
  const names = useMemo(() => [...new Set(rows.flatMap(Object.keys))], [rows]);
  const columns = names.slice(0, MOST_COLUMNS).map((name) => ({
    title: name,
    class: 'mono nowrap',
    cell: (row) => Object.hasOwn(row, name) && html`<${JsonValue} value=${row[name]} bare limit=${80} />`,
  }));
  return html`
    <${Table} class="scroll" label="Result" columns=${columns} rows=${rows} />
    ${names.length > MOST_COLUMNS && html`<p class="query-pager muted">The table shows ${MOST_COLUMNS} of ${names.length} columns. JSON shows all.</p>`}
  `;
}

/** The rows of a result, a page at a time. */
export function Rows({ rows, asJson }) {
  const [wanted, setPage] = useState(0);
  const lastPage = Math.ceil(rows.length / PAGE_ROWS) - 1;
  const page = Math.min(wanted, lastPage); // a live result may have shrunk
  const first = page * PAGE_ROWS;
  const shown = useMemo(() => rows.slice(first, first + PAGE_ROWS), [rows, first]);
  return html`
    ${asJson
      ? html`<div class="scroll query-padded" role="group" aria-label="Result" tabindex="0"><${JsonTree} value=${shown} /></div>`
      : html`<${RowTable} rows=${shown} />`}
    ${lastPage > 0 &&
    html`
      <div class="query-pager row">
        <span class="muted grow">Rows ${formatCount(first + 1)} to ${formatCount(first + shown.length)}</span>
        <${Button} small disabled=${page === 0} onClick=${() => setPage(page - 1)}>Previous<//>
        <${Button} small disabled=${page === lastPage} onClick=${() => setPage(page + 1)}>Next<//>
      </div>
    `}
  `;
}
