import { useEffect, useInsertionEffect, useMemo, useRef, useState, useSyncExternalStore } from 'react';
import type { LiveSource, SourceRequest } from '../live/source.ts';

export type Registration = { cancel(): void } | undefined;

/**
 * Returns the latest value of a source. A new owner or key restarts the source, and no render sees a value of the
 * former one.
 */
export function useSource<T>(
  owner: unknown,
  key: string,
  start: (publish: (value: T) => void) => Registration,
): T | undefined {
  const [latest, setLatest] = useState<{ owner: unknown; key: string; value: T }>();
  // biome-ignore lint/correctness/useExhaustiveDependencies: the owner and the key stand for all that start captures
  useEffect(() => {
    let isActive = true;
    const registration = start((value) => isActive && setLatest({ owner, key, value }));
    return () => {
      isActive = false;
      registration?.cancel();
      setLatest(undefined);
    };
  }, [owner, key]);
  return latest && latest.owner === owner && latest.key === key ? latest.value : undefined;
}

/** Returns the outcome of the owner's promise. It outlasts the cleanup of effects, as in a hidden `Activity`. */
export function useOutcome<T>(owner: unknown, start: () => PromiseLike<T> | undefined): T | undefined {
  const [latest, setLatest] = useState<{ owner: unknown; outcome: T }>();
  // biome-ignore lint/correctness/useExhaustiveDependencies: the owner stands for all that start captures
  useEffect(() => {
    let isActive = true;
    start()?.then((outcome) => isActive && setLatest({ owner, outcome }));
    return () => {
      isActive = false;
    };
  }, [owner]);
  return latest && latest.owner === owner ? latest.outcome : undefined;
}

/** Returns the source of the request, and its state. */
export function useLive<S extends LiveSource<object>>(request: SourceRequest<S>): [ReturnType<S['getState']>, S] {
  const committed = useRef<S | undefined>(undefined);
  // biome-ignore lint/correctness/useExhaustiveDependencies: the database and the key stand for the request
  const source = useMemo(() => request.create(committed.current), [request.ditto, request.key]);
  useInsertionEffect(() => {
    committed.current = source;
    request.update?.(source);
  });
  const state = useSyncExternalStore(source.subscribe, source.getState, source.getState);
  return [state as ReturnType<S['getState']>, source];
}

/** Lets a callback or an effect read the value of the latest render, without depending on it. */
export function useLatest<T>(value: T): { readonly current: T } {
  const latest = useRef(value);
  // This kind of effect runs before all others, also those of children.
  useInsertionEffect(() => {
    latest.current = value;
  });
  return latest;
}
