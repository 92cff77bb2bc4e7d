// The lower half of the view: the rows, plan or error of a run.
import { useState } from 'preact/hooks';
import { canUndo, undoHref } from '../admin/undo.js';
import { isConnected } from '../api.js';
import { formatDuration, plural } from '../format.js';
import { html } from '../html.js';
import { useStore } from '../store.js';
import { Badge, Button, Empty, Forbidden, Loading, Notice, ResultRows, Tabs } from '../ui/index.js';
import { Advice } from './advice.js';
import { Plan } from './plan.js';

const PROFILE_FIELD = '~request_profile';

/** Separates the row with the plan from the other rows. */
function splitItems({ prefix }, items) {
  if (prefix === 'EXPLAIN') return { explained: items[0], rows: [] };
  return prefix === 'PROFILE' ? { explained: items.at(-1)[PROFILE_FIELD], rows: items.slice(0, -1) } : { rows: items };
}

function Failure({ run: { error, mistake, submission } }) {
  if (error.isForbidden) return html`<${Forbidden}>${mistake.message}<//>`;
  if (error.isOutcomeUnknown) {
    const advice = submission.statement.isRepeatable ? 'Run the statement again.' : 'The statement may or may not have taken effect.';
    return html`<${Empty} icon="offline" title="The connection has failed">${advice}<//>`;
  }
  const lines = submission.source.slice(0, mistake.offset).split('\n');
  const place = mistake.offset === undefined ? '' : ` at line ${lines.length}, column ${[...lines.at(-1)].length + 1}`;
  return html`<div class="query-padded"><${Notice} tone="danger" title="${error.code}${place}">${mistake.message}<//></div>`;
}

function NoRows({ envelope: { queryType, mutatedDocumentIds, commitId }, verb }) {
  if (verb === 'SELECT') return html`<${Empty} icon="search" title="No rows">No document matches the statement.<//>`;
  const wroteDocuments = queryType === 'mutation' && !['CREATE', 'DROP', 'ALTER'].includes(verb);
  const isUndoable = mutatedDocumentIds.length > 0 && ['UPDATE', 'DELETE'].includes(verb) && canUndo();
  const undo = isUndoable && html`<${Button} icon="undo" href=${undoHref(commitId)}>Preview an undo<//>`;
  return html`<${Empty} icon="check" action=${undo} title=${wroteDocuments ? `${plural(mutatedDocumentIds.length, 'document')} changed` : 'Done'} />`;
}

const Liveness = () => (useStore(isConnected) ? html`<${Badge} tone="success" dot>Live<//>` : html`<${Badge} tone="warning" dot>Reconnecting<//>`);

function Result({ run: { submission, sent, envelope, elapsedMs, isObserved }, onRunAgain }) {
  const { statement, args, limit } = submission;
  const { explained, rows } = splitItems(statement, envelope.items);
  const [tab, setTab] = useState(explained ? 'plan' : 'table');
  const tabs = [
    explained && { id: 'plan', label: 'Plan', icon: 'activity' },
    statement.prefix !== 'EXPLAIN' && { id: 'table', label: 'Table', icon: 'table' },
    { id: 'json', label: 'JSON', icon: 'braces' },
  ];
  const shown = tab === 'json' ? envelope.items : rows;
  const isCut = sent !== statement.text && rows.length === limit;
  const planPane = () => html`
    <div class="scroll stack query-padded">
      ${statement.verb !== 'INSERT' && html`<${Advice} text=${statement.innerText} args=${args} onCreated=${() => statement.isRepeatable && onRunAgain()} />`}
      <${Plan} ...${explained} />
    </div>
  `;
  const rowsPane = () =>
    shown.length > 0
      ? html`<${ResultRows} rows=${shown} projection=${statement.projection} asJson=${tab === 'json'} />`
      : html`<${NoRows} envelope=${envelope} verb=${statement.verb} />`;
  return html`
    <div class="query-result-bar">
      <${Tabs} label="Form of the result" items=${tabs.filter(Boolean)} value=${tab} onChange=${setTab} />
      <span class="grow" />
      ${isCut && html`<${Badge} tone="warning">Cut off at the limit<//>`}
      <span class="muted nowrap" role="status">${statement.prefix !== 'EXPLAIN' && plural(rows.length, 'row')}</span>
      ${isObserved ? html`<${Liveness} />` : html`<span class="faint nowrap wide-only">${formatDuration(elapsedMs)}</span>`}
    </div>
    ${envelope.warnings.map(({ description }) => html`<div class="query-warning"><${Notice} tone="warning">${description}<//></div>`)}
    ${tab === 'plan' ? planPane() : rowsPane()}
  `;
}

/** @param {{run: Run, onRunAgain: function()}} props */
export function Outcome({ run, onRunAgain }) {
  if (run.phase === 'running') return html`<${Loading} />`;
  if (run.phase === 'failed') return html`<${Failure} run=${run} />`;
  if (run.phase === 'done') return html`<${Result} run=${run} onRunAgain=${onRunAgain} />`;
  return html`
    <${Empty} icon="terminal" title="Run a statement">
      <kbd>Ctrl</kbd> <kbd>Enter</kbd> runs it, and <kbd>Ctrl</kbd> <kbd>Space</kbd> completes collections and fields.
    <//>
  `;
}
