import type { Ditto } from '../index.ts';
import { afterRealTime, nextPoll } from './timers.ts';

/** @internal */
export const TIMEOUT_MS = 30_000;

/** Declares its map, because the tested code may turn strict mode on. */
const PEERS = 'COLLECTION system:sync_peers (lag MAP)';

/** @internal */
export const CONNECTED = `SELECT last_commit_acked FROM ${PEERS} WHERE status = 'Connected'`;
/** @internal */
export const ACKNOWLEDGED = `${CONNECTED} AND lag.commits = 0`;

/** @internal */
export async function rows({ store }: Ditto, query: string): Promise<unknown[]> {
  return (await store.execute(query)).items.map((item) => item.value);
}

async function diagnosis(ditto: Ditto): Promise<object> {
  return {
    peers: await rows(ditto, `SELECT status, lag, last_error FROM ${PEERS}`),
    incomplete: await rows(ditto, "SELECT query, state FROM system:sync_subscriptions WHERE state != 'complete'"),
    findings: await rows(ditto, 'SELECT message, remedy FROM system:sync_diagnosis'),
  };
}

/**
 * One wait of a test for sync, whose steps share a deadline.
 * @internal
 */
export class SyncWait {
  readonly #failure: string;
  readonly #databases: readonly Ditto[];
  readonly #cause: (() => unknown) | undefined;
  /** Fake timers replace every other clock. */
  readonly #deadlineSeconds: number;

  /** @param failure what has not happened if the wait fails, such as "The pair has not synced" */
  constructor(failure: string, databases: readonly Ditto[], timeoutMs: number, cause?: () => unknown) {
    this.#failure = `${failure} within ${timeoutMs} ms`;
    this.#databases = databases;
    this.#cause = cause;
    this.#deadlineSeconds = process.uptime() + timeoutMs / 1000;
  }

  async until(isReached: () => Promise<boolean>): Promise<void> {
    while (!(await isReached())) {
      if (process.uptime() > this.#deadlineSeconds) {
        throw await this.#timedOut();
      }
      await nextPoll();
    }
  }

  async untilSubscriptionsComplete(ditto: Ditto): Promise<void> {
    const deadline = new AbortController();
    const cancel = afterRealTime((this.#deadlineSeconds - process.uptime()) * 1000, () => deadline.abort());
    try {
      await ditto.sync.whenSubscriptionsComplete({ signal: deadline.signal });
    } catch (error) {
      throw deadline.signal.aborted ? await this.#timedOut() : error;
    } finally {
      cancel();
    }
  }

  async #timedOut(): Promise<Error> {
    const status = JSON.stringify(await Promise.all(this.#databases.map(diagnosis)));
    return new Error(`${this.#failure}: ${status}`, { cause: this.#cause?.() });
  }
}
