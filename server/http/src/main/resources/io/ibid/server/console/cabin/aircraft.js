// The aircraft from above, in metres from its nose and from its middle.
import { html } from '../html.js';

const FIRST_ROW_X = 8;
const ROW_PITCH = 1.15;
const ROWS = 38;
const SEAT_YS = [-3, -2.25, -0.4, 0.4, 2.25, 3];

/** The rows that have doors instead of seats. */
const EXIT_ROWS = [12, 24];

const rows = Array.from({ length: ROWS }, (_, row) => row).filter((row) => !EXIT_ROWS.includes(row));
const SEATS = rows.flatMap((row) => SEAT_YS.map((y) => `M${FIRST_ROW_X + row * ROW_PITCH} ${y - 0.15}h.4v.3h-.4z`)).join('');

/** Returns a random seat, such as `12C`, in the row that is nearest to a position. */
export function seatNear({ x }) {
  const row = Math.min(ROWS, Math.max(1, Math.round((x - FIRST_ROW_X) / ROW_PITCH) + 1));
  return row + 'ABCDEF'[Math.floor(Math.random() * SEAT_YS.length)];
}

export function Aircraft() {
  const side = (sign) => html`
    <g transform="scale(1 ${sign})">
      <rect class="cabin-wing" x="21" y="6" width="6" height="2" rx="0.8" />
      <path class="cabin-wing" d="M20 3 38 19h3L34 7V3zM55 2l6 6h2l-2-7z" />
    </g>
  `;
  return html`
    ${[1, -1].map(side)}
    <path class="cabin-hull" d="M7-3.9H53C57-3.9 63-1.6 63 0S57 3.9 53 3.9H7C2 3.9-2 1.6-2 0S2-3.9 7-3.9z" />
    <path class="cabin-cockpit" d="M1.2-1.5Q-.8 0 1.2 1.5" />
    <path class="cabin-seats" d="${SEATS}M53-2.9h2.4v.9H53zM53 2h2.4v.9H53zM57.6-1.2h.9v2.4h-.9z" />
  `;
}
