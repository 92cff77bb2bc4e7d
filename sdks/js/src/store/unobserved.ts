import { listen, nextTask } from './rejections.ts';

/** Further unhandled rejections during one transaction are left out, unless they are its own. */
const MAX_OTHER_REJECTIONS = 1000;

/** The open transactions in which a statement has failed. The listeners are installed while there is one. */
const watches = new Set<FailureWatch>();

/** The promises that the runtime has reported. `isHeldBack` means that only our listener kept Node from raising the reason. */
const unhandled = new Map<Promise<unknown>, { reason: unknown; isHeldBack: boolean }>();

function record(promise: Promise<unknown>, reason: unknown, isHeldBack: boolean): void {
  if (unhandled.size < MAX_OTHER_REJECTIONS || isWatched(reason)) {
    unhandled.set(promise, { reason, isHeldBack });
  }
}

const isWatched = (reason: unknown) => [...watches].some((watch) => watch.failures.has(reason));

/** Undefined while no transaction is watched, and in a runtime that reports no rejections. */
let endListening: (() => void) | undefined;

/** Gives the rejections that no transaction has thrown back to Node. */
function stopListening(): void {
  endListening?.();
  endListening = undefined;
  for (const { reason, isHeldBack } of unhandled.values()) {
    if (isHeldBack) {
      Promise.reject(reason);
    }
  }
  unhandled.clear();
}

/**
 * @internal Finds the failures of one transaction's statements that no code has observed. Only the runtime can follow an error through `then`,
 * `Promise.all` and async functions, so this class listens to its reports of unhandled rejections.
 */
export class FailureWatch {
  readonly failures = new Set<unknown>();
  #started = 0;
  #inFlight = 0;
  #onIdle = () => {};
  #isClosed = false;

  /** Returns a promise with the statement's outcome, on which only the application has handlers. */
  async track<T>(statement: Promise<T>): Promise<T> {
    this.#started++;
    this.#inFlight++;
    try {
      return await statement;
    } catch (thrown) {
      if (!this.#isClosed) {
        if (watches.size === 0) {
          endListening = listen({ onUnhandled: record, onHandled: (promise) => unhandled.delete(promise) });
        }
        watches.add(this);
        this.failures.add(thrown);
      }
      throw thrown;
    } finally {
      if (--this.#inFlight === 0) {
        this.#onIdle();
      }
    }
  }

  /** Waits for the statements in flight and for those that their handlers start, and throws the first unobserved failure. */
  async requireObserved(): Promise<void> {
    let isDue = this.#inFlight > 0 || this.failures.size > 0;
    while (isDue) {
      const started = this.#started;
      if (this.#inFlight > 0) {
        await new Promise<void>((resolve) => {
          this.#onIdle = resolve;
        });
      }
      // A browser queues its report when the present task ends, and so behind the first of these.
      await nextTask();
      await nextTask();
      isDue = this.#started > started;
    }
    if (this.failures.size > 0 && !endListening) {
      // Any failure may be unobserved, and half a transaction must not be committed.
      throw [...this.failures][0];
    }
    const own = [...unhandled].filter(([, { reason }]) => this.failures.has(reason));
    for (const [promise] of own) {
      unhandled.delete(promise);
    }
    if (own[0]) {
      throw own[0][1].reason;
    }
  }

  close(): void {
    this.#isClosed = true;
    if (watches.delete(this) && watches.size === 0) {
      stopListening();
    }
  }
}
