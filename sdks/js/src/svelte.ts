// This module uses no runes, so that it needs no compiler and loads on a server as it is.
import { getContext, hasContext, onMount, setContext, untrack } from 'svelte';
import { SvelteMap } from 'svelte/reactivity';
import { toStore } from 'svelte/store';
import type { Ditto, DQLQueryArguments } from './index.ts';
import { Binding, bindDraft, DRAFT_PROPERTIES, QUERY_PROPERTIES, STATUS_PROPERTIES } from './live/binding.ts';
import { draftRequest } from './live/draft.ts';
import { InputDefaults } from './live/input-defaults.ts';
import { queryRequest } from './live/query.ts';
import type { LiveSource, SourceRequest } from './live/source.ts';
import { statusRequest } from './live/status.ts';
import { subscriptionRequest } from './live/subscription.ts';
import type {
  CollectionName,
  DocumentOf,
  DocumentQuery,
  Draft,
  DraftOptions,
  DraftState,
  QueryOptions,
  QueryState,
  RowOf,
  SubscriptionOptions,
  SubscriptionState,
  SyncStatus,
  UserState,
} from './live/types.ts';
import { userRequest } from './live/user.ts';
import type { Untyped } from './values.ts';

export * from './live/types.ts';

/** Pass a function for a value that changes, such as `() => ({ limit })`. */
export type MaybeGetter<T> = T | (() => T);

const DITTO = Symbol('ditto');

/** Gives this component and those below it their database. While that is null, their queries are loading. */
export function setDitto(ditto: MaybeGetter<Ditto | null>): void {
  setContext(DITTO, ditto);
}

/** Returns the database. Throws while there is none, as on a server. */
export function useDitto(): Ditto {
  const ditto = toValue(providedDitto());
  if (!ditto) {
    throw new Error('The database is not open yet. Call useDitto in a component that is shown only once it is');
  }
  return ditto;
}

/** Infers the rows' type from `DittoCollections`. */
export function useQuery<Q extends DocumentQuery, T extends RowOf<Q>>(
  query: MaybeGetter<Q>,
  args?: MaybeGetter<DQLQueryArguments | undefined>,
  options?: MaybeGetter<QueryOptions | undefined>,
): QueryState<T>;
/** The live result of a SELECT on the local database. It does not subscribe. Arguments are compared by value. */
export function useQuery<T = Untyped>(
  query: MaybeGetter<string>,
  args?: MaybeGetter<DQLQueryArguments | undefined>,
  options?: MaybeGetter<QueryOptions | undefined>,
): QueryState<T>;
export function useQuery(
  query: MaybeGetter<string>,
  args?: MaybeGetter<DQLQueryArguments | undefined>,
  options?: MaybeGetter<QueryOptions | undefined>,
): QueryState<unknown> {
  const { read } = useBinding((ditto) => queryRequest(ditto, toValue(query), toValue(args), toValue(options)));
  return gettersOf<QueryState<unknown>>(read, QUERY_PROPERTIES);
}

/** Asks the server for the documents of a query while the component is mounted. */
export function useSubscription(
  query: MaybeGetter<string>,
  args?: MaybeGetter<DQLQueryArguments | undefined>,
  options?: MaybeGetter<SubscriptionOptions | undefined>,
): SubscriptionState {
  const { read } = useBinding((ditto) => subscriptionRequest(ditto, toValue(query), toValue(args), toValue(options)));
  return gettersOf<SubscriptionState>(read, ['error']);
}

/** Who uses the device. It follows each login and logout, in any tab. */
export function useUser(): UserState {
  return gettersOf(useBinding(userRequest).read, ['userID']);
}

/** The live state of sync, with the undelivered and the refused work. */
export function useSyncStatus(): SyncStatus {
  return gettersOf<SyncStatus>(useBinding(statusRequest).read, STATUS_PROPERTIES);
}

/** Infers the document's type from `DittoCollections`. */
export function useDraft<C extends CollectionName, T extends DocumentOf<C>>(
  collection: MaybeGetter<C>,
  id: MaybeGetter<unknown>,
  options?: MaybeGetter<DraftOptions<T> | undefined>,
): Draft<T>;
/** Holds a form's edits of one document, and saves only those. `bind:value` can write into `data`. A null id disables the draft. */
export function useDraft<T = Untyped>(
  collection: MaybeGetter<string>,
  id: MaybeGetter<unknown>,
  options?: MaybeGetter<DraftOptions<T> | undefined>,
): Draft<T>;
export function useDraft(
  collection: MaybeGetter<string>,
  id: MaybeGetter<unknown>,
  options?: MaybeGetter<DraftOptions<Untyped> | undefined>,
): Draft<Untyped> {
  const binding = useBinding((ditto) => draftRequest(ditto, toValue(collection), toValue(id), { ...toValue(options) }));
  const { read, actions } = bindDraft(binding, new InputDefaults(isInEffect, binding.signal.trigger));
  return Object.assign(gettersOf<DraftState<Untyped>>(read, DRAFT_PROPERTIES), actions);
}

/** Svelte has a context only while it renders or runs an effect. `$effect.tracking` would miss `bind:checked`. */
function isInEffect(): boolean {
  try {
    return hasContext(DITTO);
  } catch {
    return false;
  }
}

function toValue<T>(value: MaybeGetter<T>): T {
  return typeof value === 'function' ? (value as () => T)() : value;
}

function providedDitto(): MaybeGetter<Ditto | null> {
  const ditto = getContext<MaybeGetter<Ditto | null> | undefined>(DITTO);
  if (ditto === undefined || ditto instanceof Promise) {
    throw new Error(
      '@ibid/sdk/svelte needs setDitto in this component or above, with a Ditto, null, or a getter of either',
    );
  }
  return ditto;
}

function useBinding<S extends LiveSource<object>>(requestOf: (ditto: Ditto | null) => SourceRequest<S>): Binding<S> {
  const ditto = providedDitto();
  const request = () => requestOf(toValue(ditto));
  const changes = new SvelteMap([['latest', {}]]);
  const binding = new Binding(request(), {
    track: () => changes.get('latest'),
    trigger: () => untrack(() => changes.set('latest', {})),
  });
  onMount(() => {
    const unsubscribe = toStore(request).subscribe((next) => untrack(() => binding.follow(next)));
    return () => {
      unsubscribe();
      binding.stop();
    };
  });
  return binding;
}

function gettersOf<S>(read: (name: keyof S) => unknown, names: readonly (keyof S)[]): S {
  const properties = names.map((name) => [name, { enumerable: true, get: () => read(name) }]);
  return Object.defineProperties({} as S, Object.fromEntries(properties));
}
