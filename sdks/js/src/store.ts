import {
  type Attachment,
  type AttachmentMetadata,
  type AttachmentSource,
  type AttachmentToken,
  createAttachment,
} from './attachment.ts';
import { contentsRestored } from './attachment-content.ts';
import { AttachmentFetcher, type AttachmentFetchHandler } from './attachment-fetcher.ts';
import { check, isObject, requireFunction, requireOptionalFunction } from './checks.ts';
import type { Connection } from './connection.ts';
import type { Ditto } from './ditto.ts';
import { DittoError } from './errors.ts';
import { Logger } from './logger.ts';
import { Nesting } from './store/nesting.ts';
import {
  type StoreObservationHandler,
  type StoreObservationHandlerWithSignalNext,
  StoreObserver,
} from './store/observer.ts';
import { WriteRequests } from './store/requests.ts';
import { type Part, type QueryResult, type Reply, ResultReader } from './store/result.ts';
import { RequestedSaves } from './store/saves.ts';
import { Transaction, type TransactionOptions } from './store/transaction.ts';
import { checkQuery, type DQLQueryArguments, encodeArguments, type Untyped } from './values.ts';

/** Runs statements: the store, or a transaction. */
export interface QueryExecuting {
  execute<T = Untyped, U extends DQLQueryArguments = DQLQueryArguments>(
    query: string,
    args?: U,
  ): Promise<QueryResult<T>>;
}

/** A statement that certainly needs no stored reply. */
const SELECT = /^\s*select\b/i;

/** A transaction that is still open this long after `close` is rolled back. */
const CLOSE_WAIT_MS = 60_000;

/** The documents of this device. */
export class Store implements QueryExecuting {
  readonly ditto: Ditto;
  /** @internal */
  readonly saves: RequestedSaves;
  readonly #connection: Connection;
  readonly #writes: WriteRequests;
  readonly #nesting = new Nesting();
  readonly #observers = new Set<StoreObserver>();
  readonly #fetchers = new Set<AttachmentFetcher>();
  readonly #transactions = new Set<Promise<unknown>>();

  /** @internal */
  constructor(ditto: Ditto, connection: Connection) {
    this.ditto = ditto;
    this.#connection = connection;
    this.saves = new RequestedSaves(connection);
    this.#writes = new WriteRequests(connection);
    if (connection.host === 'wasm') {
      keepSettings(connection);
      answerPings(connection);
    }
  }

