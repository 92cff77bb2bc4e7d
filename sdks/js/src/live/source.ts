import type { Ditto, DittoError, DQLQueryArguments } from '../index.ts';
import type { UserEpoch } from '../user-epochs.ts';

export type Stop = () => void;

/** Describes a source. A binding keeps its source for as long as the database and the key stay the same. */
export interface SourceRequest<S> {
  readonly ditto: Ditto | null;
  readonly key: string;
  create(previous: S | undefined): S;
  /** Passes on the options that are not part of the key. */
  update?(source: S): void;
}

/**
 * An immutable state that follows the database while it has listeners. Creating a source registers nothing, so a server
 * or an abandoned render may do that. A source can start again after it has stopped.
 */
export abstract class LiveSource<State extends object> {
  /** Without a database, the source never starts. */
  protected readonly ditto: Ditto | null;
  readonly #listeners = new Set<() => void>();
  readonly #blank: State;
  #state: State;
  /** The user to whom `#state` belongs. */
  #owner: UserEpoch | undefined;
  #stopObserving: Stop | undefined;
  /** Defined exactly while the source runs. */
  #stopFollowingUser: Stop | undefined;

  /** @param blank the state that has no user's data */
  constructor(ditto: Ditto | null, blank: State) {
    this.ditto = ditto;
    this.#blank = blank;
    this.#state = blank;
    this.#owner = this.epoch;
  }

  /** Never returns the state of a user who has left, even if the source was stopped at that time. */
  readonly getState = (): State => (this.#hasOwnerLeft ? this.#blank : this.#state);

  /** Calls the listener after each later change. Starting can change the state, so read it after subscribing. */
  readonly subscribe = (listener: () => void): Stop => {
    if (this.#listeners.size === 0) {
      this.followUser();
      this.#stopFollowingUser = this.ditto?.auth.epochs.subscribe(() => this.followUser());
      this.restart();
    }
    this.#listeners.add(listener);
    return () => {
      if (this.#listeners.delete(listener) && this.#listeners.size === 0) {
        this.#stopFollowingUser?.();
        this.#stopFollowingUser = undefined;
        this.restart();
        this.onStop?.();
      }
    };
  };

  protected abstract observe(ditto: Ditto): Stop;

  protected onStop?(): void;

  /** @param hasLeft false for a login while nobody was logged in */
  protected onUserChange(hasLeft: boolean): void {
    if (hasLeft) {
      this.publish(this.#blank);
    }
    this.restart();
  }

  protected get isRunning(): boolean {
    return this.#stopFollowingUser !== undefined;
  }

  protected get epoch(): UserEpoch | undefined {
    return this.ditto?.auth.epochs.current;
  }

  get #hasOwnerLeft(): boolean {
    return this.#owner?.departures !== this.epoch?.departures;
  }

  protected followUser(): void {
    if (this.#owner !== this.epoch) {
      const hasLeft = this.#hasOwnerLeft;
      this.#owner = this.epoch;
      this.onUserChange(hasLeft);
    }
  }

  /** Replaces the observers, so that no result from before this call arrives. A stopped source gets no new ones. */
  protected restart(): void {
    this.#stopObserving?.();
    this.#stopObserving = this.ditto && this.isRunning ? this.observe(this.ditto) : undefined;
  }

  protected publish(state: State): void {
    this.#state = state;
    for (const listener of [...this.#listeners]) {
      listener();
    }
  }
}

/** Sends an error of the registration itself where its later errors go. */
export function register(onError: (error: DittoError) => void, start: () => { cancel(): void }): Stop {
  try {
    const registration = start();
    return () => registration.cancel();
  } catch (error) {
    onError(error as DittoError);
    return () => {};
  }
}

export function observeRows<T>(
  { store }: Ditto,
  query: string,
  args: DQLQueryArguments | undefined,
  onRows: (rows: T[]) => void,
  onError: (error: DittoError) => void,
): Stop {
  return register(onError, () =>
    store.registerObserver<T>(query, ({ items }) => onRows(items.map((item) => item.value)), args, onError),
  );
}
