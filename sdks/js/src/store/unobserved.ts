/** Further unhandled rejections during one transaction are left out, unless they are its own. */
const MAX_OTHER_REJECTIONS = 1000;

/** Jest gives its tests a copy of `process`, which has no events. */
const node = (globalThis.process as Partial<NodeJS.Process> | undefined)?.getBuiltinModule?.('node:process');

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
const onNodeUnhandled = (reason: unknown, promise: Promise<unknown>) =>
  record(promise, reason, node?.listenerCount('unhandledRejection') === 1);
const onNodeHandled = (promise: Promise<unknown>) => unhandled.delete(promise);
const onUnhandled = (event: PromiseRejectionEvent) => record(event.promise, event.reason, false);
const onHandled = (event: PromiseRejectionEvent) => unhandled.delete(event.promise);

function startListening(): void {
  node?.on('unhandledRejection', onNodeUnhandled).on('rejectionHandled', onNodeHandled);
  globalThis.addEventListener?.('unhandledrejection', onUnhandled);
  globalThis.addEventListener?.('rejectionhandled', onHandled);
}

/** Gives the rejections that no transaction has thrown back to Node. */
function stopListening(): void {
  node?.off('unhandledRejection', onNodeUnhandled).off('rejectionHandled', onNodeHandled);
  globalThis.removeEventListener?.('unhandledrejection', onUnhandled);
  globalThis.removeEventListener?.('rejectionhandled', onHandled);
  for (const { reason, isHeldBack } of unhandled.values()) {
    if (isHeldBack) {
      Promise.reject(reason);
    }
  }
  unhandled.clear();
}

/** A browser delays the timers of a hidden tab, but not its messages. */
function nextTask(): Promise<void> {
  return new Promise((resolve) => {
    if (node) {
      setTimeout(resolve);
      return;
    }
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => {
      port1.close();
      resolve();
    };
    port2.postMessage(null);
  });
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
          startListening();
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
