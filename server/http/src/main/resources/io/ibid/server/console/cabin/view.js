import { useMemo, useRef, useState } from 'preact/hooks';
import { formatBytes } from '../format.js';
import { useLoad } from '../hooks.js';
import { html } from '../html.js';
import { can } from '../session.js';
import { Badge, Button, Icon, Loaded, Workspace, toastError } from '../ui/index.js';
import { act, createCabinLoader, groupsInRange, listNames } from './model.js';
import { Plan } from './plan.js';
import { Tablet } from './tablet.js';

const POLL_MS = 200;

/**
 * Shows a move at once, and sends the moves of an attendant one at a time, so that the last one counts. A move is shown until the cabin has been
 * loaded after its response.
 */
function useMoves(loaded) {
  const moves = useRef(new Map()).current;
  const [, redraw] = useState();
  async function move(name, position) {
    const isSending = moves.get(name)?.doneAtMs === Infinity;
    moves.set(name, { position, doneAtMs: Infinity });
    redraw({});
    if (isSending) return;
    let sent;
    while (sent !== moves.get(name)) {
      sent = moves.get(name);
      await act(name, 'move', sent.position).catch((error) => error.isDisconnected || toastError(error));
    }
    sent.doneAtMs = performance.now();
  }
  const moved = (each) => (moves.get(each.name)?.doneAtMs >= loaded.requestedAtMs ? { ...each, position: moves.get(each.name).position } : each);
  return [{ ...loaded, attendants: loaded.attendants.map(moved) }, move];
}

function situationOf({ attendants, isAgreed }, away) {
  if (away.length > 0) {
    const title = `${listNames(away)} ${away.length === 1 ? 'is' : 'are'} out of range`;
    const hint = isAgreed ? 'Every tablet still works. Take orders on both sides of the gap.' : 'The lists differ now. Close the gap, and watch them catch up.';
    return { tone: 'warning', icon: 'unlink', title, hint };
  }
  if (attendants.some(({ hops }) => Object.keys(hops).length < attendants.length - 1)) {
    return { tone: 'accent', icon: 'search', title: 'In range, and connecting', hint: 'The tablets find each other by themselves.' };
  }
  if (!isAgreed) return { tone: 'accent', icon: 'refresh', title: 'Catching up', hint: 'Each tablet passes the changes on to its neighbours.' };
  return { tone: 'success', icon: 'check', title: 'All four tablets agree', hint: 'Drag an attendant out of range, or focus one and use the arrow keys.' };
}

function Situation({ cabin, onMove }) {
  const away = groupsInRange(cabin).slice(1).flat();
  const { tone, icon, title, hint } = situationOf(cabin, away);
  const walker = away.length === 0 ? cabin.attendants.at(-1) : null;
  const walk = () => cabin.attendants.forEach((each) => onMove(each.name, each === walker ? cabin.rearGalley : each.station));
  return html`
    <div class="cabin-situation">
      <span class="cabin-sign" style=${{ color: `var(--${tone})`, background: `var(--${tone}-soft)` }}><${Icon} name=${icon} size=${18} /></span>
      <div role="status"><h2>${title}</h2><p class="muted">${hint}</p></div>
      ${can('admin') && html`<${Button} kind="primary" onClick=${walk}>${walker ? `Send ${walker.name} to the rear galley` : 'Call everybody back'}<//>`}
    </div>
  `;
}

function Cabin({ loaded }) {
  const [cabin, move] = useMoves(loaded);
  const crew = cabin.attendants;
  const toolbar = html`
    <${Badge} tone="accent">Simulated radio<//>
    <span class="muted wide-only">Four real peers at ${formatBytes(cabin.bytesPerSecond)}/s each, with no Wi-Fi and no server. The other views show the purser’s tablet.</span>
  `;
  return html`
    <${Workspace} title="Cabin" toolbar=${toolbar}>
      <div class="scroll cabin">
        <${Plan} cabin=${cabin} onMove=${move} />
        <${Situation} cabin=${cabin} onMove=${move} />
        <div class="cabin-tablets">${crew.map((attendant) => html`<${Tablet} key=${attendant.name} attendant=${attendant} crew=${crew} />`)}</div>
      </div>
    <//>
  `;
}

/** `#/cabin` shows the flight attendants of `ibid demo --radio`. */
export function CabinView() {
  const resource = useLoad(useMemo(createCabinLoader, []), [], { everyMs: POLL_MS });
  return html`<${Loaded} resource=${resource}>${(loaded) => html`<${Cabin} loaded=${loaded} />`}<//>`;
}
