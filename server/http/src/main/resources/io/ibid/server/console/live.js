// Keeps results current: live queries over an event stream, and anything else by polling. Both pause while the page is
// hidden.
import { events, execute, send } from './api.js';

/** A browser opens six connections to a host for all its tabs together. Streams may hold four, so that other requests never wait. */
const STREAM_SLOTS = ['ibid-stream-1', 'ibid-stream-2', 'ibid-stream-3', 'ibid-stream-4'];

/** The pause before a stream is opened again, and between the polls of a query that found no free slot. */
const RETRY_MS = 1000;

const slotsOfThisPage = new Set();

/** Runs `task` if the slot is free. Web Locks span all tabs, but exist only on HTTPS and loopback. */
async function tryWithSlot(slot, task) {
  if (slotsOfThisPage.has(slot)) return false;
  slotsOfThisPage.add(slot);
  const run = () => task().then(() => true);
  try {
    return await (navigator.locks?.request(slot, { ifAvailable: true }, (lock) => lock !== null && run()) ?? run());
  } finally {
    slotsOfThisPage.delete(slot);
  }
}

/** Calls `task` while the page is visible, and again `intervalMs` after each call has ended. Returns the function that stops it. */
function repeat(task, intervalMs) {
  let controller;
  let timer;
  async function run(signal) {
    await task(signal);
    if (!signal.aborted) timer = setTimeout(run, intervalMs, signal);
  }
  function pause() {
    controller?.abort();
    clearTimeout(timer);
  }
  function restart() {
    pause();
    controller = new AbortController();
    if (!document.hidden) run(controller.signal);
  }
  document.addEventListener('visibilitychange', restart);
  restart();
  return () => {
    document.removeEventListener('visibilitychange', restart);
    pause();
  };
}

/**
 * Calls `load(signal)` at once and then every `intervalMs`, also after an error. Polling ends when access is denied,
 * since each denial enters the audit log. Returns the function that stops it.
 *
 * @param {{onResult: function(*), onError: function(Error)}} listener
 */
export function poll(load, intervalMs, { onResult, onError }) {
  const stop = repeat(async (signal) => {
    try {
      const result = await load(signal);
      if (!signal.aborted) onResult(result);
    } catch (error) {
      if (signal.aborted) return;
      if (error.isForbidden) stop();
      onError(error);
    }
  }, intervalMs);
  return stop;
}

/**
 * Reports the envelope of a SELECT now and whenever its result changes. It reconnects after a transient error, and ends after any other.
 * Returns the function that stops it.
 *
 * @param {{onResult: function(object), onError: function(Error)}} listener
 */
export function observe(statement, args, { onResult, onError }) {
  async function stream(signal) {
    const response = await send('api/v5/store/observe', { body: { statement, args }, signal, isRead: true });
    for await (const envelope of events(response)) {
      // An error ends the stream. If the error persists, the next request fails with it, and with a status that shows
      // its kind.
      if (!signal.aborted && !envelope.error.code) onResult(envelope);
    }
  }
  async function streamOrExecute(signal) {
    for (const slot of STREAM_SLOTS) {
      if (await tryWithSlot(slot, () => stream(signal))) return;
    }
    const envelope = await execute(statement, args, { signal });
    if (!signal.aborted) onResult(envelope);
  }
  const stop = repeat(async (signal) => {
    try {
      await streamOrExecute(signal);
    } catch (error) {
      if (signal.aborted) return;
      if (!error.isTransient) stop();
      onError(error);
    }
  }, RETRY_MS);
  return stop;
}
