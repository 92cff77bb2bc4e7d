// Columns that the user can resize and hide, for the Data view's grid and for the results of statements.
import { useRef, useState } from 'preact/hooks';
import { html } from '../html.js';
import { stringify } from '../json.js';
import { isUuid } from './json-tree.js';
import { Menu } from './menu.js';

const MEASURED_ROWS = 30;
const CHARACTER_PX = 7.3;
const CELL_PADDING_PX = 46;
const FITTED_PX = { min: 96, max: 320 };
const RESIZED_PX = { min: 48, max: 1600 };
const KEY_STEP_PX = 24;
const TOOLTIP_CHARACTERS = 1000;
const UUID_CHARACTERS = 8;

/** The usual names of the field by which people know a document. */
const HEADLINE = /^(title|name|label|subject|text)$/i;
const TIMESTAMP = /^\d{4}-\d\d-\d\d/;

const clamp = (value, { min, max }) => Math.round(Math.min(max, Math.max(min, value)));

const fullLength = (value) => stringify(value)?.length ?? 0;
const shortLength = (value) => (isUuid(value) ? UUID_CHARACTERS : fullLength(value));

/** Returns the width that fits the name and the first values, up to `max`. By default, only the start of a UUID fits. */
export function fitWidth(name, values, max = FITTED_PX.max, lengthOf = shortLength) {
  const lengths = values.slice(0, MEASURED_ROWS).map(lengthOf);
  return clamp(Math.max(name.length, ...lengths) * CHARACTER_PX + CELL_PADDING_PX, { ...FITTED_PX, max });
}

/** Returns how early a column comes: 0 for a title or name, 1 for other text that people read, and 2 for the rest. */
export function readingRank(name, values) {
  const isText = values.some((value) => typeof value === 'string' && !isUuid(value) && !TIMESTAMP.test(value));
  if (!isText) return 2;
  return HEADLINE.test(name) ? 0 : 1;
}

/** The text of a cell, in which a string has no quotes. */
export const cellText = (value) => (typeof value === 'string' ? value : stringify(value));

export function cellTooltip(value) {
  const text = cellText(value);
  return text?.length > TOOLTIP_CHARACTERS ? `${text.slice(0, TOOLTIP_CHARACTERS)}…` : text;
}

function readLayout(storageName) {
  const { widths, hidden } = JSON.parse((storageName && localStorage.getItem(storageName)) ?? '{}');
  return { widths: new Map(widths), hidden: new Set(hidden) };
}

/**
 * @typedef {object} ColumnLayout what the user has chosen
 * @property {Map<string, number>} widths
 * @property {Set<string>} hidden
 * @property {function(string, number)} resize
 * @property {function(string)} toggle hides or shows a column
 * @property {function()} reset
 */

/**
 * @param {string} [name] with it, the browser keeps the layout
 * @returns {ColumnLayout}
 */
export function useColumnLayout(name) {
  const storageName = name === undefined ? null : `ibid.columns:${location.pathname}:${name}`;
  const [layout, setLayout] = useState(() => readLayout(storageName));
  function change(changes) {
    const next = { ...layout, ...changes };
    setLayout(next);
    if (storageName) localStorage.setItem(storageName, JSON.stringify({ widths: [...next.widths], hidden: [...next.hidden] }));
  }
  function toggle(column) {
    const hidden = new Set(layout.hidden);
    if (!hidden.delete(column)) hidden.add(column);
    change({ hidden });
  }
  return {
    ...layout,
    toggle,
    resize: (column, width) => change({ widths: new Map(layout.widths).set(column, clamp(width, RESIZED_PX)) }),
    reset: () => change(readLayout(null)),
  };
}

/** The right edge of a column's header. Dragging and the arrow keys move it; a double click and Enter fit the column to `values()`. */
export function ColumnResizer({ name, width, values, layout, tabindex = 0 }) {
  const grip = useRef();
  const fit = () => layout.resize(name, fitWidth(name, values(), RESIZED_PX.max, fullLength));
  function onPointerDown(event) {
    event.preventDefault();
    event.target.setPointerCapture(event.pointerId);
    grip.current = width - event.clientX;
  }
  function onPointerMove(event) {
    if (event.target.hasPointerCapture(event.pointerId)) layout.resize(name, grip.current + event.clientX);
  }
  function onKeyDown(event) {
    const step = { ArrowLeft: -KEY_STEP_PX, ArrowRight: KEY_STEP_PX }[event.key];
    if (!step && event.key !== 'Enter') return;
    event.preventDefault();
    if (step) layout.resize(name, width + step);
    else fit();
  }
  return html`
    <span
      class="column-resizer"
      role="separator"
      aria-orientation="vertical"
      aria-label="Width of ${name}"
      aria-valuemin=${RESIZED_PX.min}
      aria-valuemax=${RESIZED_PX.max}
      aria-valuenow=${width}
      title="Drag to resize, or double-click to fit"
      onDblClick=${fit}
      ...${{ tabindex, onPointerDown, onPointerMove, onKeyDown }}
    />
  `;
}

/** Hides and shows the columns with these names. It belongs in a bar below the table. */
export function ColumnsMenu({ names, layout }) {
  const hiddenCount = names.filter((name) => layout.hidden.has(name)).length;
  const items = [
    { label: 'Reset the columns', icon: 'refresh', disabled: layout.hidden.size + layout.widths.size === 0, onSelect: layout.reset },
    ...names.map((name) => ({ label: name || '""', isChecked: !layout.hidden.has(name), onSelect: () => layout.toggle(name) })),
  ];
  const note = hiddenCount > 0 ? ` ${hiddenCount} hidden` : '';
  return html`
    <${Menu} upwards kind="ghost" small icon="columns" label=${`Columns${note}`} items=${items}>
      <span class="wide-only">Columns</span>${note && html`<span class="columns-hidden">${note}</span>`}
    <//>
  `;
}
