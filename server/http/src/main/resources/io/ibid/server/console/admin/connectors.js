import { useEffect, useState } from 'preact/hooks';
import { request } from '../api.js';
import { UNDECLARED } from '../dql.js';
import { formatBytes, formatCount, formatDuration, plural } from '../format.js';
import { useLoad, useQuery } from '../hooks.js';
import { html } from '../html.js';
import { stringify } from '../json.js';
import { Badge, Button, Card, CodeBlock, confirm, Empty, FormDialog, Loaded, Notice, Page, Properties, Segmented, Stat, Table, toast } from '../ui/index.js';
import { Age, RemoveButton } from './parts.js';

const PATH = 'api/v5/connectors';
const REFRESH_MS = 2000;
const REJECTIONS_SHOWN = 50;
const REJECTIONS = `SELECT ${UNDECLARED} * FROM connector_rejections WHERE connector = :name ORDER BY rejectedAt DESC LIMIT ${REJECTIONS_SHOWN}`;

const GIVE_UP_EFFECT = 'A write gets a last attempt. If that fails, it is undone on every device, and listed as a rejection that can be retried.';
const RETRY_EFFECT = 'The rejected values are written again. A write that would replace a newer value stays listed, with the reason.';

const COMMANDS = `ibid connectors setup shop --table orders
ibid connectors create shop --table orders \\
  --postgres postgresql://ibid@HOST/shop --password-file FILE`;

const STATES = {
  streaming: { tone: 'success', label: 'Streaming' },
  copying: { tone: 'accent', label: 'Copying' },
  failing: { tone: 'warning', label: 'Failing' },
  paused: { tone: 'warning', label: 'Partly paused' },
  halted: { tone: 'danger', label: 'Halted' },
};

const SIDES = [
  { id: 'postgres', label: 'Keep PostgreSQL' },
  { id: 'ibid', label: 'Keep Ibid' },
];

const pathOf = ({ name }) => `${PATH}/${encodeURIComponent(name)}`;
const lag = (seconds) => (Number(seconds) === 0 ? 'none' : formatDuration(1000 * Number(seconds)));
const names = (list) => (list.length > 0 ? list.join(', ') : null);

function Resync({ connector, onStarted, onClose }) {
  const [keep, setKeep] = useState('postgres');
  async function start() {
    await request(`${pathOf(connector)}/resync`, { body: { keep } });
    toast(`Began a resync of ${connector.name}`);
    onStarted();
  }
  return html`
    <${FormDialog} title="Resync ${connector.name}?" action="Start resync" danger onSubmit=${start} onClose=${onClose}>
      <p>Every row is compared with its document. Where they differ, one side wins, and the losing values are listed as rejections.</p>
      <${Segmented} label="The side that wins" items=${SIDES} value=${keep} onChange=${setKeep} />
    <//>
  `;
}

const PROBLEMS = { halted: 'The connector has halted', failing: 'The connector fails, and retries', paused: 'A table is paused' };

function Problem({ connector: { state, error, remedy, failingSince } }) {
  const isHalted = state === 'halted';
  return html`
    <${Notice} tone=${isHalted ? 'danger' : 'warning'} title=${PROBLEMS[state]}>
      <p>It began <${Age} time=${failingSince} />: ${error}</p>
      ${remedy && html`<p>What to do: ${remedy}</p>`}
    <//>
  `;
}

function Missing({ tables }) {
  return html`
    <${Notice} tone="warning" title="${plural(tables.length, 'table')} missing">
      <p>PostgreSQL no longer has ${tables.join(', ')}. The documents stay, and writes to them are listed as rejections.</p>
    <//>
  `;
}

function NewColumns({ columns }) {
  const needsDecision = columns.some(({ state }) => state !== 'unlisted');
  return html`
    <${Notice} tone=${needsDecision ? 'warning' : undefined} title=${plural(columns.length, 'undecided column')}>
      ${columns.map(({ column, message, remedy }) => html`<p key=${column}>In PostgreSQL, ${message}. ${remedy}</p>`)}
    <//>
  `;
}

