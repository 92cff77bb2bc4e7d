import type { Nesting as InBrowsers } from './nesting.ts';

/** One run of a transaction's callback. */
interface CallbackRun {
  readonly nesting: Nesting;
  hasEnded: boolean;
}

/** The callbacks that have started the running code. There are several if transactions of different databases are nested. */
let context: readonly CallbackRun[] = [];
let followsPromises = false;

function within<T>(entered: typeof context, task: () => T): T {
  const former = context;
  context = entered;
  try {
    return task();
  } finally {
    context = former;
  }
}

/** Gives each handler of a promise the context in which it was attached. In Hermes, `await` calls `then` too. */
function followPromises(): void {
  const { then } = Promise.prototype;
  // biome-ignore lint/suspicious/noThenProperty: this is the `then` of promises
  Promise.prototype.then = function (this: Promise<unknown>, onValue, onFailure) {
    const captured = context;
    if (captured.length === 0) {
      return then.call(this, onValue, onFailure);
    }
    const bound = (handler: unknown) =>
      typeof handler === 'function' ? (value: unknown) => within(captured, () => handler(value)) : undefined;
    return then.call(this, bound(onValue), bound(onFailure));
  } as typeof then;
  followsPromises = true;
}

/**
 * @internal Knows whether the running code belongs to the callback of a read-write transaction. Hermes has no async stack traces, so a context
 * follows the promises that the callback's code waits for, until the callback has ended.
 */
export class Nesting implements Pick<InBrowsers, keyof InBrowsers> {
  get isInside(): boolean {
    return context.some((run) => run.nesting === this && !run.hasEnded);
  }

  async enter<T>(callback: () => T | Promise<T>): Promise<T> {
    if (!followsPromises) {
      followPromises();
    }
    const run: CallbackRun = { nesting: this, hasEnded: false };
    try {
      return await within([...context.filter(({ hasEnded }) => !hasEnded), run], callback);
    } finally {
      run.hasEnded = true;
    }
  }

  resumeInside<T>(promise: Promise<T>): Promise<T> {
    return promise;
  }
}
