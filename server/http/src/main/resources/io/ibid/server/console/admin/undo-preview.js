// What the undo of a span of commits would change, and the button that applies it.
import { useState } from 'preact/hooks';
import { formatCount, plural } from '../format.js';
import { useLoad } from '../hooks.js';
import { html } from '../html.js';
import { Button, Card, Checkbox, confirm, JsonValue, Loaded, Notice, Select, Table } from '../ui/index.js';
import { runUndo } from './undo-api.js';

const VALUE_CHARS = 300;

const OUTCOMES = {
  restored: 'restored',
  reverted: 'reverted',
  alreadyUndone: 'already undone',
  overwrittenSince: 'left as overwritten since',
  deletedSince: 'left as deleted outside the span',
  evictedSince: 'left as evicted',
  tooManyWriters: 'left with too many writers',
};

const ERASED_ATTACHMENTS = [
  { value: '', label: 'Choose…' },
  { value: 'restore', label: 'Copy their data from the archive' },
  { value: 'omit', label: 'Leave their fields out' },
];

const version = (fields) => (fields === null ? html`<span class="faint">deleted</span>` : html`<${JsonValue} value=${fields} limit=${VALUE_CHARS} />`);

const exampleColumns = (isApplied) => [
  { title: 'Collection', class: 'mono', cell: ({ collection }) => collection },
  { title: 'Document', class: 'mono', cell: ({ id }) => html`<${JsonValue} value=${id} />` },
  { title: isApplied ? 'Before the undo' : 'Now', class: 'mono', cell: ({ before }) => version(before) },
  { title: 'After the undo', class: 'mono', cell: ({ after }) => version(after) },
];

function countsOf(counts) {
  const parts = Object.entries(OUTCOMES).filter(([outcome]) => counts[outcome] > 0);
  return `${counts.collection}: ${parts.map(([outcome, words]) => `${formatCount(counts[outcome])} ${words}`).join(', ')}`;
}

function remarksOf({ span, memberships, skippedMemberships, unselectedChildren }) {
  return [
    ...memberships.map((name) => `Permissions depend on ${name}, so removed members can regain access. Repeat the intended removals.`),
    ...skippedMemberships.map((name) => `${name} is left out, because permissions depend on it. To undo its changes, choose it as the collection.`),
    ...unselectedChildren.map((name) => `${name} is left out, although the deletion cascades to it.`),
    span.inserted > 0 && `An undo leaves the ${plural(span.inserted, 'insertion')} of these commits.`,
    span.evicted > 0 && `An undo leaves the ${plural(span.evicted, 'eviction')} of these commits.`,
  ].filter(Boolean);
}

function Verdict({ report: { obstacle, unaccepted, applied, changed } }) {
  if (obstacle || unaccepted) return html`<${Notice} tone="danger" title="This cannot be applied yet"><p class="admin-lines">${obstacle ?? unaccepted}</p><//>`;
  if (changed === 0) return html`<${Notice}>There is nothing to undo.<//>`;
  return applied ? html`<div role="status"><${Notice} tone="success">Undone in ${plural(changed, 'document')}.<//></div>` : null;
}

/** The choices with which an operator lifts an obstacle. A choice stays visible once it is made. */
function Choices({ report, choices, onChange }) {
  const { erasedAttachments = '', force = [] } = choices;
  const forceBox = (name) => html`
    <${Checkbox}
      label="Accept the named consequences for ${name}"
      value=${force.includes(name)}
      onChange=${(isForced) => onChange({ ...choices, force: isForced ? [...force, name] : force.filter((other) => other !== name) })}
    />
  `;
  return html`
    ${report.erasedAttachments > 0 &&
    html`
      <${Select}
        label="${plural(report.erasedAttachments, 'attachment')} that the server has erased since"
        options=${ERASED_ATTACHMENTS}
        value=${erasedAttachments}
        onChange=${(choice) => onChange({ ...choices, erasedAttachments: choice || undefined })}
      />
    `}
    ${[...new Set([...force, ...report.refused])].map(forceBox)}
  `;
}

/** The key of this component must change with `request`, which is the body of the route without `apply`. */
export function UndoPreview({ request }) {
  const [choices, setChoices] = useState({});
  const [applied, setApplied] = useState();
  const preview = useLoad((signal) => runUndo({ ...request, ...choices }, signal), [choices]);
  const report = applied ?? preview.data;
  const apply = () =>
    confirm({
      title: `Undo the changes of ${plural(report.changed, 'document')}?`,
      message: 'Every device gets the earlier values. An undo cannot be undone.',
      action: 'Undo',
      onConfirm: async () => setApplied(await runUndo({ ...request, ...choices, apply: true })),
    });
  const show = () => html`
    <div class="stack">
      <${Verdict} report=${report} />
      ${!applied && html`<${Choices} ...${{ report, choices }} onChange=${setChoices} />`}
      ${report.collections.map((counts) => html`<p>${countsOf(counts)}</p>`)}
      ${remarksOf(report).map((remark) => html`<${Notice} tone="warning">${remark}<//>`)}
      ${report.examples.length > 0 && html`<${Table} class="admin-examples" label="Changed documents" columns=${exampleColumns(applied)} rows=${report.examples} />`}
      ${report.changed > report.examples.length && html`<p class="muted">And ${plural(report.changed - report.examples.length, 'more document')}.</p>`}
    </div>
  `;
  const isReady = !applied && report?.changed > 0 && !report.obstacle;
  const commits = request.from === request.to ? `commit ${request.from}` : `commits ${request.from} to ${request.to}`;
  return html`
    <${Card} title="Undo of ${commits}" description=${!applied && 'This is a preview. Nothing is written yet.'} actions=${isReady && html`<${Button} kind="primary" onClick=${apply}>Apply the undo<//>`}>
      <${Loaded} resource=${applied ? { data: applied } : preview}>${show}<//>
    <//>
  `;
}
