/**
 * @internal Knows whether the running code is the callback of a read-write transaction. Browsers have no context for async calls, so this
 * covers the callback's start, and its continuation after each statement that it awaits directly.
 */
export class Nesting {
  #isInside = false;

  get isInside(): boolean {
    return this.#isInside;
  }

  enter<T>(callback: () => T): T {
    this.#isInside = true;
    try {
      return callback();
    } finally {
      this.#isInside = false;
    }
  }

  /** Returns a promise whose reactions run inside. Microtasks run in order, so two of them enclose exactly those. */
  resumeInside<T>(promise: Promise<T>): Promise<T> {
    const enclosed =
      <V>(settle: (value: V) => void) =>
      (value: V) => {
        this.#setLater(true);
        settle(value);
        this.#setLater(false);
      };
    return new Promise((resolve, reject) => promise.then(enclosed(resolve), enclosed(reject)));
  }

  #setLater(isInside: boolean): void {
    queueMicrotask(() => {
      this.#isInside = isInside;
    });
  }
}
