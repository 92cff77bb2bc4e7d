import { noteProgress } from './progress.ts';

/** The part `loop` of the engine's host: clocks, randomness, and the timer that runs the engine's event loop. */
export interface LoopHost {
  wallMs(): number;
  monotonicMs(): number;
  random(length: number): Uint8Array;
  onWake(turn: () => void): void;
  /** Schedules a run of the event loop after the delay. A run that comes too early does no harm. */
  wakeAfter(delayMs: number): void;
}

/** `setTimeout` treats a longer delay as none. */
const DELAY_MAX_MS = 2 ** 31 - 1;

export function createLoop(): LoopHost {
  let turn = () => {};
  let alarm: ReturnType<typeof setTimeout> | undefined;
  const wakeSoon = immediate(() => turn());
  return {
    wallMs: () => Date.now(),
    monotonicMs() {
      const now = performance.now();
      noteProgress(now);
      return now;
    },
    random: (length) => crypto.getRandomValues(new Uint8Array(length)),
    onWake(task) {
      turn = task;
    },
    wakeAfter(delayMs) {
      clearTimeout(alarm);
      if (delayMs > 0) alarm = setTimeout(turn, Math.min(delayMs, DELAY_MAX_MS));
      else wakeSoon();
    },
  };
}

/** Browsers delay a nested `setTimeout` by 4 ms. Node drains a busy `MessagePort` before it looks at its sockets. */
function immediate(task: () => void): () => void {
  const { setImmediate } = globalThis as { setImmediate?: (task: () => void) => unknown };
  if (setImmediate) return () => setImmediate(task);
  const channel = new MessageChannel();
  channel.port1.onmessage = task;
  return () => channel.port2.postMessage(null);
}
