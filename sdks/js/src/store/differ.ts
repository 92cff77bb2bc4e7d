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
    const runs = sharedRuns(old, items);
    const unshared = runs.reduce((count, run) => count - run.length, items.length);
    const unmatched = positionsByIdentity(old, runs);
    const diff = new Diff();
    const kept: Diff['moves'] = [];
    const match = (to: number) => {
      const from = unmatched.size === 0 ? undefined : unmatched.get(identityOf(items[to] as QueryResultItem))?.pop();
      if (from === undefined) {
        diff.insertions.push(to);
      } else {
        kept.push({ from, to });
        if (!isEqual(old[from], items[to])) {
          diff.updates.push(to);
        }
      }
    };
    let next = 0;
    for (const run of runs) {
      while (next < run.to) {
        match(next++);
      }
      // A run that outnumbers all items outside the runs never moves, so that many of its items stand for it.
      for (let i = 0; i < Math.min(run.length, unshared + 1); i++) {
        kept.push({ from: run.from + i, to: run.to + i });
      }
      next += run.length;
    }
    const stays = longestIncreasing(kept.map(({ from }) => from));
    return Object.assign(diff, {
      deletions: [...unmatched.values()].flat().sort((a, b) => a - b),
      moves: kept.filter((_, index) => !stays[index]),
    });
  }
}

/** Consecutive items that both lists have, by their first position in the old list and in the new one. */
interface SharedRun {
  from: number;
  to: number;
  length: number;
}

/** The number of old items among which an item is sought. */
const LOOKAHEAD = 64;

/** Returns the equal start of both lists, the runs of the same objects after it, and their equal end. */
function sharedRuns(old: readonly QueryResultItem[], items: readonly QueryResultItem[]): SharedRun[] {
  const { start, end } = equalEnds(old, items);
  let run = { from: 0, to: 0, length: start };
  const runs = [run];
  for (let to = start; to < items.length - end; to++) {
    let from = run.from + run.length;
    const limit = Math.min(from + LOOKAHEAD, old.length - end);
    while (from < limit && old[from] !== items[to]) {
      from++;
    }
    if (from === limit) {
      continue;
    }
    if (from !== run.from + run.length || to !== run.to + run.length) {
      run = { from, to, length: 0 };
      runs.push(run);
    }
    run.length++;
  }
  return [...runs, { from: old.length - end, to: items.length - end, length: end }];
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

/** Indexes the old items outside the runs. The positions of each identity are descending. */
function positionsByIdentity(old: readonly QueryResultItem[], runs: SharedRun[]): Map<string, number[]> {
  const positions = new Map<string, number[]>();
  let position = old.length - 1;
  for (const run of [...runs].reverse()) {
    for (; position >= run.from + run.length; position--) {
      const identity = identityOf(old[position] as QueryResultItem);
      const known = positions.get(identity) ?? [];
      known.push(position);
      positions.set(identity, known);
    }
    position -= run.length;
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
