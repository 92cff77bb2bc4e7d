import { createContext, createElement, type ReactNode, useContext, useMemo } from 'react';
import type { Ditto, DittoError, DQLQueryArguments, PresenceGraph } from './index.ts';
import { draftRequest } from './live/draft.ts';
import { statusRequest } from './live/status.ts';
import { subscriptionRequest } from './live/subscription.ts';
import type {
  CollectionName,
  DocumentOf,
  DocumentQuery,
  Draft,
  DraftOptions,
  QueryOptions,
  QueryState,
  RowOf,
  SubscriptionOptions,
  SubscriptionState,
  SyncStatus,
  UserState,
} from './live/types.ts';
import { userRequest } from './live/user.ts';
import { useLive, useOutcome, useSource } from './react/source.ts';
import { useLoadedQuery } from './react/suspense.ts';
import { useLiveQuery } from './react/volatile.ts';
import type { Untyped } from './values.ts';

export * from './live/types.ts';

const DittoContext = createContext<Ditto | undefined>(undefined);

export interface DittoProviderProps {
  /** Open it once, outside of any component. The provider does not close it. While there is none, as on a server, it shows the fallback. */
  ditto: Ditto | PromiseLike<Ditto> | null;
  /** Shown until the database is open. */
  fallback?: ReactNode;
  /** Shown if opening fails. Without it, the error goes to the nearest error boundary. */
  renderError?: (error: Error) => ReactNode;
  children?: ReactNode;
}

/** Gives the hooks below it their database. */
export function DittoProvider({ ditto, fallback, renderError, children }: DittoProviderProps): ReactNode {
  if (typeof ditto !== 'object') {
    throw new TypeError('DittoProvider needs the property ditto: a Ditto, a promise of one, or null');
  }
  const settled = useOutcome<{ opened: Ditto } | { error: Error }>(ditto, () =>
    ditto && 'then' in ditto
      ? ditto.then(
          (opened) => ({ opened }),
          (error) => ({ error }),
        )
      : undefined,
  );
  const outcome = ditto === null || 'then' in ditto ? settled : { opened: ditto };
  if (!outcome) {
    return fallback;
  }
  if ('opened' in outcome) {
    return createElement(DittoContext.Provider, { value: outcome.opened }, children);
  }
  if (!renderError) {
    throw outcome.error;
  }
  return renderError(outcome.error);
}

/** The open database of the nearest {@link DittoProvider}. */
export function useDitto(): Ditto {
  const ditto = useContext(DittoContext);
  if (!ditto) {
    throw new Error('The hooks of @ibid/sdk/react need a DittoProvider with a database above them');
  }
  return ditto;
}

/** Infers the rows' type from `DittoCollections`. */
export function useQuery<Q extends DocumentQuery, T extends RowOf<Q>>(
  query: Q,
  args?: DQLQueryArguments,
  options?: QueryOptions,
): QueryState<T>;
/** The live result of a SELECT on the local database. It does not subscribe. Arguments are compared by value. */
export function useQuery<T = Untyped>(query: string, args?: DQLQueryArguments, options?: QueryOptions): QueryState<T>;
// biome-ignore lint/suspicious/noExplicitAny: rows are untyped by default, as those of execute
export function useQuery<T = any>(query: string, args?: DQLQueryArguments): QueryState<T>;
export function useQuery(query: string, args?: DQLQueryArguments, options?: QueryOptions): QueryState<unknown> {
  return useLiveQuery(useDitto(), { query, args }, options);
}

/** Infers the rows' type from `DittoCollections`. */
export function useSuspenseQuery<Q extends DocumentQuery, T extends RowOf<Q>>(
  query: Q,
  args?: DQLQueryArguments,
): { readonly data: readonly T[] };
/** Like {@link useQuery}, but suspends until the first result, and throws errors to the nearest error boundary. */
export function useSuspenseQuery<T = Untyped>(query: string, args?: DQLQueryArguments): { readonly data: readonly T[] };
export function useSuspenseQuery(query: string, args?: DQLQueryArguments): { readonly data: readonly unknown[] } {
  const state = useLoadedQuery(useDitto(), { query, args });
  if (state.error) {
    throw state.error;
  }
  return state;
}

/** Subscribes with a priority, or only while enabled. Options are compared by value too. */
export function useSubscription(
  query: string,
  args?: DQLQueryArguments,
  options?: SubscriptionOptions,
): SubscriptionState;
/** Asks the server for the documents of a query while the component is mounted. */
export function useSubscription(query: string, args?: DQLQueryArguments): { readonly error?: DittoError };
export function useSubscription(
  query: string,
  args?: DQLQueryArguments,
  options?: SubscriptionOptions,
): SubscriptionState {
  return useLive(subscriptionRequest(useDitto(), query, args, options))[0];
}

/** Who uses the device. It follows each login and logout, in any tab. */
export function useUser(): UserState {
  return useLive(userRequest(useDitto()))[0];
}

/** The live state of sync, with the undelivered and the refused work. */
export function useSyncStatus(): SyncStatus {
  return useLive(statusRequest(useDitto()))[0];
}

/** Infers the document's type from `DittoCollections`. */
export function useDraft<C extends CollectionName, T extends DocumentOf<C>>(
  collection: C,
  id: unknown,
  options?: DraftOptions<T>,
): Draft<T>;
/** Holds a form's edits of one document, and saves only those. A null id disables the draft. */
export function useDraft<T = Untyped>(collection: string, id: unknown, options?: DraftOptions<T>): Draft<T>;
export function useDraft(collection: string, id: unknown, options?: DraftOptions<Untyped>): Draft<Untyped> {
  const [state, { actions }] = useLive(draftRequest(useDitto(), collection, id, options));
  return useMemo(() => ({ ...state, ...actions }), [state, actions]);
}

/** The live presence graph. Its `localPeer.isConnectedToDittoServer` shows whether the app is online. */
export function usePresence(): PresenceGraph {
  const ditto = useDitto();
  const graph = useSource<PresenceGraph>(ditto, '', (publish) => {
    const observer = ditto.presence.observe(publish);
    return { cancel: () => observer.stop() };
  });
  return graph ?? ditto.presence.graph;
}
