// The requests of the page Undo.
import { events, send } from '../api.js';

/** How the server names the beginning of its archive, if a span begins earlier. */
const EARLIEST_TIME = /the earliest time to which the archive can restore it is (\S+Z)/;

/** A server runs one undo at a time, and needs a moment to notice that this page has abandoned a preview. */
const BUSY = 'another undo of this database is running';
const BUSY_PAUSE_MS = 1000;
const BUSY_RETRIES = 30;

/** Previews or applies an undo, and returns its report. */
export async function runUndo(body, signal) {
  for (let retries = 0; ; retries++) {
    try {
      return await attemptUndo(body, signal);
    } catch (error) {
      if (!error.message.startsWith(BUSY) || retries === BUSY_RETRIES) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, BUSY_PAUSE_MS));
  }
}

/** The response is a stream, so that no proxy ends a long one. */
async function attemptUndo(body, signal) {
  const response = await send('api/v5/undo', { body, signal, headers: { Accept: 'text/event-stream' } });
  for await (const { report, error } of events(response)) {
    if (error) throw new Error(error.description);
    if (report) return report;
  }
  throw new Error('The connection ended before the server had finished. An undo can be repeated safely.');
}

/** Returns the report for the commits since a time. If the archive begins later, the report begins there, and has that time as `earliest`. */
export async function findCommits(span, signal) {
  try {
    return await runUndo(span, signal);
  } catch (error) {
    const earliest = EARLIEST_TIME.exec(error.message)?.[1];
    if (!earliest || Date.parse(span.to) < Date.parse(earliest)) throw error;
    return { ...(await runUndo({ ...span, from: earliest }, signal)), earliest };
  }
}
