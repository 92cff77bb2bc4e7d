// Draws the plan of EXPLAIN or PROFILE as a tree in which documents flow from left to right.
import { formatCount, formatDuration } from '../format.js';
import { classes, html } from '../html.js';

const NS_PER_MS = 1e6;

const PURPOSES = {
  scan: 'Reads every document',
  idScan: 'Looks up ids',
  countScan: 'Takes the stored count',
  indexScan: 'Reads an index',
  searchScan: 'Searches an index',
  unionScan: 'Unites the scans',
  intersectScan: 'Intersects the scans',
  fetch: 'Reads the documents',
  filter: 'Keeps what matches',
  nlJoin: 'Joins row by row',
  subquery: 'Runs a subquery',
  aggregate: 'Groups and aggregates',
  sort: 'Sorts in memory',
  offset: 'Skips rows',
  limit: 'Stops after enough rows',
  distinct: 'Drops duplicates',
  projection: 'Computes the columns',
  finalProjection: 'Returns the rows',
};

/** Returns the operator's subject, such as its condition, in the plan's own notation without the backticks. */
function subjectOf(operator) {
  const { condition, on, desc, orderBy, groupBy, aggregates, projections, set, collection, limit, offset } = operator;
  const parts = orderBy?.map(({ key, direction }) => `${key} ${direction}`) ?? projections?.map(({ alias, expression }) => alias ?? expression);
  const subject = condition ?? on ?? desc?.index ?? (parts ?? set ?? groupBy ?? aggregates)?.join(', ') ?? collection ?? limit ?? offset;
  return String(subject ?? '').replaceAll('`', '');
}

const timeOf = (operator) => Object.values(operator['#stats']?.phaseTimes ?? {}).reduce((sum, ns) => sum + Number(ns), 0) / NS_PER_MS;

/** In a sequence each operator feeds the next. Returns the last one as `{operator, inputs}`. */
function treeOf(operator, previous) {
  const children = operator.children ?? [];
  if (operator['#operator'] === 'sequence') return children.reduce((input, child) => treeOf(child, input), previous);
  return { operator, inputs: [...(previous ? [previous] : []), ...children.map((child) => treeOf(child))] };
}

const totalTime = ({ operator, inputs }) => inputs.reduce((sum, input) => sum + totalTime(input), timeOf(operator));

function Rows({ operator }) {
  const measured = operator['#stats']?.documentsOut;
  const estimated = operator['#estimatedRows'];
  if (measured === undefined) return estimated === undefined ? null : html`<span>about ${formatCount(estimated)} out</span>`;
  return html`<span title="Estimated: ${estimated ?? 'unknown'}"><strong>${formatCount(measured)}</strong> out</span>`;
}

function Step({ node: { operator, inputs }, totalMs }) {
  const name = operator['#operator'];
  const subject = subjectOf(operator);
  const ms = timeOf(operator);
  return html`
    <div class="query-step">
      ${inputs.length > 0 && html`<div class="query-inputs">${inputs.map((input) => html`<${Step} node=${input} totalMs=${totalMs} />`)}</div>`}
      <div class=${classes('query-operator', name === 'scan' && 'full-scan')}>
        <strong>${name}</strong>
        <span class="muted">${PURPOSES[name] ?? 'Writes the documents'}</span>
        <code class="truncate" title=${subject}>${subject || '\u00a0'}</code>
        <div class="query-figures"><${Rows} operator=${operator} />${totalMs > 0 && html`<span>${formatDuration(ms)}</span>`}</div>
        ${totalMs > 0 && html`<progress class="progress" aria-label="Share of the time" value=${ms} max=${totalMs} />`}
      </div>
    </div>
  `;
}

/** @param {{plan: object, times?: object}} props the row of EXPLAIN, or the profile of PROFILE */
export function Plan({ plan, times }) {
  const tree = treeOf(plan);
  const duration = (ns) => formatDuration(Number(ns) / NS_PER_MS);
  return html`
    <p class="muted">
      ${times
        ? `Measured: ${duration(times.elapsed)} in all, with ${duration(times.parse)} of parsing and ${duration(times.plan)} of planning.`
        : 'Estimated. The statement was not run.'}
    </p>
    ${tree && html`<div class="query-plan" role="group" aria-label="Plan" tabindex="0"><${Step} node=${tree} totalMs=${totalTime(tree)} /></div>`}
  `;
}