  /** The observers of this instance that are not cancelled. */
  get observers(): readonly StoreObserver[] {
    return Object.freeze([...this.#observers]);
  }

  /**
   * Runs a DQL statement. A write is durable when the promise resolves. Statements take effect in the order of their calls, even if none is
   * awaited, and consecutive writes then share their fsyncs.
   */
  execute<T = Untyped, U extends DQLQueryArguments = DQLQueryArguments>(
    query: string,
    args?: U,
  ): Promise<QueryResult<T>> {
    const isNested = this.#nesting.isInside;
    const result = this.#execute<T>(query, args, { isNested, isSave: false });
    return isNested ? this.#nesting.resumeInside(result) : result;
  }

  /** @internal Runs a statement of a requested save, for which `close` waits. */
  executeSave<T>(query: string, args: DQLQueryArguments): Promise<QueryResult<T>> {
    return this.#execute<T>(query, args, { isNested: false, isSave: true });
  }

  /** @internal The saves wait for an open transaction, so its callback cannot wait for them. */
  whenSavesEnded(): Promise<unknown> | undefined {
    return this.#nesting.isInside ? undefined : this.saves.whenEnded();
  }

  async #execute<T>(
    query: string,
    args: DQLQueryArguments | undefined,
    { isNested, isSave }: { isNested: boolean; isSave: boolean },
  ): Promise<QueryResult<T>> {
    if (!isSave) {
      this.#requireOpen();
    }
    checkQuery(query);
    const call = { query, args: encodeArguments(args), isNested };
    const reader = new ResultReader<T>();
    const onPart = (part: Part) => reader.add(part);
    const reply = SELECT.test(query)
      ? this.#connection.request<Reply>('store.execute', call, onPart)
      : this.#writes.send<Reply>('store.execute', call, onPart);
    const result = reader.takeResult(await reply);
    if (result.commitID) {
      this.ditto.storage.onWrite();
      await contentsRestored(this.#connection);
    }
    return result;
  }

  /**
   * Calls the handler with the result of a SELECT soon, and after each change of it. A slow handler skips states. Results
   * share their unchanged items with the result before, so do not modify their values.
   *
   * The query is checked in a worker, so its errors come later, to `onError` or else to the log. An invalid query cancels the observer. One
   * that fails on the data runs again after the next change.
   */
  registerObserver<T = Untyped, U extends DQLQueryArguments = DQLQueryArguments>(
    query: string,
    handler: StoreObservationHandler<T>,
    args?: U,
    onError?: (error: DittoError) => void,
  ): StoreObserver<T, U> {
    requireFunction(handler, 'The second argument of registerObserver');
    const signalling: StoreObservationHandlerWithSignalNext<T> = (result, signalNext) => {
      signalNext();
      return handler(result);
    };
    return this.registerObserverWithSignalNext(query, signalling, args, onError);
  }

  /**
   * Like {@link registerObserver}, but each further result waits until the handler has called `signalNext` or has
   * thrown.
   */
  registerObserverWithSignalNext<T = Untyped, U extends DQLQueryArguments = DQLQueryArguments>(
    query: string,
    handler: StoreObservationHandlerWithSignalNext<T>,
    args?: U,
    onError?: (error: DittoError) => void,
  ): StoreObserver<T, U> {
    this.#requireOpen();
    requireFunction(handler, 'The second argument of registerObserverWithSignalNext');
    requireOptionalFunction(onError, 'The error handler of an observer');
    const onCancel = () => this.#observers.delete(observer);
    const observer: StoreObserver<T, U> = new StoreObserver(this.ditto, this.#connection, {
      query,
      args,
      handler,
      onError,
      onCancel,
    });
    this.#observers.add(observer);
    return observer;
  }

  /**
   * Runs `scope` in a transaction, and resolves with its value once the commit is durable. Returning `'rollback'` or throwing undoes it.
   *
   * Reads of the store do not wait for a transaction, so await it before reading what it wrote.
   *
   * The writes of all tabs wait for a read-write transaction, so `scope` must not await a write of the store itself. The error
   * `store/transaction-timeout` means that nothing was written, and that the transaction may be run again: it was idle for
   * `transaction_idle_timeout_seconds`, this page hung for 5 s while another tab waited, or the tab that ran the database went away.
   */
  async transaction<T = Untyped>(
    scope: (transaction: Transaction) => T | Promise<T>,
    options?: TransactionOptions,
  ): Promise<T> {
    this.#requireOpen();
    requireFunction(scope, 'The first argument of transaction');
    check(isObject(options ?? {}), 'The options of a transaction', options, 'an object');
    check(typeof (options?.hint ?? '') === 'string', 'The hint of a transaction', options?.hint, 'a string');
    const context = { store: this, connection: this.#connection, writes: this.#writes, nesting: this.#nesting };
    const outcome = Transaction.run(context, scope, options ?? {});
    this.#transactions.add(outcome);
    try {
      const value = await outcome;
      await (options?.isReadOnly ? undefined : contentsRestored(this.#connection));
      return value;
    } finally {
      this.#transactions.delete(outcome);
    }
  }

  /**
   * Stores an attachment's data durably. Pass the result as an argument of a statement, to put its token into a
   * document.
   */
  async newAttachment(content: AttachmentSource, metadata?: AttachmentMetadata): Promise<Attachment> {
    this.#requireOpen();
    return createAttachment(this.#connection, content, metadata);
  }

  /** Fetches the attachment for a token of a document, from this device or else from the server. */
  fetchAttachment(token: AttachmentToken, handler?: AttachmentFetchHandler): AttachmentFetcher {
    this.#requireOpen();
    return new AttachmentFetcher(this.#connection, this.#fetchers, token, handler);
  }

  /** The fetches of this instance that are in flight. */
  get attachmentFetchers(): readonly AttachmentFetcher[] {
    return Object.freeze([...this.#fetchers]);
  }

  /** @internal Cancels the observers and fetches, and lets the open transactions and the requested saves finish. */
  async close(): Promise<void> {
    for (const observer of this.#observers) {
      observer.cancel();
    }
    for (const fetcher of this.#fetchers) {
      fetcher.abort(new DittoError('store/closed'));
    }
    this.#writes.close();
    const saves = this.whenSavesEnded();
    if ((this.#transactions.size === 0 && !saves) || this.#nesting.isInside) {
      return;
    }
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, CLOSE_WAIT_MS);
      Promise.allSettled([...this.#transactions, saves]).then(() => {
        clearTimeout(timer);
        resolve();
      });
    });
  }

  #requireOpen(): void {
    if (this.ditto.isClosed && !this.#nesting.isInside) {
      throw new DittoError('store/closed', `The database in ${this.ditto.absolutePersistenceDirectory} is closed`);
    }
  }
}

/**
 * Keeps a copy of the settings that ALTER SYSTEM has made. It must be the connection's first call, so that a new leader
 * has the scopes before it syncs.
 */
function keepSettings(connection: Connection): void {
  let changes: Uint8Array | undefined;
  connection.watch<Uint8Array>(
    'store.settings',
    () => ({ changes }),
    (latest) => {
      changes = latest;
    },
    (error) => Logger.error(`Restoring the system parameters failed: ${error.message}`),
  );
}

/** Shows the engine that this page runs, while a transaction of it holds the write lock. */
function answerPings(connection: Connection): void {
  const onError = (error: DittoError) => Logger.debug(`Answering the engine's pings failed: ${error.message}`);
  connection.watch('page.pings', {}, () => connection.request('page.pong').catch(onError), onError);
}
