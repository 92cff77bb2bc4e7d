import { useEffect, useRef } from 'react';
import type { Ditto } from '../index.ts';
import type { QueryCall } from '../live/follower.ts';
import type { QuerySource } from '../live/query.ts';
import type { Stop } from '../live/source.ts';
import type { QueryState } from '../live/types.ts';
import { suspend, volatilityInRetries } from './retries.ts';
import { useLive } from './source.ts';
import type { Volatility } from './volatile.ts';

/** React does not report that it has abandoned a render. So a result waits only this long for its component to mount. */
const RESULT_RETENTION_MS = 10_000;
/** An error must reach its boundary, but the boundary's retry must run the query again. */
const ERROR_RETENTION_MS = 500;

/** A component that suspends loses its state, so its query waits here for the next attempt. */
const retained = new WeakMap<Ditto, Map<string, { source: QuerySource<unknown>; release: Stop }>>();
const loads = new WeakMap<QuerySource<unknown>, Promise<void>>();

/** Returns the state of a query once it has a result or an error, and suspends until then. */
export function useLoadedQuery(ditto: Ditto, call: QueryCall): QueryState<unknown> {
  const committed = useRef<{ key: string; volatility: Volatility } | undefined>(undefined);
  const last = committed.current;
  const inRetries = volatilityInRetries(ditto, call);
  const isKnown = last && (last.volatility.parts.length > 0 || last.volatility.request(ditto, call).key === last.key);
  const volatility = isKnown ? last.volatility : inRetries;
  const isVolatile = volatility.parts.length > 0;
  const request = volatility.request(ditto, call);
  const { key } = request;
  const create: typeof request.create = (previous) => {
    const loaded = retained.get(ditto)?.get(key)?.source;
    // Components with the same key may differ in their volatile arguments, so each needs a source of its own.
    return loaded && isVolatile && !loaded.getState().isLoading
      ? request.create(previous).startFrom(loaded)
      : (loaded ?? request.create(previous));
  };
  const [state, source] = useLive({ ...request, create });
  useEffect(() => {
    committed.current = { key, volatility };
    const entry = retained.get(ditto)?.get(key);
    if (entry && (entry.source === source || isVolatile)) {
      entry.release();
    }
  });
  if (state.isLoading) {
    throw suspend(ditto, call, loadQuery(ditto, key, source)); // React 18 lacks `use`
  }
  return state;
}

/** Runs and retains the query. Resolves with its first result or error. */
function loadQuery(ditto: Ditto, key: string, source: QuerySource<unknown>): Promise<void> {
  const load = loads.get(source) ?? retain(ditto, key, source).finally(() => loads.delete(source));
  loads.set(source, load);
  return load;
}

function retain(ditto: Ditto, key: string, source: QuerySource<unknown>): Promise<void> {
  const queries = retained.get(ditto) ?? new Map();
  retained.set(ditto, queries);
  return new Promise((resolve) => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const release = () => {
      clearTimeout(timer);
      unsubscribe();
      if (queries.get(key)?.release === release) {
        queries.delete(key);
      }
      resolve();
    };
    const onChange = () => {
      const { isLoading, error } = source.getState();
      if (!isLoading) {
        timer ??= setTimeout(release, error ? ERROR_RETENTION_MS : RESULT_RETENTION_MS);
        timer.unref?.();
        resolve();
      }
    };
    const unsubscribe = source.subscribe(onChange);
    queries.set(key, { source, release });
    onChange();
  });
}
