import type { Connection } from '../connection.ts';
import { messageOf } from '../errors.ts';
import { Logger } from '../logger.ts';
import type { Part } from './result.ts';

/** Each write removes the stored replies before it. Removing the last ones costs an fsync, so it happens at most this often. */
const SETTLE_DELAY_MS = 1000;

/** @internal Numbers the requests that may write, so that the engine can recognize a retry, and tells it which stored replies it may drop. */
export class WriteRequests {
  readonly #connection: Connection;
  readonly #unanswered = new Set<number>();
  #next = 1;
  /** All requests below this number have their replies. */
  #settled = 1;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isClosed = false;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  send<T>(method: string, args: object, onPart?: (part: Part) => void): Promise<T> {
    if (this.#connection.host === 'native') {
      return this.#connection.request<T>(method, args, onPart); // no other engine gets it again
    }
    const sequence = this.#next++;
    this.#unanswered.add(sequence);
    const request = { ...args, sequence, settled: this.#settled, sentAt: Date.now() };
    const reply = this.#connection.request<T>(method, (isRetry) => ({ ...request, isRetry }), onPart);
    const onAnswer = () => this.#onAnswer(sequence);
    reply.then(onAnswer, onAnswer);
    return reply;
  }

  close(): void {
    this.#isClosed = true;
    if (this.#timer !== undefined) {
      this.#settle();
    }
  }

  #onAnswer(sequence: number): void {
    this.#unanswered.delete(sequence);
    while (this.#settled < this.#next && !this.#unanswered.has(this.#settled)) {
      this.#settled++;
    }
    if (!this.#isClosed) {
      this.#timer ??= setTimeout(() => this.#settle(), SETTLE_DELAY_MS);
      // Node need not wait for this, since stored replies also expire.
      this.#timer.unref?.();
    }
  }

  #settle(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#connection
      .request('store.settle', { settled: this.#settled })
      .catch((thrown) => Logger.debug(`Removing stored replies failed, and they will expire: ${messageOf(thrown)}`));
  }
}
