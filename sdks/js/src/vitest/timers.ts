const POLL_MS = 10;

/** Captured on import, so that sync continues under `vi.useFakeTimers()`. */
const { setTimeout: realTimeout, clearTimeout: clearRealTimeout } =
  globalThis.process?.getBuiltinModule?.('node:timers') ?? globalThis;

/** Calls a function after some real time, and returns a function that cancels that. */
export function afterRealTime(ms: number, run: () => void): () => void {
  const timer = realTimeout(run, Math.max(0, ms));
  return () => clearRealTimeout(timer);
}

/** Waits for the interval between two polls, in real time. */
export function nextPoll(): Promise<void> {
  return new Promise((resolve) => realTimeout(resolve, POLL_MS));
}
