import { type Ditto, DittoError } from '../index.ts';
import type { Pipe } from './pipe.ts';
import { nextPoll } from './timers.ts';

const TIMEOUT_MS = 30_000;

const CONNECTED = "SELECT _id FROM system:sync_peers WHERE status = 'Connected'";
const ACKNOWLEDGED = `${CONNECTED} AND lag.commits = 0`;
const SUBSCRIPTIONS = 'SELECT query, state FROM system:sync_subscriptions';
const INCOMPLETE = `${SUBSCRIPTIONS} WHERE state != 'complete'`;
const PEERS = 'SELECT status, lag, last_error FROM system:sync_peers';

/** Two databases that sync directly with each other, as two devices do. Neither is a server. */
export class SyncedPair {
  readonly first: Ditto;
  readonly second: Ditto;
  readonly #pipe: Pipe;

  /** @internal */
  constructor(first: Ditto, second: Ditto, pipe: Pipe) {
    this.first = first;
    this.second = second;
    this.#pipe = pipe;
  }

  /** Cuts the link, and resolves when both databases have noticed. Their stores keep working. */
  readonly disconnect = (): Promise<void> => {
    this.#pipe.cut();
    return this.#waitUntil('disconnected', () => this.#neitherHas(CONNECTED));
  };

  /** Restores the link, and resolves when both databases are connected. */
  readonly reconnect = async (): Promise<void> => {
    this.#pipe.heal();
    this.#requireLink();
    await this.#waitUntil('connected', () => this.#bothHave(CONNECTED));
  };

  /**
   * Resolves when each database has stored all of the other's changes to which it subscribes. It fetches no attachments.
   * It fails after 30 s by default, and at once without a link or a subscription.
   */
  readonly awaitSync = async ({ timeoutMs = TIMEOUT_MS }: { timeoutMs?: number } = {}): Promise<void> => {
    this.#requireLink();
    if (await this.#neitherHas(SUBSCRIPTIONS)) {
      throw new DittoError(
        'validation/invalid',
        "Neither database has a subscription, so nothing syncs. Pass { subscriptions: ['SELECT * FROM …'] } to syncedPair",
      );
    }
    const isSynced = async () => (await this.#neitherHas(INCOMPLETE)) && this.#bothHave(ACKNOWLEDGED);
    await this.#waitUntil('synced', isSynced, timeoutMs);
  };

  #requireLink(): void {
    if (this.#pipe.isCut) {
      throw new DittoError('validation/invalid', 'The pair is disconnected. Call reconnect() first');
    }
    if (!this.first.sync.isActive || !this.second.sync.isActive) {
      throw new DittoError('validation/invalid', 'A database of the pair has stopped sync. Call sync.start() first');
    }
  }

  async #waitUntil(state: string, isReached: () => Promise<boolean>, timeoutMs = TIMEOUT_MS): Promise<void> {
    // Fake timers replace every other clock.
    const deadlineSeconds = process.uptime() + timeoutMs / 1000;
    while (!(await isReached())) {
      if (process.uptime() > deadlineSeconds) {
        const status = JSON.stringify({ peers: await this.#rows(PEERS), incomplete: await this.#rows(INCOMPLETE) });
        throw new Error(`The pair has not ${state} within ${timeoutMs} ms: ${status}`, { cause: this.#pipe.failure });
      }
      await nextPoll();
    }
  }

  async #bothHave(query: string): Promise<boolean> {
    return (await this.#rows(query)).every((rows) => rows.length > 0);
  }

  async #neitherHas(query: string): Promise<boolean> {
    return (await this.#rows(query)).every((rows) => rows.length === 0);
  }

  /** Returns the rows of the first database and those of the second. */
  async #rows(query: string): Promise<unknown[][]> {
    const results = await Promise.all([this.first, this.second].map(({ store }) => store.execute(query)));
    return results.map(({ items }) => items.map((item) => item.value));
  }
}
