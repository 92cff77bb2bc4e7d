import { encode } from '../cbor.ts';
import { check } from '../checks.ts';
import { QueryResultItem } from './result.ts';

/** How a list of items differs from an earlier one. */
export class Diff {
  /** Positions in the new list, ascending. */
  readonly insertions: number[] = [];
  /** Positions in the old list, ascending. */
  readonly deletions: number[] = [];
  /** Positions in the new list of the items whose content has changed, ascending. */
  readonly updates: number[] = [];
  /** As few as possible: an item that others merely push along has not moved. */
  readonly moves: { from: number; to: number }[] = [];
}

/** Compares each list of items with the one before it. Items are matched by `_id`, or by their whole content if they have none. */
export class Differ {
  #previous: readonly QueryResultItem[] = [];

  /** The first call reports every item as inserted. */
  diff(items: readonly QueryResultItem[]): Diff {
    const areItems = Array.isArray(items) && items.every((item) => item instanceof QueryResultItem);
    check(areItems, 'The argument of diff', items, 'the items of a result, not their values');
    const old = this.#previous;
    this.#previous = [...items];
    const { start, end } = equalEnds(old, items);
    const unmatched = positionsByIdentity(old, start, old.length - end);
    const diff = new Diff();
    const kept: Diff['moves'] = [];
    for (let to = start; to < items.length - end; to++) {
      const from = unmatched.size === 0 ? undefined : unmatched.get(identityOf(items[to] as QueryResultItem))?.pop();
      if (from === undefined) {
        diff.insertions.push(to);
      } else {
        kept.push({ from, to });
        if (!isEqual(old[from], items[to])) {
          diff.updates.push(to);
        }
      }
    }
    const stays = longestIncreasing(kept.map(({ from }) => from));
    return Object.assign(diff, {
      deletions: [...unmatched.values()].flat().sort((a, b) => a - b),
      moves: kept.filter((_, index) => !stays[index]),
    });
  }
}

/** Returns how many items are equal at the start of both lists, and how many more at their ends. */
function equalEnds(old: readonly QueryResultItem[], items: readonly QueryResultItem[]): { start: number; end: number } {
  const shorter = Math.min(old.length, items.length);
  let start = 0;
  while (start < shorter && isEqual(old[start], items[start])) {
    start++;
  }
  let end = 0;
  while (start + end < shorter && isEqual(old.at(-1 - end), items.at(-1 - end))) {
    end++;
  }
  return { start, end };
}

/** The positions of each identity are descending. */
function positionsByIdentity(items: readonly QueryResultItem[], from: number, to: number): Map<string, number[]> {
  const positions = new Map<string, number[]>();
  for (let position = to - 1; position >= from; position--) {
    const identity = identityOf(items[position] as QueryResultItem);
    const known = positions.get(identity) ?? [];
    known.push(position);
    positions.set(identity, known);
  }
  return positions;
}

function identityOf(item: QueryResultItem): string {
  const id = (item.isMaterialized ? item : item.copy()).value._id;
  return typeof id === 'string' ? `"${id}` : (id === undefined ? item.bytes : encode(id)).join();
}

/** The engine's CBOR is canonical, so equal rows have equal bytes. */
function isEqual(a: QueryResultItem | undefined, b: QueryResultItem | undefined): boolean {
  if (a === b || !a || !b) {
    return a === b;
  }
  const [left, right] = [a.bytes, b.bytes];
  return left.length === right.length && left.every((byte, index) => byte === right[index]);
}

/** Marks a longest increasing subsequence, found by patience sorting. */
function longestIncreasing(values: number[]): Uint8Array {
  const tails: number[] = [];
  const predecessors = values.map((value, index) => {
    let [low, high] = [0, tails.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((values[tails[middle] as number] as number) < value) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    tails[low] = index;
    return tails[low - 1];
  });
  const marks = new Uint8Array(values.length);
  for (let index = tails.at(-1); index !== undefined; index = predecessors[index]) {
    marks[index] = 1;
  }
  return marks;
}
