import { useRef, useState } from 'preact/hooks';
import { classes, html } from '../html.js';
import { can } from '../session.js';
import { Icon } from '../ui/index.js';
import { Aircraft } from './aircraft.js';

/** The area that the plan shows, and the area in which an attendant may stand, in metres. */
const VIEW = { x: -3, y: -9, width: 67, height: 18 };
const FLOOR = { front: 3, rear: 57, side: 2.5 };

const STEPS = { ArrowLeft: -2, ArrowDown: -2, ArrowRight: 2, ArrowUp: 2, PageDown: -10, PageUp: 10, Home: -Infinity, End: Infinity };

const clamp = (value, min, max) => Math.min(max, Math.max(min, value));
const onFloor = ({ x, y }) => ({ x: clamp(x, FLOOR.front, FLOOR.rear), y: clamp(y, -FLOOR.side, FLOOR.side) });

/** One direction of a link. A new key replaces the pulse, which plays its animation once. */
function Link({ from, to }) {
  const bursts = from.bursts.get(to.peerKey);
  const ends = { x1: from.position.x, y1: from.position.y, x2: to.position.x, y2: to.position.y };
  return html`<line class="cabin-link" ...${ends} />${bursts > 0 && html`<line key=${bursts} class="cabin-pulse" pathLength="1" ...${ends} />`}`;
}

function Marker({ attendant: { name, position, colour, hops, rows }, onMove, onPoint }) {
  const grip = useRef(null);
  const behind = rows.filter((row) => row.isBehind).length;
  const isAlone = Object.keys(hops).length === 0;
  function grab(event) {
    if (event.button !== 0) return;
    event.currentTarget.setPointerCapture(event.pointerId);
    const scale = VIEW.width / event.currentTarget.parentElement.clientWidth;
    grip.current = { scale, x: position.x - event.clientX * scale, y: position.y - event.clientY * scale };
  }
  function drag({ clientX, clientY }) {
    if (!grip.current) return;
    const { scale, x, y } = grip.current;
    onMove(name, onFloor({ x: x + clientX * scale, y: y + clientY * scale }));
  }
  function step(event) {
    if (!STEPS[event.key] || event.altKey) return;
    event.preventDefault();
    onMove(name, onFloor({ ...position, x: position.x + STEPS[event.key] }));
  }
  const controls = { onPointerDown: grab, onPointerMove: drag, onPointerUp: () => (grip.current = null), onKeyDown: step };
  return html`
    <div
      class=${classes('cabin-marker', isAlone && 'alone', position.y < 0 && 'above')}
      style=${{ '--crew': colour, left: `${(100 * (position.x - VIEW.x)) / VIEW.width}%`, top: `${(100 * (position.y - VIEW.y)) / VIEW.height}%` }}
      role="slider"
      tabindex="0"
      aria-label="Position of ${name}"
      aria-valuemin=${FLOOR.front}
      aria-valuemax=${FLOOR.rear}
      aria-valuenow=${Math.round(position.x)}
      aria-valuetext="${Math.round(position.x)} metres from the nose, ${isAlone ? 'no link' : 'linked'}"
      aria-readonly=${!can('admin')}
      onPointerEnter=${() => onPoint(name)}
      onPointerLeave=${() => onPoint(null)}
      onPointerCancel=${controls.onPointerUp}
      onFocus=${() => onPoint(name)}
      onBlur=${() => onPoint(null)}
      ...${can('admin') ? controls : {}}
    >
      <${Icon} name="user" size=${18} /><span class="cabin-name">${name}</span>${behind > 0 && html`<span class="cabin-behind">${behind}</span>`}
    </div>
  `;
}

/** The cabin from above, with each radio's range and the links that the peers report. */
export function Plan({ cabin: { attendants, rangeMetres }, onMove }) {
  const [pointed, setPointed] = useState(null);
  const links = attendants.flatMap((from) => attendants.filter((to) => from.hops[to.peerKey] === 1).map((to) => ({ from, to })));
  const range = ({ name, colour, position }) => html`
    <circle class=${classes('cabin-range', name === pointed && 'pointed')} style=${{ color: colour }} cx=${position.x} cy=${position.y} r=${rangeMetres} />
  `;
  return html`
    <div class="cabin-sky">
      <div class="cabin-plan">
        <svg viewBox="${VIEW.x} ${VIEW.y} ${VIEW.width} ${VIEW.height}" aria-hidden="true">
          <${Aircraft} />${attendants.map(range)}${links.map((link) => html`<${Link} key=${link.from.name + link.to.name} ...${link} />`)}
        </svg>
        ${attendants.map((attendant) => html`<${Marker} key=${attendant.name} attendant=${attendant} onMove=${onMove} onPoint=${setPointed} />`)}
      </div>
      <ul class="cabin-legend wide-only" aria-label="Legend">
        <li class="range">Range, ${rangeMetres} m</li>
        <li class="linked">Bluetooth link</li>
        <li class="behind">Orders behind</li>
      </ul>
    </div>
  `;
}
