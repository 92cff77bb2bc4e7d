import { useState } from 'preact/hooks';
import { formatCount, formatDuration, plural } from '../../format.js';
import { useLoad } from '../../hooks.js';
import { html } from '../../html.js';
import { Button, Card, Empty, ErrorNotice, Forbidden, JsonValue, Notice, Table, TextField } from '../../ui/index.js';
import { asList, asObject, asText } from './facts.js';
import { runOn, whyUnreachable } from './remote.js';

const MOST_ROWS = 200;
const MOST_COLUMNS = 30;
const FIRST_STATEMENT = 'SELECT * FROM system:collections';

function Result({ items, warnings, elapsedMs }) {
  const rows = items.slice(0, MOST_ROWS).map(asObject);
  const names = [...new Set(rows.flatMap(Object.keys))].slice(0, MOST_COLUMNS);
  const cell = (name) => (row) => Object.hasOwn(row, name) && html`<${JsonValue} value=${row[name]} bare />`;
  const columns = names.map((name) => ({ title: name, class: 'mono', cell: cell(name) }));
  const shown = items.length > MOST_ROWS ? `; the first ${formatCount(MOST_ROWS)} are shown` : '';
  return html`
    ${asList(warnings).map((warning) => html`<${Notice} tone="warning">${asText(warning?.description)}<//>`)}
    <${Card} title="Result" description="${plural(items.length, 'row')} in ${formatDuration(elapsedMs)}${shown}" flush>
      <${Table} class="device-result" label="Result" columns=${columns} rows=${rows} empty=${html`<${Empty} icon="table" title="No rows" />`} />
    <//>
  `;
}

function Outcome({ data, error }) {
  if (error?.isForbidden) return html`<${Forbidden}>${error.message}<//>`;
  return error ? html`<div class="mono"><${ErrorNotice} error=${error} /></div>` : data && html`<${Result} ...${data} />`;
}

/** Runs a SELECT on the device. */
export function RemoteQuery({ node }) {
  const [statement, setStatement] = useState(FIRST_STATEMENT);
  const [submitted, setSubmitted] = useState(null);
  const result = useLoad(
    async (signal) => {
      if (!submitted) return null;
      const startedMs = performance.now();
      return { ...(await runOn(node, submitted.statement, signal)), elapsedMs: performance.now() - startedMs };
    },
    [submitted],
  );
  const obstacle = whyUnreachable(node);
  if (obstacle) return html`<${Empty} icon="offline" title="No remote query">${obstacle}<//>`;

  function submit(event) {
    event.preventDefault();
    setSubmitted({ statement });
  }
  const onKeyDown = (event) => event.key === 'Enter' && (event.ctrlKey || event.metaKey) && submit(event);
  const hint = 'It sees all of the device’s data, also what does not sync. Ctrl+Enter runs it.';
  return html`
    <form class="device-query" onSubmit=${submit}>
      <${TextField} label="A SELECT to run on this device" mono rows="3" hint=${hint} value=${statement} onChange=${setStatement} onKeyDown=${onKeyDown} />
      <${Button} type="submit" kind="primary" icon="play" busy=${Boolean(submitted) && !result.data && !result.error}>Run<//>
    </form>
    <${Outcome} ...${result} />
  `;
}