function Waiting({ connector, onChanged }) {
  const { waitingWrites, waitingSince, waitingCause, waitingRemedy } = connector;
  async function giveUp() {
    const { ended } = await request(`${pathOf(connector)}/give-up`, { body: { all: true } });
    toast(`Ended the wait of ${plural(ended, 'write')}`);
    onChanged();
  }
  const question = {
    title: 'End the wait of all writes?',
    message: GIVE_UP_EFFECT,
    action: 'End the wait',
    onConfirm: giveUp,
  };
  return html`
    <${Notice} tone="warning" title="${plural(waitingWrites, 'write')} set aside">
      <p>The wait began <${Age} time=${waitingSince} />: ${waitingCause ?? 'a table is paused'}</p>
      ${waitingRemedy && html`<p>What to do: ${waitingRemedy} The connector retries by itself.</p>`}
      <p><${Button} small onClick=${() => confirm(question)}>Give up all<//></p>
    <//>
  `;
}

function Figures({ connector }) {
  const { retainedWalBytes, pendingEvents } = connector;
  const isReceiving = connector.state === 'streaming';
  return html`
    <div class="stats">
      <${Stat} label="Lag to PostgreSQL" value=${lag(connector.pushLagSeconds)} detail="${plural(pendingEvents, 'change')} pending" />
      <${Stat}
        label="Lag from PostgreSQL"
        value=${isReceiving ? lag(connector.pullLagSeconds) : 'unknown'}
        detail="${plural(connector.copiedRows, 'row')} copied, ${formatCount(connector.pulledRows)} streamed"
      />
      <${Stat} label="Retained WAL" value=${retainedWalBytes === null ? 'unknown' : formatBytes(retainedWalBytes)} detail="on PostgreSQL's disk" />
      <${Stat} label="Rejections" value=${formatCount(connector.rejections)} detail="since it was created" />
    </div>
  `;
}

/** A device that may dismiss rejections may also write one, so a field can hold any value. */
const text = (value) => (typeof value === 'string' ? value : stringify(value ?? null));

const REJECTION_COLUMNS = [
  { title: 'Rejected', class: 'muted nowrap', cell: ({ rejectedAt }) => html`<${Age} time=${text(rejectedAt)} />` },
  { title: 'Document', class: 'mono', cell: ({ _id }) => `${text(_id?.collection)} ${stringify(_id?.id ?? null)}` },
  { title: 'Change', class: 'mono', cell: ({ operation, values }) => `${text(operation)} ${text(values)}` },
  { title: 'Reason', cell: (rejection) => html`<${Reason} rejection=${rejection} />` },
];

