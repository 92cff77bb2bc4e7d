// The controls of `ibid demo`, whose server can cut the cables between its peers and write a note on each of them.
import { request } from '../api.js';
import { useAction } from '../hooks.js';
import { classes, html } from '../html.js';
import { can } from '../session.js';
import { createStore } from '../store.js';
import { Button, toastError } from '../ui/index.js';

/** The names of the peers at which this page has written the note since it last cut a cable. */
export const writers = createStore(new Set());

export async function setCut(cable, cut) {
  await request(`api/v5/demo/links/${encodeURIComponent(cable)}`, { body: { cut } });
  if (cut) writers.set(new Set());
}

export async function writeNote(peer, text) {
  await request(`api/v5/demo/peers/${encodeURIComponent(peer.name)}/note`, { body: { text } });
  writers.set(new Set(writers.get()).add(peer.name));
}

/** Returns the note's text, or an empty string if it has another type. DQL can write any value into the note. */
export const textOf = (note) => (typeof note?.text === 'string' ? note.text : '');

/** Returns the different strings that the peers' notes have. */
export const distinctTexts = (demo) => [...new Set(demo.peers.map((peer) => textOf(peer.note)))];

/** Cuts a cable, or reconnects it. */
export function CableButton({ link, reload, compact }) {
  const isCut = link.state === 'cut';
  const toggle = useAction(() => setCut(link.cable, !isCut).then(reload, toastError));
  if (!can('admin')) return null;
  const verb = isCut ? 'Reconnect' : 'Cut';
  const label = `${verb} the link ${link.cable}`;
  return html`
    <${Button} small kind=${compact ? 'ghost' : undefined} icon=${isCut ? 'link' : 'scissors'} label=${label} busy=${toggle.isBusy} onClick=${toggle.run}>
      ${compact ? undefined : verb}
    <//>
  `;
}

/** The note as one peer has it. While the peers disagree, each version has its own colour. */
export function NoteRow({ demo, peerKey }) {
  const peer = demo.peers.find((each) => each.peerKey === peerKey);
  if (!peer?.note) return null;
  const texts = distinctTexts(demo);
  const variant = texts.length > 1 && `variant-${texts.indexOf(textOf(peer.note)) % 3}`;
  // The key replaces the element when the text changes, which plays its animation once.
  return html`
    <span key=${textOf(peer.note)} class=${classes('note', variant)}>
      <span class="faint mono">lunch</span><strong class="truncate">${textOf(peer.note)}</strong>
    </span>
  `;
}
