import {
  type App,
  type ComputedRef,
  computed,
  type InjectionKey,
  inject,
  type MaybeRef,
  type MaybeRefOrGetter,
  onScopeDispose,
  shallowRef,
  ssrContextKey,
  toValue,
  triggerRef,
  unref,
  watch,
} from 'vue';
import type { Ditto, DQLQueryArguments } from './index.ts';
import { Binding, bindDraft, DRAFT_PROPERTIES, QUERY_PROPERTIES, STATUS_PROPERTIES } from './live/binding.ts';
import { draftRequest } from './live/draft.ts';
import { queryRequest } from './live/query.ts';
import type { LiveSource, SourceRequest } from './live/source.ts';
import { statusRequest } from './live/status.ts';
import { subscriptionRequest } from './live/subscription.ts';
import type {
  CollectionName,
  DocumentOf,
  DocumentQuery,
  DraftActions,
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
import { copyData } from './plain-data.ts';
import type { Untyped } from './values.ts';

export * from './live/types.ts';

/** A state with a ref for each property, so that it can be destructured. */
export type StateRefs<S> = { readonly [K in keyof Required<S>]: ComputedRef<S[K]> };

/** An object whose properties may be refs. */
export type MaybeRefs<T> = { [K in keyof T]: MaybeRef<T[K]> };

export type DraftRefs<T> = StateRefs<DraftState<T>> & DraftActions<T>;

const DITTO: InjectionKey<MaybeRefOrGetter<Ditto | null>> = Symbol('ditto');

/** `app.use(dittoPlugin, ditto)` gives the composables their database. While that is null, they are loading. */
export const dittoPlugin = {
  install(app: App, ditto: MaybeRefOrGetter<Ditto | null>): void {
    app.provide(DITTO, ditto);
  },
};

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
  query: MaybeRefOrGetter<Q>,
  args?: MaybeRefOrGetter<MaybeRefs<DQLQueryArguments> | undefined>,
  options?: MaybeRefOrGetter<MaybeRefs<QueryOptions> | undefined>,
): StateRefs<QueryState<T>>;
/** The live result of a SELECT on the local database. It does not subscribe. Arguments are compared by value. */
export function useQuery<T = Untyped>(
  query: MaybeRefOrGetter<string>,
  args?: MaybeRefOrGetter<MaybeRefs<DQLQueryArguments> | undefined>,
  options?: MaybeRefOrGetter<MaybeRefs<QueryOptions> | undefined>,
): StateRefs<QueryState<T>>;
export function useQuery(
  query: MaybeRefOrGetter<string>,
  args?: MaybeRefOrGetter<MaybeRefs<DQLQueryArguments> | undefined>,
  options?: MaybeRefOrGetter<MaybeRefs<QueryOptions> | undefined>,
): StateRefs<QueryState<unknown>> {
  const { read } = useBinding((ditto) =>
    queryRequest(ditto, toValue(query), toDeepValue(args), toDeepValue<QueryOptions>(options)),
  );
  return refsOf<QueryState<unknown>>(read, QUERY_PROPERTIES);
}

/** Asks the server for the documents of a query while the component is mounted. */
export function useSubscription(
  query: MaybeRefOrGetter<string>,
  args?: MaybeRefOrGetter<MaybeRefs<DQLQueryArguments> | undefined>,
  options?: MaybeRefOrGetter<MaybeRefs<SubscriptionOptions> | undefined>,
): StateRefs<SubscriptionState> {
  const { read } = useBinding((ditto) =>
    subscriptionRequest(ditto, toValue(query), toDeepValue(args), toDeepValue<SubscriptionOptions>(options)),
  );
  return refsOf<SubscriptionState>(read, ['error']);
}

/** Who uses the device. It follows each login and logout, in any tab. */
export function useUser(): StateRefs<UserState> {
  return refsOf(useBinding(userRequest).read, ['userID']);
}

/** The live state of sync, with the undelivered and the refused work. */
export function useSyncStatus(): StateRefs<SyncStatus> {
  return refsOf<SyncStatus>(useBinding(statusRequest).read, STATUS_PROPERTIES);
}

/** Infers the document's type from `DittoCollections`. */
export function useDraft<C extends CollectionName, T extends DocumentOf<C>>(
  collection: MaybeRefOrGetter<C>,
  id: MaybeRefOrGetter<unknown>,
  options?: MaybeRefOrGetter<DraftOptions<T> | undefined>,
): DraftRefs<T>;
/** Holds a form's edits of one document, and saves only those. `v-model` can write into `data`. A null id disables the draft. */
export function useDraft<T = Untyped>(
  collection: MaybeRefOrGetter<string>,
  id: MaybeRefOrGetter<unknown>,
  options?: MaybeRefOrGetter<DraftOptions<T> | undefined>,
): DraftRefs<T>;
export function useDraft(
  collection: MaybeRefOrGetter<string>,
  id: MaybeRefOrGetter<unknown>,
  options?: MaybeRefOrGetter<DraftOptions<Untyped> | undefined>,
): DraftRefs<Untyped> {
  const binding = useBinding((ditto) =>
    draftRequest(ditto, toValue(collection), toDeepValue(id), toDeepValue(options)),
  );
  const { read, actions } = bindDraft(binding);
  return { ...refsOf<DraftState<Untyped>>(read, DRAFT_PROPERTIES), ...actions };
}

/** Also unwraps the refs within the value, as in `{ limit }`. */
function toDeepValue<T>(source: MaybeRefOrGetter<MaybeRefs<T> | T | undefined>): T | undefined {
  const unwrap = (value: unknown): unknown => copyData(unref(value), unwrap);
  return unwrap(toValue(source)) as T | undefined;
}

function providedDitto(): MaybeRefOrGetter<Ditto | null> {
  const ditto = inject(DITTO, undefined);
  if (ditto === undefined || ditto instanceof Promise) {
    throw new Error(
      '@ibid/sdk/vue works in setup, after app.use(dittoPlugin, ditto) with a Ditto, null, or a ref of either',
    );
  }
  return ditto;
}

function useBinding<S extends LiveSource<object>>(requestOf: (ditto: Ditto | null) => SourceRequest<S>): Binding<S> {
  const ditto = providedDitto();
  const request = () => requestOf(toValue(ditto));
  const changes = shallowRef();
  const binding = new Binding(request(), { track: () => changes.value, trigger: () => triggerRef(changes) });
  // A server never unmounts its components, so it must start no observer.
  if (!inject(ssrContextKey, null)) {
    watch(request, (next) => binding.follow(next), { immediate: true });
    onScopeDispose(() => binding.stop());
  }
  return binding;
}

function refsOf<S>(read: (name: keyof S) => unknown, names: readonly (keyof S)[]): StateRefs<S> {
  return Object.fromEntries(names.map((name) => [name, computed(() => read(name))])) as StateRefs<S>;
}
