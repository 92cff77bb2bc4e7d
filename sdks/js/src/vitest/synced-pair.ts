import { type Ditto, DittoError } from '../index.ts';
import type { Pipe } from './pipe.ts';
import { ACKNOWLEDGED, CONNECTED, rows, SyncWait, TIMEOUT_MS } from './sync-wait.ts';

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
    return this.#newWait('disconnected').until(() => this.#neitherHas(CONNECTED));
  };

  /** Restores the link, and resolves when both databases are connected. */
  readonly reconnect = async (): Promise<void> => {
    this.#pipe.heal();
    this.#requireLink();
    await this.#newWait('connected').until(() => this.#bothHave(CONNECTED));
  };

  /**
   * Resolves when each database has stored all of the other's changes to which it subscribes. It fetches no attachments.
   * It fails after 30 s by default, and at once without a link or a subscription.
   */
  readonly awaitSync = async ({ timeoutMs = TIMEOUT_MS }: { timeoutMs?: number } = {}): Promise<void> => {
    this.#requireLink();
    if (await this.#neitherHas('SELECT query FROM system:sync_subscriptions')) {
      throw new DittoError(
        'validation/invalid',
        "Neither database has a subscription, so nothing syncs. Pass { subscriptions: ['SELECT * FROM …'] } to syncedPair",
      );
    }
    const wait = this.#newWait('synced', timeoutMs);
    await wait.untilSubscriptionsComplete(this.first);
    await wait.untilSubscriptionsComplete(this.second);
    await wait.until(() => this.#bothHave(ACKNOWLEDGED));
  };

  #requireLink(): void {
    if (this.#pipe.isCut) {
      throw new DittoError('validation/invalid', 'The pair is disconnected. Call reconnect() first');
    }
    if (!this.first.sync.isActive || !this.second.sync.isActive) {
      throw new DittoError('validation/invalid', 'A database of the pair has stopped sync. Call sync.start() first');
    }
  }

  #newWait(goal: string, timeoutMs = TIMEOUT_MS): SyncWait {
    return new SyncWait(`The pair has not ${goal}`, [this.first, this.second], timeoutMs, () => this.#pipe.failure);
  }

  async #bothHave(query: string): Promise<boolean> {
    return (await this.#rows(query)).every((found) => found.length > 0);
  }

  async #neitherHas(query: string): Promise<boolean> {
    return (await this.#rows(query)).every((found) => found.length === 0);
  }

  /** Returns the rows of the first database and those of the second. */
  #rows(query: string): Promise<unknown[][]> {
    return Promise.all([this.first, this.second].map((ditto) => rows(ditto, query)));
  }
}
