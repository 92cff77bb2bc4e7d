// A device's log. A server requests it through the device's small peer info, which works for offline devices too and keeps the result.
// Where there is no such document, or the device is behind a relay, the log is read from the device's system:logs.
import { useMemo, useState } from 'preact/hooks';
import { execute, saveFile } from '../../api.js';
import { formatAge, formatTime, plural } from '../../format.js';
import { useAction, useLoad } from '../../hooks.js';
import { html } from '../../html.js';
import { can, identity } from '../../session.js';
import { Button, Card, Empty, ErrorNotice, Loaded, Notice, SearchField, Select } from '../../ui/index.js';
import { asObject, asText } from './facts.js';
import { readLogArchive } from './log-archive.js';
import { runOn, whyUnreachable } from './remote.js';

const MOST_LINES_READ = 20_000;
const MOST_LINES_SHOWN = 500;
const LEVELS = ['DEBUG', 'INFO', 'WARNING', 'ERROR'];
const LEVEL_OPTIONS = ['All levels', 'Info and above', 'Warnings and errors', 'Errors'].map((label, index) => ({ label, value: LEVELS[index] }));

/** Returns a line's level. A line that a crash has torn has none, and counts as INFO, so that it is not hidden. */
const levelOf = ({ level }) => (LEVELS.includes(level) ? level : level === undefined ? 'INFO' : 'DEBUG');

function LogLine({ line }) {
  const level = levelOf(line);
  return html`
    <li class="log-line ${level.toLowerCase()}">
      <span class="faint">${line.time && formatTime(asText(line.time))}</span><span class="log-level">${asText(line.level)}</span>
      <span>${asText(line.message)}${line.exception && `\n${asText(line.exception)}`}</span>
    </li>
  `;
}

/** The newest line comes first. */
function LogLines({ lines, children }) {
  const [search, setSearch] = useState('');
  const [level, setLevel] = useState('INFO');
  const [count, shown] = useMemo(() => {
    const isSevereEnough = (line) => LEVELS.indexOf(levelOf(line)) >= LEVELS.indexOf(level);
    const found = lines.filter((line) => isSevereEnough(line) && asText(line.message).toLowerCase().includes(search.toLowerCase()));
    return [found.length, found.slice(-MOST_LINES_SHOWN).reverse()];
  }, [lines, search, level]);
  const showAll = level !== LEVELS[0] && html`<${Button} onClick=${() => setLevel(LEVELS[0])}>Show all levels<//>`;
  const none = html`<${Empty} icon="search" title=${showAll ? 'No lines at this level' : 'No lines'} action=${showAll} />`;
  return html`
    <div class="toolbar">
      <${SearchField} label="Search the log" value=${search} onChange=${setSearch} />
      <${Select} label="Level" hideLabel options=${LEVEL_OPTIONS} value=${level} onChange=${setLevel} />
      <span class="muted grow nowrap">${count > MOST_LINES_SHOWN && `The latest ${MOST_LINES_SHOWN} of `}${plural(count, 'line')}</span>
      ${children}
    </div>
    ${count > 0 ? html`<ol class="log mono" aria-label="Log lines" tabindex="0">${shown.map((line) => html`<${LogLine} line=${line} />`)}</ol>` : none}
  `;
}

function UploadedLog({ id }) {
  const log = useLoad((signal) => readLogArchive(id, MOST_LINES_READ, signal), [id]);
  return html`
    <${Loaded} resource=${log}>
      ${({ archive, lines }) =>
        html`<${LogLines} lines=${lines}><${Button} icon="download" onClick=${() => saveFile(archive, 'device-log.jsonl.gz')}>Download<//><//>`}
    <//>
  `;
}

function RequestedLog({ node, report, reload }) {
  const { requested_at: requestedAt, answered, uploaded_at: uploadedAt, logs } = asObject(report.log_requests?.device_logs);
  const isPending = Boolean(requestedAt) && requestedAt !== answered;
  const ask = useAction(async () => {
    const args = { now: new Date().toISOString(), peer: node.peerKey };
    await execute('UPDATE __small_peer_info SET log_requests.device_logs.requested_at = :now WHERE _id = :peer', args);
    reload();
  });
  const button = html`<${Button} kind="primary" icon="refresh" busy=${ask.isBusy} disabled=${!can('write')} onClick=${ask.run}>Request the log<//>`;
  const waiting = node.status === 'offline' ? 'The device sends it when it next connects.' : 'Waiting for the device to send it.';
  return html`
    <${ErrorNotice} error=${ask.error} />
    ${isPending && html`<${Notice} title="Requested ${formatAge(asText(requestedAt))}">${waiting}<//>`}
    <${Card} title="Log" description=${uploadedAt && `Sent ${formatAge(asText(uploadedAt))}`} actions=${button} flush>
      ${logs?.id
        ? html`<${UploadedLog} id=${asText(logs.id)} />`
        : html`<${Empty} icon="file" title="The device has not sent its log">${!can('write') && 'Requesting it needs a key of the role write.'}<//>`}
    <//>
  `;
}

function QueriedLog({ node }) {
  const log = useLoad(async (signal) => (await runOn(node, 'SELECT * FROM system:logs ORDER BY _id', signal)).items.map(asObject), []);
  return html`
    <${Card} title="Log" description="The latest lines, read from the device" actions=${html`<${Button} icon="refresh" onClick=${log.reload}>Read again<//>`} flush>
      <${Loaded} resource=${log}>${(lines) => html`<${LogLines} lines=${lines} />`}<//>
    <//>
  `;
}

export function Logs({ node, report, reload }) {
  if (node.role === 'server') return html`<${Empty} icon="file" title="A server keeps no log files">It writes its log to stderr.<//>`;
  if (!identity().mayDiagnose) {
    return html`<${Empty} icon="file" title="This key may not read logs">They need the role admin, or the permission remoteQuery.<//>`;
  }
  if (identity().kind === 'server' && report && node.status !== 'relayed') return html`<${RequestedLog} node=${node} report=${report} reload=${reload} />`;
  const obstacle = whyUnreachable(node);
  return obstacle ? html`<${Empty} icon="offline" title="The log is out of reach">${obstacle}<//>` : html`<${QueriedLog} node=${node} />`;
}