function Reason({ rejection: { state, message, sqlState, remedy } }) {
  return html`
    ${state === 'waiting' && html`<${Badge} tone="warning">Waiting<//> `}${sqlState ? `${text(message)} (${text(sqlState)})` : text(message)}
    ${remedy && html`<div class="muted">${text(remedy)}</div>`}
  `;
}

/** The query scans the collection, so it runs again only when the number of rejections or waiting writes changes. */
function Rejections({ connector }) {
  const { name, rejections, waitingWrites, waitingCause } = connector;
  const latest = useQuery(REJECTIONS, { name });
  useEffect(latest.reload, [rejections, waitingWrites, waitingCause]);
  async function retry(body) {
    const { retried, skipped } = await request(`${pathOf(connector)}/retry`, { body });
    toast(`Retried ${plural(retried, 'write')}${Number(skipped) > 0 ? `; ${formatCount(skipped)} cannot be retried` : ''}`);
    latest.reload();
  }
  async function giveUp(body) {
    await request(`${pathOf(connector)}/give-up`, { body });
    toast('Ended the wait');
  }
  const ask = (label, question) => html`<${Button} small onClick=${() => confirm(question)}>${label}<//>`;
  const askRetry = (label, title, body) => ask(label, { title, message: RETRY_EFFECT, action: 'Write again', onConfirm: () => retry(body) });
  const askGiveUp = (body) =>
    ask('Give up', { title: 'End the wait of this write?', message: GIVE_UP_EFFECT, action: 'End the wait', onConfirm: () => giveUp(body) });
  const act = ({ _id, state }) => (state === 'waiting' ? askGiveUp({ rejection: _id }) : askRetry('Retry', 'Retry this write?', { rejection: _id }));
  const columns = [...REJECTION_COLUMNS, { title: 'Action', class: 'nowrap', cell: act }];
  const retryAll = Number(rejections) > 0 && askRetry('Retry all', 'Retry all rejected writes?', { all: true });
  const empty = html`<${Empty} icon="check" title="No rejections">A change that PostgreSQL rejects is undone on every device, and listed here.<//>`;
  const table = (rows) => html`
    <${Table} class="admin-rejections" label="Rejections of ${name}" columns=${columns} rows=${rows} rowKey=${({ _id }) => stringify(_id)} empty=${empty} />
  `;
  return html`
    <${Card} flush title="Rejections of ${name}" description="The newest ${REJECTIONS_SHOWN} documents of the collection connector_rejections." actions=${retryAll}>
      <${Loaded} resource=${latest}>${table}<//>
    <//>
  `;
}

function Connector({ connector, onChanged }) {
  const [isResyncing, setResyncing] = useState(false);
  const { name } = connector;
  const { tone, label } = STATES[connector.state];
  const actions = html`
    <${Badge} tone=${tone} dot>${label}<//>
    <${Button} small icon="refresh" onClick=${() => setResyncing(true)}>Resync<//>
    <${RemoveButton}
      label="Delete ${name}"
      title="Delete the connector ${name}?"
      message="Rows and documents stay, but no longer sync. PostgreSQL must have confirmed all changes."
      action="Delete connector"
      done="Deleted the connector ${name}"
      onConfirm=${() => request(pathOf(connector), { method: 'DELETE' })}
      onRemoved=${onChanged}
    />
  `;
  const settings = [
    ['Both ways', names(connector.tables.filter((table) => !connector.readOnly.includes(table)))],
    ['Read-only', names(connector.readOnly)],
    ['Counters', names(connector.counters)],
    ['Slot', connector.slot],
  ];
  return html`
    <${Card} title=${name} description=${connector.postgres} actions=${actions}>
      <div class="stack">
        ${connector.error && html`<${Problem} connector=${connector} />`}
        ${connector.newColumns && html`<${NewColumns} columns=${connector.newColumns} />`}
        ${connector.missingTables?.length > 0 && html`<${Missing} tables=${connector.missingTables} />`}
        ${Number(connector.waitingWrites) > 0 && html`<${Waiting} connector=${connector} onChanged=${onChanged} />`}
        <${Figures} connector=${connector} />
        <${Properties} entries=${settings} />
      </div>
    <//>
    <${Rejections} connector=${connector} />
    ${isResyncing && html`<${Resync} connector=${connector} onStarted=${onChanged} onClose=${() => setResyncing(false)} />`}
  `;
}

export function Connectors() {
  const connectors = useLoad(async (signal) => (await request(PATH, { signal })).connectors, [], { everyMs: REFRESH_MS });
  const empty = html`
    <${Card} title="No connectors yet" description="The first command prints the SQL that prepares a table, and the second one connects it.">
      <${CodeBlock} label="Commands" text=${COMMANDS} />
    <//>
  `;
  const show = (connector) => html`<${Connector} key=${connector.name} connector=${connector} onChanged=${connectors.reload} />`;
  return html`
    <${Page} title="PostgreSQL" description="A connector syncs tables with collections, in both directions. PostgreSQL's constraints check what devices write.">
      <${Loaded} resource=${connectors}>${(all) => (all.length === 0 ? empty : all.map(show))}<//>
    <//>
  `;
}
