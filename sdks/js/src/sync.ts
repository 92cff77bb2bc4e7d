import { check, isFilledString, isObject } from './checks.ts';
import type { Connection, Watch } from './connection.ts';
import type { Ditto } from './ditto.ts';
import { DittoError, messageOf } from './errors.ts';
import { Logger } from './logger.ts';
import type { Logouts } from './logouts.ts';
import { SyncSubscription, type SyncSubscriptionOptions } from './sync-subscription.ts';
import type { DQLQueryArguments } from './values.ts';
import type { Waits } from './waits.ts';

/** Controls sync. The database syncs while any of its tabs has started sync, with the subscriptions of all tabs. */
export class Sync {
  readonly ditto: Ditto;
  /** @internal False for the database of a test, which syncs through a pipe. */
  needsAddress = true;
  readonly #connection: Connection;
  readonly #subscriptions = new Set<SyncSubscription>();
  readonly #waits: Waits;
  readonly #logouts: Logouts;
  #started: { sinceMs: number; setter: Watch } | undefined;

  /** @internal */
  constructor(ditto: Ditto, connection: Connection, waits: Waits, logouts: Logouts) {
    this.ditto = ditto;
    this.#connection = connection;
    this.#waits = waits;
    this.#logouts = logouts;
  }

  /** Whether this instance has started sync, and neither `stop` nor a logout has ended it. */
  get isActive(): boolean {
    return this.#started !== undefined;
  }

  /** The active subscriptions of this instance. */
  get subscriptions(): readonly SyncSubscription[] {
    return Object.freeze([...this.#subscriptions]);
  }

  /**
   * Begins to connect, and reconnects by itself. `Ditto.observeTransportConditions` reports the state of the connection.
   * @throws DittoError `authentication/expiration-handler-missing` if there is a server and no way to log in
   */
  start(): void {
    const { auth } = this.ditto;
    if (this.#started) {
      return;
    }
    if (auth.loginSupported && !auth.expirationHandler) {
      throw new DittoError('authentication/expiration-handler-missing');
    }
    const sinceMs = Date.now();
    // A new leader starts with the saved login, even if the app has removed its handler since.
    const args = () => ({ hasHandler: true, ...this.#logouts.stamp(sinceMs) });
    const onError = (error: DittoError) => {
      Logger.error(`Sync has stopped: ${error.message}`);
      this.stop();
    };
    this.#started = { sinceMs, setter: this.#connection.set('sync.start', args, () => {}, onError) };
    auth.followSync();
    globalThis.addEventListener?.('online', this.#onOnline);
    this.#warnOfUnusedSettings();
  }

  #warnOfUnusedSettings(): void {
    const { connect } = this.ditto.config;
    if (connect.mode === 'server' || this.#connection.host === 'native') {
      return;
    }
    if (connect.privateKey) {
      Logger.warning('The setting privateKey has no effect: the JavaScript SDK does not authenticate by a shared key');
    }
    if (this.needsAddress && this.ditto.transportConfig.connect.websocketURLs.length === 0) {
      Logger.warning(
        "Sync has no address to dial: the JavaScript SDK discovers no peers. Configure { mode: 'server', url }",
      );
    }
  }

  /** Stops sync. Subscriptions stay registered, and the store keeps working. */
  stop(): void {
    if (this.#started) {
      this.#started.setter.cancel();
      this.#started = undefined;
      this.#connection.end('sync.stop');
    }
    this.ditto.auth.followSync();
    globalThis.removeEventListener?.('online', this.#onOnline);
  }

  /** @internal A logout has ended the start of that time, which may not be the present one. */
  onStopped(sinceMs: number): void {
    if (this.#started?.sinceMs === sinceMs) {
      this.stop();
    }
  }

  readonly #onOnline = () => {
    this.#connection
      .request('sync.reconnect')
      .catch((thrown) => Logger.warning(`Reconnecting failed: ${messageOf(thrown)}`));
  };

  /**
   * Subscribes with a priority: remote peers complete the more urgent subscriptions first.
   * @throws DittoError `validation/invalid` for an unknown priority
   */
  registerSubscription(
    query: string,
    queryArguments?: DQLQueryArguments,
    options?: SyncSubscriptionOptions,
    onError?: (error: DittoError) => void,
  ): SyncSubscription;
  /**
   * Asks for the documents that `SELECT * FROM collection [WHERE condition]` selects. The engine checks the query after this
   * call has returned. An invalid one cancels the subscription, and its error goes to `onError`, or else to the log.
   */
  registerSubscription(
    query: string,
    queryArguments?: DQLQueryArguments,
    onError?: (error: DittoError) => void,
  ): SyncSubscription;
  registerSubscription(
    query: string,
    args?: DQLQueryArguments,
    options?: SyncSubscriptionOptions | ((error: DittoError) => void),
    onError?: (error: DittoError) => void,
  ): SyncSubscription {
    if (typeof options === 'function') {
      return this.registerSubscription(query, args, undefined, options);
    }
    const subject = 'The third argument of registerSubscription';
    check(
      options == null || isObject(options),
      subject,
      options,
      'options or an error handler',
      'validation/type-mismatch',
    );
    return new SyncSubscription(this.ditto, this.#connection, this.#subscriptions, query, args, options, onError);
  }

  /**
   * Resolves when all subscriptions are complete: this device then has all that they select of what its remote peers
   * had at connection. It keeps waiting while the device is offline; `AbortSignal.timeout` limits that.
   */
  async whenSubscriptionsComplete(options?: { signal?: AbortSignal }): Promise<void> {
    await this.#waits.first('sync.completion', {}, options?.signal);
  }

  /**
   * Resolves when a server has stored everything up to the `commitID` of a result, including attachment data. It keeps
   * waiting while the device is offline; `AbortSignal.timeout` limits that.
   */
  whenSyncedToServer(commitID: bigint | number | undefined, options?: { signal?: AbortSignal }): Promise<void> {
    return this.#whenArrived(commitID, null, options?.signal);
  }

  /** Like {@link whenSyncedToServer}, for one peer of the presence graph. */
  async whenSynced(
    commitID: bigint | number | undefined,
    peerKey: string,
    options?: { signal?: AbortSignal },
  ): Promise<void> {
    check(isFilledString(peerKey), 'The second argument of whenSynced', peerKey, 'the peerKey of a peer');
    return this.#whenArrived(commitID, peerKey, options?.signal);
  }

  async #whenArrived(commit: bigint | number | undefined, peerKey: string | null, signal?: AbortSignal): Promise<void> {
    if (commit == null) {
      throw new DittoError(
        'validation/invalid',
        'The result has no commitID to wait for: it is of a read, or of a transaction that has not committed',
      );
    }
    const isCommit = Number.isSafeInteger(typeof commit === 'bigint' ? Number(commit) : commit) && commit >= 0;
    check(isCommit, 'The commit to wait for', commit, 'the commitID of a result');
    await this.#waits.first('sync.arrival', { commit, peerKey }, signal);
  }

  /** @internal */
  close(): void {
    this.stop();
    for (const subscription of this.subscriptions) {
      subscription.cancel();
    }
  }
}
