import type { Connection } from '../connection.ts';
import { DittoError, messageOf } from '../errors.ts';
import { Logger } from '../logger.ts';
import type { QueryExecuting, Store } from '../store.ts';
import { checkQuery, type DQLQueryArguments, encodeArguments, type Untyped } from '../values.ts';
import type { Nesting } from './nesting.ts';
import type { WriteRequests } from './requests.ts';
import { type Commit, type Part, type QueryResult, type Reply, ResultReader } from './result.ts';
import { FailureWatch } from './unobserved.ts';

export type TransactionCompletionAction = 'commit' | 'rollback';

export interface TransactionOptions {
  /** A read-only transaction sees one state of the database, and delays no write. */
  isReadOnly?: boolean;
  /** Names the transaction in the log if it is slow. */
  hint?: string;
}

export class TransactionInfo {
  readonly id: string;
  readonly isReadOnly: boolean;
  readonly hint?: string;

  constructor(id: string, isReadOnly: boolean, hint?: string) {
    this.id = id;
    this.isReadOnly = isReadOnly;
    this.hint = hint;
  }
}

/** @internal The parts of the store that a transaction uses. */
export interface TransactionContext {
  store: Store;
  connection: Connection;
  writes: WriteRequests;
  nesting: Nesting;
}

/** Statements that see each other's writes, and take effect together or not at all. */
export class Transaction implements QueryExecuting {
  readonly store: Store;
  readonly info: TransactionInfo;
  readonly #context: TransactionContext;
  readonly #token: number;
  readonly #commit: Commit = {};
  readonly #watch = new FailureWatch();
  #hasEnded = false;

  private constructor(context: TransactionContext, token: number, info: TransactionInfo) {
    this.store = context.store;
    this.info = info;
    this.#context = context;
    this.#token = token;
  }

  /** @internal */
  static async run<T>(
    context: TransactionContext,
    scope: (transaction: Transaction) => T | Promise<T>,
    options: TransactionOptions,
  ): Promise<T> {
    const { connection, nesting } = context;
    const { hint } = options;
    const isReadOnly = Boolean(options.isReadOnly);
    const token = await connection.request<number>('transaction.begin', {
      isReadOnly,
      hint,
      isNested: nesting.isInside,
    });
    const transaction = new Transaction(context, token, new TransactionInfo(token.toString(16), isReadOnly, hint));
    try {
      const value = await (isReadOnly ? scope(transaction) : nesting.enter(() => scope(transaction)));
      if (value !== 'rollback') {
        await transaction.#watch.requireObserved();
      }
      await (isReadOnly || value === 'rollback' ? transaction.#rollBack() : transaction.#commitWrites());
      return value;
    } catch (thrown) {
      await transaction.#rollBack();
      throw thrown;
    } finally {
      transaction.#watch.close();
    }
  }

  /** Runs a statement. One that fails changes nothing, so the callback may catch its error and continue. An unhandled error fails the transaction. */
  execute<T = Untyped, U extends DQLQueryArguments = DQLQueryArguments>(
    query: string,
    args?: U,
  ): Promise<QueryResult<T>> {
    const result = this.#watch.track(this.#execute<T>(query, args));
    return this.info.isReadOnly || this.#hasEnded ? result : this.#context.nesting.resumeInside(result);
  }

  async #execute<T>(query: string, args: DQLQueryArguments | undefined): Promise<QueryResult<T>> {
    if (this.#hasEnded) {
      throw new DittoError('query/execution', 'The transaction has ended. Await its statements inside its callback');
    }
    checkQuery(query);
    const reader = new ResultReader<T>();
    const call = { transaction: this.#token, query, args: encodeArguments(args) };
    const reply = await this.#context.connection.request<Reply>('transaction.execute', call, (part: Part) =>
      reader.add(part),
    );
    return reader.takeResult(reply, this.#commit);
  }

  async #commitWrites(): Promise<void> {
    this.#hasEnded = true;
    const reply = await this.#context.writes.send<Reply>('transaction.commit', { transaction: this.#token });
    this.#commit.id = reply.commit;
    if (reply.commit) {
      this.store.ditto.storage.onWrite();
    }
  }

  async #rollBack(): Promise<void> {
    this.#hasEnded = true;
    try {
      await this.#context.connection.request('transaction.rollback', { transaction: this.#token });
    } catch (thrown) {
      Logger.debug(`A transaction ends with its connection or its lease: ${messageOf(thrown)}`);
    }
  }
}
