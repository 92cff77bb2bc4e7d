import { useCallback, useEffect, useRef, useState } from 'react';
import type {
  Ditto,
  DQLQueryArguments,
  QueryResultItem,
  StoreObserver,
  SyncSubscription,
  SyncSubscriptionPriority,
} from '../index.ts';
import { CallFollower, type QueryCall } from '../live/follower.ts';
import { keyOf } from '../live/key.ts';
import { isSameData } from '../plain-data.ts';
import type { Untyped } from '../values.ts';
import { missing } from './instances.ts';
import { useDitto } from './providers.ts';
import { type Registration, useLatest, useSource } from './source.ts';
import { useVolatility } from './volatile.ts';

export interface UseQueryParams<U extends DQLQueryArguments = DQLQueryArguments> {
  /** Compared by value, so they need no `useMemo`. */
  queryArguments?: U;
  /** Chooses among the provider's instances. */
  persistenceDirectory?: string;
  /** Observes the query without subscribing to it. */
  localOnly?: boolean;
  /** The priority of the subscription. */
  priority?: SyncSubscriptionPriority;
  /** Without it, errors go to the console too. */
  onError?: (error: unknown) => void;
}

export interface UseQueryReturn<T> {
  ditto: Ditto;
  /** None while loading. */
  items: QueryResultItem<T>[];
  /** A rejected subscription is an error beside the local items. */
  error: unknown;
  isLoading: boolean;
  /** Registers the query anew, and resolves with its next result or error. It leaves `isLoading` false. */
  reset: () => Promise<void>;
  storeObserver?: StoreObserver;
  syncSubscription?: SyncSubscription;
}

type QueryState<T> = Omit<UseQueryReturn<T>, 'ditto' | 'reset'>;

const LOADING: QueryState<never> = { items: [], error: null, isLoading: true };

/** The live result of a SELECT, to which it also subscribes. */
export function useQuery<T = Untyped, U extends DQLQueryArguments = DQLQueryArguments>(
  query: string,
  params: UseQueryParams<U> = {},
): UseQueryReturn<T> {
  const { queryArguments, persistenceDirectory, localOnly, priority } = params;
  const { ditto, loading, error: setupError } = useDitto(persistenceDirectory);
  const onError = useLatest(params.onError ?? ((error) => console.error(`[ibid] useQuery failed: ${query}`, error)));
  const call = { query, args: queryArguments };
  const results = useRef(0);
  // React abandons a render in which no state has changed, and then never starts the source of its key. So each result changes a state.
  const [shownResults, setShownResults] = useState(0);
  const volatility = useVolatility(call, () => results.current !== shownResults);
  const key = keyOf(volatility.keyOf(call), [persistenceDirectory, Boolean(localOnly), priority, loading]);
  const { resets, reset, onSettled } = useReset(key);
  const watcher = useRef<QueryWatcher<T> | undefined>(undefined);
  const state = useSource<QueryState<T>>(ditto, `${resets.count} ${key}`, (publish) => {
    const show = (next: QueryState<T>) => {
      setShownResults(++results.current);
      publish(next);
      onSettled();
    };
    if (ditto) {
      watcher.current = new QueryWatcher(ditto, call, params, show, (error) => onError.current(error));
      return watcher.current;
    }
    if (!loading) {
      const error = setupError ?? missing(persistenceDirectory);
      show({ items: [], error, isLoading: false });
      onError.current(error);
    }
    return undefined;
  });
  useEffect(() => (volatility.parts.length > 0 ? watcher.current?.follow(call) : undefined));
  return { ...(state ?? { ...LOADING, isLoading: resets.key !== key }), ditto, reset };
}

