import { randomId } from '../protocol.ts';

const MAX_FRAMES = 100;

let callbacksOfAllStores = 0;

/**
 * @internal Knows whether the running code belongs to the callback of a read-write transaction. Browsers have no context for async calls, so
 * there are two partial signs. A flag covers the callback's start, and its continuation after each statement that it awaits directly. Async
 * stack traces, which V8 and WebKit have, cover the code that the callback awaits.
 */
export class Nesting {
  /** The name of the function that awaits each callback. It is computed, so no minifier changes it. */
  readonly #frame = `transaction_${randomId()}`;
  #callbacks = 0;
  #isFlagged = false;

  get isInside(): boolean {
    return this.#isFlagged || (this.#callbacks > 0 && this.#hasFrameIn(stackTrace()));
  }

  /** WebKit shows only the name that a function has in the source, which is ambiguous while another store runs a callback too. */
  #hasFrameIn(trace: string): boolean {
    return (
      trace.includes(this.#frame) || (this.#callbacks === callbacksOfAllStores && trace.includes('ibidTransaction@'))
    );
  }

  enter<T>(callback: () => T | Promise<T>): Promise<T> {
    const count = (change: number) => {
      this.#callbacks += change;
      callbacksOfAllStores += change;
    };
    // Minifiers keep the name of a method.
    const { ibidTransaction: run } = {
      async ibidTransaction() {
        count(1);
        try {
          return await callback();
        } finally {
          count(-1);
        }
      },
    };
    Object.defineProperty(run, 'name', { value: this.#frame });
    this.#isFlagged = true;
    const outcome = run();
    this.#isFlagged = false;
    return outcome;
  }

  /** Returns a promise whose reactions run inside. Microtasks run in order, so two of them enclose exactly those. */
  resumeInside<T>(promise: Promise<T>): Promise<T> {
    const enclosed =
      <V>(settle: (value: V) => void) =>
      (value: V) => {
        this.#flagLater(true);
        settle(value);
        this.#flagLater(false);
      };
    return new Promise((resolve, reject) => promise.then(enclosed(resolve), enclosed(reject)));
  }

  #flagLater(isFlagged: boolean): void {
    queueMicrotask(() => {
      this.#isFlagged = isFlagged;
    });
  }
}

/** Unlike an assignment, `Reflect.set` does not throw where `Error` is frozen. */
function stackTrace(): string {
  const limit = Error.stackTraceLimit;
  Reflect.set(Error, 'stackTraceLimit', MAX_FRAMES);
  const error = new Error();
  Reflect.set(Error, 'stackTraceLimit', limit);
  return String(error.stack);
}
