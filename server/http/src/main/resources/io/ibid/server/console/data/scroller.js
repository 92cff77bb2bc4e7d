// Scrolls through a row window: it moves the window before its edge comes into view, and keeps the visible rows in place when rows change.
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';
import { useAction } from '../hooks.js';
import { html } from '../html.js';
import { Badge, Button, toastError } from '../ui/index.js';
import { WINDOW_ROWS } from './row-window.js';
import { cursorOf } from './statements.js';

/** The window moves when fewer rows than this are left beyond the visible ones. */
const MARGIN_ROWS = 25;
const PAGE_ROWS = 50;
const SETTLE_MS = 300;

/** Returns the row elements, and the indexes of the first and the last visible one. */
function measure(scroller) {
  const elements = [...scroller.querySelectorAll('[data-row]')];
  const { top, bottom } = scroller.getBoundingClientRect();
  const covered = scroller.querySelector('thead')?.offsetHeight ?? 0;
  const first = elements.findIndex((element) => element.getBoundingClientRect().bottom > top + covered + 1);
  const last = elements.findLastIndex((element) => element.getBoundingClientRect().top < bottom);
  return { elements, first: Math.max(0, first), last };
}

/**
 * Returns the first visible row that the next page has too, with its position on the screen. An unchanged row is
 * preferred, since an update may move a row in the order. At the top of the collection there is no anchor, so that new
 * first rows come into view.
 */
function findAnchor(scroller, page, next) {
  if (page.isFirst && scroller.scrollTop === 0) return undefined;
  const { elements, first } = measure(scroller);
  const visible = page.rows.slice(first);
  const row = visible.find((each) => next.rows.includes(each)) ?? visible.find(({ key }) => next.rows.some((other) => other.key === key));
  const element = elements[page.rows.indexOf(row)];
  return element && { element, top: element.getBoundingClientRect().top };
}

/**
 * Keeps the visible rows in place when the page changes. Not all browsers do that by themselves, and none does at the
 * very top.
 */
function useScrollAnchor(scroller, page) {
  const rendered = useRef();
  // Measured while rendering, when the elements still show the previous page.
  const anchor = rendered.current && rendered.current !== page ? findAnchor(scroller.current, rendered.current, page) : undefined;
  useLayoutEffect(() => {
    const element = scroller.current;
    const scrollTo = rendered.current?.position === page.position ? undefined : page.position.scrollTo;
    rendered.current = page;
    if (scrollTo) element.scrollTop = scrollTo === 'top' ? 0 : element.scrollHeight;
    else if (anchor) element.scrollTop += anchor.element.getBoundingClientRect().top - anchor.top;
  }, [page]);
}

/** The up and down arrows move the focus to the same control of the neighbouring row. */
function moveFocusBetweenRows(event) {
  const row = event.target.closest('[data-row]');
  const neighbour = { ArrowUp: row?.previousElementSibling, ArrowDown: row?.nextElementSibling }[event.key];
  if (!neighbour || event.defaultPrevented) return;
  event.preventDefault();
  neighbour.querySelector(event.target.matches('input') ? 'input' : 'a').focus();
}

/**
 * The scrolling rows, and below them a bar with `status` and the buttons that page.
 *
 * @param {object} props
 * @param {import('./row-window.js').Page} props.page its rows are the children's elements with the attribute `data-row`
 * @param {function(?import('./statements.js').Cursor)} props.onSettle gets the first visible row when scrolling has stopped; null at the top
 */
export function Scroller({ rowWindow, page, sort, status, onSettle, children }) {
  const scroller = useRef();
  const settleTimer = useRef();
  const moveBefore = useAction(rowWindow.moveBefore);
  useScrollAnchor(scroller, page);
  useEffect(() => () => clearTimeout(settleTimer.current), []);
  useEffect(() => {
    if (moveBefore.error) toastError(moveBefore.error);
  }, [moveBefore.error]);

  const cursorAt = (index) => (page.rows.length > 0 ? cursorOf(page.rows[Math.min(index, page.rows.length - 1)], sort) : page.position.cursor);

  /**
   * Moves the window when the visible rows approach its edge. A window that has shrunk because of large documents moves
   * only by the buttons.
   */
  function slide() {
    if (rowWindow.isLoading || rowWindow.page.error || moveBefore.isBusy || page.size < WINDOW_ROWS) return;
    const { first, last } = measure(scroller.current);
    if (!page.isFirst && first < MARGIN_ROWS) moveBefore.run(cursorAt(0), 2 * MARGIN_ROWS);
    else if (!page.isLast && last >= page.size - MARGIN_ROWS && first > MARGIN_ROWS + 5) rowWindow.moveTo(cursorAt(first - MARGIN_ROWS - 5));
  }
  const settle = useRef();
  settle.current = () => {
    const { first } = measure(scroller.current);
    onSettle(page.isFirst && first === 0 ? null : cursorAt(first));
  };
  function settleSoon() {
    clearTimeout(settleTimer.current);
    settleTimer.current = setTimeout(() => settle.current(), SETTLE_MS);
  }
  function onScroll() {
    slide();
    settleSoon();
  }
  useEffect(onScroll, [page.position, page.isLast, page.rows.length === 0]);

  const step = Math.min(PAGE_ROWS, page.size - 1);
  const firstVisible = () => measure(scroller.current).first;
  const pagers = [
    ['First documents', 'first', () => rowWindow.moveTo(null, 'top')],
    ['Previous page', 'chevron-left', () => (page.isFirst && firstVisible() <= step ? rowWindow.moveTo(null, 'top') : moveBefore.run(cursorAt(firstVisible()), step, 'top'))],
    ['Next page', 'chevron-right', () => rowWindow.moveTo(cursorAt(firstVisible() + step), 'top')],
    ['Last documents', 'last', () => moveBefore.run(null, page.size - 1, 'bottom')],
  ];
  const hasOnePage = page.isFirst && page.isLast && page.rows.length <= step;
  const { error } = rowWindow.page;
  const liveness = html`<${Badge} dot tone=${error ? 'warning' : 'success'}>${error ? 'Reconnecting' : 'Live'}<//>`;
  return html`
    <div class="data-rows" ref=${scroller} role="group" aria-label="Documents" tabindex="0" onScroll=${onScroll} onKeyDown=${moveFocusBetweenRows}>${children}</div>
    <div class="data-rows-bar">
      ${status}
      ${(rowWindow.isLoading || moveBefore.isBusy) && html`<span class="data-busy" role="status" aria-label="Loading"><span class="spinner" /></span>`}
      ${liveness}
      ${pagers.map(([label, icon, onClick]) => html`<${Button} kind="ghost" small ...${{ label, icon, onClick }} disabled=${hasOnePage} />`)}
    </div>
  `;
}