/** Observes a query and subscribes to it. Both follow the volatile arguments, while the former items stay. */
class QueryWatcher<T> {
  readonly #ditto: Ditto;
  readonly #params: UseQueryParams;
  readonly #show: (state: QueryState<T>) => void;
  readonly #onError: (error: unknown) => void;
  readonly #follower: CallFollower;
  #state: QueryState<T> = { ...LOADING };
  #registration: Registration;
  /** It outlasts a followed call, which would otherwise clear and repeat it, and so cause renders for ever. */
  #subscriptionError: unknown = null;

  constructor(
    ditto: Ditto,
    call: QueryCall,
    params: UseQueryParams,
    show: (state: QueryState<T>) => void,
    onError: (error: unknown) => void,
  ) {
    this.#ditto = ditto;
    this.#params = params;
    this.#show = show;
    this.#onError = onError;
    this.#follower = new CallFollower(call, () => this.#restart());
    this.#registration = this.#register(false);
  }

  follow(call: QueryCall): void {
    this.#follower.follow(call);
  }

  cancel(): void {
    this.#registration?.cancel();
    this.#registration = undefined;
  }

  /** The new subscription precedes the end of the former one, so that sync has no gap. */
  #restart(): void {
    const former = this.#registration;
    if (former) {
      this.#registration = this.#register(true);
      former.cancel();
    }
  }

  /** A followed call does not show an unchanged outcome again, because that render would bring the next call. */
  #register(isFollowing: boolean): Registration {
    const { query, args } = this.#follower.call;
    const { localOnly, priority } = this.#params;
    let storeObserver: StoreObserver<T> | undefined;
    let syncSubscription: SyncSubscription | undefined;
    let queryError: unknown;
    const update = (change: Partial<QueryState<T>>) => {
      this.#state = { ...this.#state, ...change };
      if (!this.#state.isLoading) {
        this.#show(this.#state);
      }
    };
    const fail = (error: unknown, isLoading: boolean) => {
      if (!isFollowing || String(error) !== String(this.#state.error)) {
        update({ error, isLoading });
        this.#onError(error);
      }
    };
    const onQueryError = (error: unknown) => {
      queryError = error;
      this.#follower.onAnswer();
      fail(error, false);
    };
    const onItems = (items: QueryResultItem<T>[]) => {
      this.#follower.onAnswer();
      if (!isFollowing || !this.#shows(items, this.#subscriptionError)) {
        update({ items, isLoading: false, error: this.#subscriptionError });
      }
    };
    try {
      storeObserver = this.#ditto.store.registerObserver<T>(query, ({ items }) => onItems(items), args, onQueryError);
      if (!localOnly) {
        syncSubscription = this.#ditto.sync.registerSubscription(query, args, { priority }, (error) => {
          this.#subscriptionError = error;
          if (!queryError) {
            fail(error, this.#state.isLoading);
          }
        });
      }
      // The next render gets these, without being caused by them.
      Object.assign(this.#state, { storeObserver, syncSubscription });
    } catch (error) {
      onQueryError(error);
    }
    return {
      cancel() {
        storeObserver?.cancel();
        syncSubscription?.cancel();
      },
    };
  }

  #shows(items: QueryResultItem<T>[], error: unknown): boolean {
    const shown = this.#state;
    return (
      String(shown.error) === String(error) &&
      shown.items.length === items.length &&
      items.every((item, index) => isSameData(item.value, shown.items[index]?.value))
    );
  }
}

/** Counts the resets, and remembers for which query the last one was. Its promise also resolves when the component unmounts. */
function useReset(key: string) {
  const [resets, setResets] = useState<{ count: number; key?: string }>({ count: 0 });
  const waiting = useRef<(() => void)[]>([]);
  const onSettled = useCallback(() => {
    for (const resolve of waiting.current.splice(0)) {
      resolve();
    }
  }, []);
  useEffect(() => onSettled, [onSettled]);
  const reset = useCallback(() => {
    setResets(({ count }) => ({ count: count + 1, key }));
    return new Promise<void>((resolve) => waiting.current.push(resolve));
  }, [key]);
  return { resets, reset, onSettled };
}
