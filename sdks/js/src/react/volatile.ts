// An argument such as `Date.now()` is volatile: it changes with every render, so the render that should show a result asks for another query.
import { useInsertionEffect, useRef } from 'react';
import { type Ditto, Logger } from '../index.ts';
import type { QueryCall } from '../live/follower.ts';
import { keyOf } from '../live/key.ts';
import { type QuerySource, queryRequest } from '../live/query.ts';
import type { SourceRequest } from '../live/source.ts';
import type { QueryOptions, QueryState } from '../live/types.ts';
import { useLive } from './source.ts';

/** A real change can coincide with a result, but hardly this often in a row. */
const MISSED_RESULTS_MAX = 3;
/** Within a shorter time, even a clock may give the same value twice. */
const STEADY_MS = 100;
const TEXT = 'the text';

/** Names the parts of a call as a message does. */
function partsOf({ query, args }: QueryCall): Map<string, unknown> {
  const named = Object.entries(args ?? {}).map(([name, value]) => [`the argument :${name}`, value] as const);
  return new Map<string, unknown>([[TEXT, query], ...named]);
}

function changedParts(former: QueryCall, next: QueryCall): string[] {
  const before = partsOf(former);
  const changed = [...partsOf(next)].filter(([part, value]) => keyOf('', value) !== keyOf('', before.get(part)));
  return changed.map(([part]) => part);
}

/** What the renders so far have shown about the parts of a call. It is immutable, because React may abandon a render. */
export class Volatility {
  static readonly NONE = new Volatility([], [], 0);

  readonly parts: readonly string[];
  /** The other parts that have changed at each of the latest results, and the number of those results. */
  readonly #suspects: readonly string[];
  readonly #missedResults: number;

  private constructor(parts: readonly string[], suspects: readonly string[], missedResults: number) {
    this.parts = parts;
    this.#suspects = suspects;
    this.#missedResults = missedResults;
  }

  get hasSuspects(): boolean {
    return this.#suspects.length > 0;
  }

  /** Compares the call that has got a result with the call of the render that this result has caused. */
  afterResult(answered: QueryCall, next: QueryCall): Volatility {
    const changed = changedParts(answered, next).filter((part) => !this.parts.includes(part));
    const again = changed.filter((part) => this.#suspects.includes(part));
    if (again.length === 0) {
      return new Volatility(this.parts, changed, 1);
    }
    return this.#missedResults + 1 < MISSED_RESULTS_MAX
      ? new Volatility(this.parts, again, this.#missedResults + 1)
      : new Volatility([...this.parts, ...again], [], 0);
  }

  /** Compares the calls of two renders that were some time apart. A part that has stayed only seemed volatile, as a dragged slider can. */
  afterPause(former: QueryCall, next: QueryCall): Volatility {
    const parts = changedParts(former, next).filter((part) => this.parts.includes(part));
    return parts.length === this.parts.length ? this : new Volatility(parts, [], 0);
  }

  /** Identifies a call without its volatile parts. */
  keyOf(call: QueryCall): string {
    const steadyParts = [...partsOf(call)].filter(([part]) => !this.parts.includes(part));
    return this.parts.length === 0 ? keyOf(call.query, call.args) : keyOf('volatile', steadyParts);
  }

  /** The volatile parts do not identify the source, which follows them in the background. */
  request<T>(ditto: Ditto, call: QueryCall, options?: QueryOptions): SourceRequest<QuerySource<T>> {
    const request = queryRequest<T>(ditto, call.query, call.args, options);
    if (this.parts.length === 0 || options?.enabled === false) {
      return request;
    }
    return { ...request, key: this.keyOf(call), update: (source) => source.follow(call) };
  }

  /** Logs the parts that were not known to be volatile before. */
  warn({ query }: QueryCall, former = Volatility.NONE): void {
    if (this.parts.length > former.parts.length) {
      Logger.warning(
        `In the query "${query}", ${this.parts.join(' and ')} changed with every render, so the rows follow that with a delay. ` +
          'Keep the value in a state, as with useState(Date.now)',
      );
    }
  }
}

interface CommittedRender {
  readonly call: QueryCall;
  readonly volatility: Volatility;
  readonly atMs: number;
  /** Whether the query has had a result since. */
  isOutdated(): boolean;
}

function volatilitySince(last: CommittedRender, call: QueryCall): Volatility {
  const hasPaused = last.volatility.parts.length > 0 && Date.now() - last.atMs >= STEADY_MS;
  const known = hasPaused ? last.volatility.afterPause(last.call, call) : last.volatility;
  return last.isOutdated() ? known.afterResult(last.call, call) : known;
}

/** Compares a hook's calls across renders. `isOutdated` tells whether the query has had a result since this render. */
export function useVolatility(call: QueryCall, isOutdated: () => boolean): Volatility {
  const committed = useRef<CommittedRender | undefined>(undefined);
  const volatility = committed.current ? volatilitySince(committed.current, call) : Volatility.NONE;
  useInsertionEffect(() => {
    volatility.warn(call, committed.current?.volatility);
    committed.current = { call, volatility, atMs: Date.now(), isOutdated };
  });
  return volatility;
}

/** Returns the state of a query, whose arguments may be volatile. */
export function useLiveQuery<T>(ditto: Ditto, call: QueryCall, options?: QueryOptions): QueryState<T> {
  const volatility = useVolatility(call, (): boolean => source.getState() !== state);
  const [state, source] = useLive(volatility.request<T>(ditto, call, options));
  return state;
}
