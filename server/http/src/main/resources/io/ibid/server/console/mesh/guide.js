// The panel that leads a visitor of the demo through a conflict. Its step follows from the state of the peers, so it survives any order of clicks.
import { useState } from 'preact/hooks';
import { formatTime } from '../format.js';
import { useAction } from '../hooks.js';
import { classes, html } from '../html.js';
import { stringify } from '../json.js';
import { href } from '../router.js';
import { can } from '../session.js';
import { useStore } from '../store.js';
import { Badge, Button, ErrorNotice, Icon, JsonValue, Notice, TextField } from '../ui/index.js';
import { distinctTexts, setCut, textOf, writeNote, writers } from './demo.js';
import { neighboursOf } from './model.js';

const NOTE_HREF = href(['data', 'notes'], { id: stringify('today') });
const SUGGESTIONS = ['Sushi', 'Tacos', 'Curry', 'Ramen'];

/** Returns one peer on each side of a cut cable, and prefers a small peer to the server. */
function peersAcross(demo, cable) {
  const neighbours = neighboursOf(demo.peers.map((peer) => peer.peerKey), demo.links.filter((link) => !link.cut));
  const [server] = demo.peers;
  return [cable.from, cable.to].map((end) => {
    const side = new Set([end]);
    for (const key of side) neighbours.get(key).forEach((next) => side.add(next));
    const chosen = [...side].find((key) => key !== server.peerKey) ?? end;
    return demo.peers.find((peer) => peer.peerKey === chosen);
  });
}

function ActionButton({ action, reload, children, ...rest }) {
  const { run, isBusy, error } = useAction(() => action().then(reload));
  return html`<${Button} busy=${isBusy} disabled=${!can('admin')} onClick=${run} ...${rest}>${children}<//><${ErrorNotice} error=${error} />`;
}

function NoteForm({ peer, suggestion, isSaved, reload }) {
  const [text, setText] = useState(suggestion);
  const save = useAction(() => writeNote(peer, text).then(reload));
  function submit(event) {
    event.preventDefault();
    save.run();
  }
  return html`
    <form class="guide-form" onSubmit=${submit}>
      <${TextField} class="grow" label="Lunch, says ${peer.name}" maxlength="40" required disabled=${!can('admin')} value=${text} onChange=${setText} />
      <${Button} type="submit" kind=${isSaved ? undefined : 'primary'} icon=${isSaved ? 'check' : undefined} label="Save at ${peer.name}" busy=${save.isBusy} disabled=${!can('admin')}>
        Save
      <//>
    </form>
    <${ErrorNotice} error=${save.error} />
  `;
}

function Outcome({ demo }) {
  const { siblings } = demo.peers[0].note;
  return html`
    <${Notice} tone="success">All ${demo.peers.length} agree. The later edit wins on every peer, and the other one is kept until you choose one.<//>
    <ul class="guide-values">
      ${siblings.map(
        ({ value, time }, index) => html`
          <li>
            <span class="grow truncate"><${JsonValue} value=${value} bare /></span>
            <span class="faint">${formatTime(time).slice(-8)}</span>
            <${Badge} tone=${index === 0 ? 'success' : undefined}>${index === 0 ? 'Wins' : 'Kept'}<//>
          </li>
        `,
      )}
    </ul>
    <${Button} icon="table" href=${NOTE_HREF}>Open the document<//>
  `;
}

function Step({ number, current, title, children }) {
  return html`
    <li class=${classes('guide-step', number < current && 'done')} aria-current=${number === current ? 'step' : undefined}>
      <span class="guide-number">${number < current ? html`<${Icon} name="check" size=${13} />` : number}</span>
      <div class="guide-body"><h3>${title}</h3>${children}</div>
    </li>
  `;
}

export function Guide({ mesh: { demo }, reload }) {
  const written = useStore(writers);
  const cut = demo.links.filter((link) => link.cut);
  const editors = cut.length > 0 ? peersAcross(demo, cut[0]) : [];
  const texts = distinctTexts(demo);
  const isSettled = texts.length === 1 && demo.links.every((link) => link.connected);
  const hasConflict = demo.peers.every((peer) => peer.note?.siblings?.length > 1);
  const areBothWritten = editors.every((peer) => written.has(peer.name));
  const stepWhenJoined = hasConflict || (!isSettled && written.size > 1) ? 4 : 1;
  const current = cut.length === 0 ? stepWhenJoined : areBothWritten ? 3 : 2;

  const [cable] = demo.links;
  const nameOf = (key) => demo.peers.find((peer) => peer.peerKey === key).name;
  const suggestions = SUGGESTIONS.filter((text) => !texts.includes(text));
  const cutFirst = () => setCut(cable.id, true);
  const reconnect = () => Promise.all(cut.map((link) => setCut(link.id, false)));
  return html`
    <aside class="guide" aria-label="Guide" tabindex="0">
      <header>
        <h2>Make a conflict</h2>
        <p class="muted">These peers are real processes. Each shows its copy of one field, which says what is for lunch.</p>
      </header>
      ${!can('admin') && html`<${Notice}>This key may only watch. Cutting links and editing on peers needs the role admin.<//>`}
      ${demo.peers.map(({ name, error }) => error && html`<${Notice} tone="danger" title="${name} does not respond">${error}<//>`)}
      <ol>
        <${Step} number=${1} current=${current} title="Cut a link">
          ${current === 1 &&
          html`
            <p class="muted">Click the scissors on any link in the graph. Its socket closes, and the mesh falls apart.</p>
            <${ActionButton} kind="primary" icon="scissors" action=${cutFirst} reload=${reload}>Cut ${nameOf(cable.from)} from ${nameOf(cable.to)}<//>
          `}
        <//>
        <${Step} number=${2} current=${current} title="Edit the field on both sides">
          ${editors.map(
            (peer, index) =>
              html`<${NoteForm} key=${peer.name} peer=${peer} suggestion=${suggestions[index] ?? textOf(peer.note)} isSaved=${written.has(peer.name)} reload=${reload} />`,
          )}
        <//>
        <${Step} number=${3} current=${current} title="Reconnect">
          ${current === 3 && html`<p class="muted">Both sides have committed their edit, and neither knows of the other.</p>`}
          ${cut.length > 0 && html`<${ActionButton} kind=${current === 3 ? 'primary' : undefined} icon="link" action=${reconnect} reload=${reload}>Reconnect<//>`}
        <//>
        <${Step} number=${4} current=${current} title="Watch it resolve">
          <div class="guide-body" role="status">
            ${current === 4 && (isSettled ? html`<${Outcome} demo=${demo} />` : html`<p class="muted">The peers redial and exchange their edits…</p>`)}
          </div>
          ${current === 4 && isSettled && html`<${ActionButton} kind="ghost" icon="refresh" action=${cutFirst} reload=${reload}>Once more<//>`}
        <//>
      </ol>
    </aside>
  `;
}
