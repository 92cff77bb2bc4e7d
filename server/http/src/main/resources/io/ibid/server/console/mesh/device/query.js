import { useState } from 'preact/hooks';
import { formatDuration, plural } from '../../format.js';
import { useLoad } from '../../hooks.js';
import { html } from '../../html.js';
import { Statement } from '../../query/statement.js';
import { Button, Card, Empty, ErrorNotice, Forbidden, Notice, ResultRows, TextField } from '../../ui/index.js';
import { asList, asObject, asText } from './facts.js';
import { runOn, whyUnreachable } from './remote.js';

const FIRST_STATEMENT = 'SELECT * FROM system:collections';

function Result({ items, warnings, projection, elapsedMs }) {
  return html`
    ${asList(warnings).map((warning) => html`<${Notice} tone="warning">${asText(warning?.description)}<//>`)}
    <${Card} title="Result" description="${plural(items.length, 'row')} in ${formatDuration(elapsedMs)}" flush>
      <div class="device-result">
        ${items.length > 0 ? html`<${ResultRows} rows=${items.map(asObject)} projection=${projection} />` : html`<${Empty} icon="table" title="No rows" />`}
      </div>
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
      const { verb, projection } = new Statement(submitted.statement);
      // A remote peer rejects a write, but the process that serves the console would run it without confirmation.
      if (verb !== 'SELECT') throw new Error('Only a SELECT can run here. The Query view writes.');
      const startedMs = performance.now();
      return { ...(await runOn(node, submitted.statement, signal)), projection, elapsedMs: performance.now() - startedMs };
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
