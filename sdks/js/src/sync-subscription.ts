import { decode } from './cbor.ts';
import { check, requireOptionalFunction } from './checks.ts';
import type { Connection, Watch } from './connection.ts';
import type { Ditto } from './ditto.ts';
import type { DittoError } from './errors.ts';
import { callHandler, Logger } from './logger.ts';
import { checkQuery, type DQLQueryArguments, encodeArguments, jsonOf } from './values.ts';

/**
 * How urgently a device wants the first transfer of a subscription.
 * Later changes arrive in one order for all priorities.
 */
export type SyncSubscriptionPriority = 'High' | 'Normal' | 'Low' | 'Bulk';

export interface SyncSubscriptionOptions {
  /** The default is `Normal`. */
  priority?: SyncSubscriptionPriority;
}

const PRIORITIES: readonly SyncSubscriptionPriority[] = ['High', 'Normal', 'Low', 'Bulk'];

/** Asks remote peers for the documents of a query, until it is cancelled or its instance closes. */
export class SyncSubscription {
  readonly ditto: Ditto;
  readonly queryString: string;
  readonly #arguments: Uint8Array | undefined;
  readonly #active: Set<SyncSubscription>;
  readonly #watch: Watch;

  /** @internal */
  constructor(
    ditto: Ditto,
    connection: Connection,
    active: Set<SyncSubscription>,
    query: string,
    queryArguments?: DQLQueryArguments,
    options?: SyncSubscriptionOptions,
    onError?: (error: DittoError) => void,
  ) {
    checkQuery(query);
    requireOptionalFunction(onError, 'The error handler of a subscription');
    const priority = options?.priority ?? 'Normal';
    check(PRIORITIES.includes(priority), 'The priority of a subscription', priority, `one of ${PRIORITIES.join(', ')}`);
    const args = encodeArguments(queryArguments);
    this.ditto = ditto;
    this.queryString = query;
    this.#arguments = queryArguments ? args : undefined;
    this.#watch = connection.watch(
      'sync.subscribe',
      { query, args, priority },
      () => {},
      (error) => {
        this.cancel();
        if (onError) {
          callHandler('The error handler of a subscription', () => onError(error));
        } else {
          Logger.error(`Subscribing to ${query} failed: ${error.message}`);
        }
      },
    );
    this.#active = active.add(this);
  }

  get queryArguments(): Readonly<DQLQueryArguments> | undefined {
    return this.#arguments && Object.freeze(decode<DQLQueryArguments>(this.#arguments));
  }

  get queryArgumentsCBORData(): Uint8Array | undefined {
    return this.#arguments && new Uint8Array(this.#arguments);
  }

  get queryArgumentsJSONString(): string | undefined {
    return this.#arguments && jsonOf(this.#arguments);
  }

  get isCancelled(): boolean {
    return !this.#active.has(this);
  }

  /** Cancels the subscription. The documents that have arrived stay. */
  cancel(): void {
    this.#active.delete(this);
    this.#watch.cancel();
  }

  /** The same as {@link cancel}. */
  close(): void {
    this.cancel();
  }
}
