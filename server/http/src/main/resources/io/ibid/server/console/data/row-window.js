// A collection of any size is shown through a window: one live query for the rows from a cursor on. Scrolling moves the cursor.
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { execute } from '../api.js';
import { useLiveQuery } from '../hooks.js';
import { isEqual } from '../json.js';
import { toRow } from './rows.js';
import { cursorOf, selectBackwards, selectForwards } from './statements.js';

export const WINDOW_ROWS = 150;

/** Converts items to rows. An unchanged row keeps its object, so that a view can detect changes by identity. */
function reuseRows(items, outline, previous = []) {
  const known = new Map(previous.map((row) => [row.key, row]));
  return items.map((item) => toRow(item, outline)).map((row) => (isEqual(known.get(row.key), row) ? known.get(row.key) : row));
}

/**
 * @typedef {object} Page the rows that are shown, which stay while those of a new position load
 * @property {import('./rows.js').Row[]} rows
 * @property {{cursor: ?import('./statements.js').Cursor, scrollTo?: 'top'|'bottom'}} position without `scrollTo`, the visible rows keep their place
 * @property {number} size how many rows were requested
 * @property {boolean} isFirst
 * @property {boolean} isLast
 */

/**
 * The component that calls this must have a key that changes with the selection, except for its search. A new search
 * begins at `initialCursor` again, and the old rows stay until it has results.
 *
 * @param {import('./statements.js').Selection} selection
 */
export function useRowWindow(selection, outline, initialCursor) {
  const { search } = selection;
  const start = useMemo(() => ({ cursor: initialCursor, scrollTo: 'top' }), [search]);
  const [moved, setMoved] = useState();
  const position = moved?.start === start ? moved : start;
  const [size, setSize] = useState(WINDOW_ROWS);
  const lacksFields = search && !search.paths;
  const { data: items, error, reload } = useLiveQuery(...(lacksFields ? [] : selectForwards(selection, position.cursor, size)));

  const shown = useRef();
  shown.current = useMemo(() => {
    if (!items) return shown.current;
    return { rows: reuseRows(items, outline, shown.current?.rows), position, size, isFirst: position.cursor === null, isLast: items.length < size };
  }, [items, position, outline]);

  const canShrink = error?.isTooLarge && size > 2;
  useEffect(() => {
    if (canShrink) setSize(Math.max(2, Math.floor(size / 4)));
  }, [error]);

  const moves = useRef(0);
  function moveTo(cursor, scrollTo) {
    moves.current++;
    setMoved({ start, cursor, scrollTo });
  }

  /** Begins the window `count` rows before a cursor, or before the end if it is null. A later move wins over this one. */
  async function moveBefore(cursor, count, scrollTo) {
    const move = ++moves.current;
    const limit = cursor ? count + 1 : count;
    const { items: earlier } = await execute(...selectBackwards(selection, cursor, limit));
    const first = earlier.length < limit ? null : cursorOf(toRow(earlier.at(-1)), selection.sort);
    if (move === moves.current) moveTo(first, scrollTo);
  }

  return {
    /** @type {import('../hooks.js').Resource} of a `Page` */
    page: { data: shown.current, error: canShrink ? undefined : error, reload },
    isLoading: !items,
    moveTo,
    moveBefore,
  };
}
