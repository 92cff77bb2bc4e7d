/**
 * The globals that React Native lacks, or that would fail the database there. The build substitutes these exports for the globals of the same names,
 * only within this package. Each has no more than what the package uses.
 */
import { fromBase64, java, latin1, toBase64 } from './module.ts';

type Timer = { task?: () => void };

/** React Native's timers stop while the app is paused, which would keep a transaction open or a closing unfinished. Java's keep running. */
export function setTimeout(task: () => void, delayMs = 0): Timer {
  const timer: Timer = { task };
  java()
    .sleep(delayMs)
    .then(() => timer.task?.());
  return timer;
}

export function clearTimeout(timer: Timer | undefined): void {
  if (timer) {
    timer.task = undefined;
  }
}

export const crypto = {
  getRandomValues(bytes: Uint8Array): Uint8Array {
    bytes.set(fromBase64(java().randomBytes(bytes.length)));
    return bytes;
  },
  subtle: {
    digest: async (_: 'SHA-256', bytes: Uint8Array) => fromBase64(await java().sha256(toBase64([bytes]))).buffer,
  },
};

export class TextDecoder {
  /** These two functions together decode UTF-8, in the runtime's own code. */
  decode(bytes: Uint8Array): string {
    return decodeURIComponent(escape(latin1(bytes)));
  }
}

/** Where Hermes has no finalizers, an attachment is pinned until it or its database is closed. */
const Finalizers =
  globalThis.FinalizationRegistry ??
  class {
    register(): void {}
  };

/** The symbol that Babel uses for `await using`. */
const asyncDispose: symbol = Symbol.asyncDispose ?? Symbol.for('Symbol.asyncDispose');

export { asyncDispose as 'Symbol.asyncDispose', Finalizers as FinalizationRegistry };
