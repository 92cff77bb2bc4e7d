// The public types that the bindings of all frameworks export.
import type { DittoCollections, DittoError, SyncSubscriptionOptions } from '../index.ts';
import type { Untyped } from '../values.ts';

type SelectAll<C extends string> =
  `SELECT * FROM ${C}${'' | `${' ' | `\n${string}`}${'WHERE' | 'ORDER' | 'LIMIT'}${string}`}`;

export type CollectionName = keyof DittoCollections & string;

export type DocumentOf<C> = C extends CollectionName ? DittoCollections[C] : Untyped;

/** A query for whole documents of one of the {@link DittoCollections}. */
export type DocumentQuery = SelectAll<CollectionName>;

export type RowOf<Q> = [CollectionName] extends [never]
  ? Untyped
  : { [C in CollectionName]: Q extends SelectAll<C> ? DittoCollections[C] : never }[CollectionName];

export interface QueryOptions {
  /** If false, the query does not run, has no rows and is not loading. */
  enabled?: boolean;
  /** Keeps the former rows while a changed query loads, unless the user or the database has changed too. */
  keepPreviousData?: boolean;
}

export interface QueryState<T> {
  /** The rows; none after an error. An unchanged row stays the same object, so do not modify it. */
  readonly data: readonly T[];
  /** True until the first result for this query and these arguments. */
  readonly isLoading: boolean;
  readonly error?: DittoError;
}

export interface SubscriptionOptions extends SyncSubscriptionOptions {
  /** If false, there is no subscription. */
  enabled?: boolean;
}

export interface SubscriptionState {
  readonly error?: DittoError;
}

/** A row of `system:sync_diagnosis`. */
export interface SyncFinding {
  readonly _id: string;
  readonly cause: string;
  readonly message: string;
  readonly remedy: string;
  readonly detail: string | null;
}

/** A row of `system:undelivered` that a connection alone will not deliver: its reason is neither `waiting` nor `otherUser`. */
export interface RefusedWork {
  readonly _id: Untyped;
  readonly collection: string;
  readonly document_id: Untyped;
  readonly kind: 'change' | 'deletion' | 'content';
  readonly reason: string;
  /** The written values that the server lacks, which only their author sees. */
  readonly fields?: Record<string, Untyped>;
  /** The paths of the values that the author has removed, if there are any. */
  readonly removed?: readonly (readonly string[])[];
}

export interface UserState {
  /** Null before the first login and after a logout. A user whose login has expired stays. */
  readonly userID: string | null;
}

export interface SyncStatus {
  /** `online` means a link to the server, or to any peer if the database has no server. */
  readonly connection: 'online' | 'connecting' | 'offline' | 'loginRejected';
  /** Whether there are subscriptions, and all have received their documents. It stays true offline. */
  readonly isComplete: boolean;
  /** The number of rows in `system:undelivered`, including the refused ones. */
  readonly undelivered: number;
  readonly refused: readonly RefusedWork[];
  /** The reasons why something does not sync. */
  readonly findings: readonly SyncFinding[];
  /** Null while nobody is logged in, and also after the login has expired. */
  readonly userID: string | null;
  /** True until the other properties are known. */
  readonly isLoading: boolean;
  readonly error?: DittoError;
}

export interface DraftOptions<T> {
  /** By default each edit is saved at once. If false, only `save` writes, and leaving the form discards the edits with a warning. */
  autoSave?: boolean;
  /** The document as the app has already read it, so that the form need not wait. */
  initial?: T;
  /** Receives each failure to save with the unsaved fields, also after unmounting. Without it, failures are logged. */
  onError?: (error: DittoError, unsaved: Partial<T>) => void;
}

/** An edit that a save has left out. The path has the names of the fields, and the `_id` of a list's element. */
export type UnappliedEdit = { readonly path: readonly string[] } & (
  | {
      /** The user has edited something that was removed meanwhile. */ readonly reason: 'removed';
      readonly edited: Untyped;
    }
  | {
      /** The user has removed something that was changed meanwhile. */ readonly reason: 'changed';
      readonly stored: Untyped;
    }
);

export interface DraftState<T> {
  /** The document with the user's edits. It is undefined while loading, and if a missing document has no edits. */
  readonly data: T | undefined;
  /** The document as the database has it. */
  readonly stored: T | undefined;
  readonly isLoading: boolean;
  /** Whether this device lacks the document: it was deleted or evicted, or has not arrived. */
  readonly isMissing: boolean;
  /** Whether an edit is not yet durable on this device. The browser then asks before it leaves the page. */
  readonly isDirty: boolean;
  readonly isSaving: boolean;
  /** The edits that the saves have left out, until `discard`. Offer to repeat them. */
  readonly unapplied: readonly UnappliedEdit[];
  /** Why reading or the latest save has failed. The edits stay, in `data` or in `unapplied`. */
  readonly error?: DittoError;
}

/** `set` and `edit` throw while the draft has no `data`. */
export interface DraftActions<T> {
  /** Changes one field. `undefined` removes it. */
  set<K extends Exclude<keyof T, '_id'> & string>(field: K, value: T[K]): void;
  /** Lets a synchronous function change a deep copy of the present `data`. */
  edit(change: (copy: T) => void): void;
  /** Resolves with whether the edits so far are applied and durable. It never rejects, and never writes an edit twice. */
  save(): Promise<boolean>;
  /** Drops the edits that no save has taken, the unapplied ones, and the error. */
  discard(): void;
}

export interface Draft<T> extends DraftState<T>, DraftActions<T> {}
