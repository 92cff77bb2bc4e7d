// Only types come from the SDK, so this bundle holds no second copy of it.
import { createContext, createElement, type ReactNode, useContext } from 'react';
import type { Ditto, DittoError, DQLQueryArguments, PresenceGraph, SyncSubscriptionOptions } from './index.ts';
import { keyOf, register, useSource } from './react/source.ts';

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
  const settled = useSource<{ opened: Ditto } | { error: Error }>(ditto, '', (publish) => {
    if (ditto && 'then' in ditto) {
      ditto.then(
        (opened) => publish({ opened }),
        (error) => publish({ error }),
      );
    }
  });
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

export interface QueryState<T> {
  /** The rows; none while loading and after an error. */
  readonly data: readonly T[];
  /** True until the first result for this query and these arguments. */
  readonly isLoading: boolean;
  readonly error?: DittoError;
}

const LOADING: QueryState<never> = Object.freeze({ data: Object.freeze([]), isLoading: true });

/** The live result of a SELECT on the local database. Arguments are compared by value, so they need no `useMemo`. */
// biome-ignore lint/suspicious/noExplicitAny: rows are untyped by default, as those of execute
export function useQuery<T = any>(query: string, args?: DQLQueryArguments): QueryState<T> {
  const ditto = useDitto();
  const state = useSource<QueryState<T>>(ditto, keyOf(query, args), (publish) => {
    const fail = (error: DittoError) => publish({ data: [], isLoading: false, error });
    return register(fail, () =>
      ditto.store.registerObserver<T>(
        query,
        ({ items }) => publish({ data: items.map((item) => item.value), isLoading: false }),
        args,
        fail,
      ),
    );
  });
  return state ?? LOADING;
}

/** Subscribes with a priority. Options are compared by value too. */
export function useSubscription(
  query: string,
  args?: DQLQueryArguments,
  options?: SyncSubscriptionOptions,
): { readonly error?: DittoError };
/** Asks the server for the documents of a query while the component is mounted. */
export function useSubscription(query: string, args?: DQLQueryArguments): { readonly error?: DittoError };
export function useSubscription(
  query: string,
  args?: DQLQueryArguments,
  options?: SyncSubscriptionOptions,
): { readonly error?: DittoError } {
  const ditto = useDitto();
  const error = useSource<DittoError>(ditto, keyOf(query, [args, options]), (fail) =>
    register(fail, () => ditto.sync.registerSubscription(query, args, options, fail)),
  );
  return { error };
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
