// The parts that import and export share: a request whose response is a stream of events, and the display of its
// progress and outcome.
import { useEffect, useRef, useState } from 'preact/hooks';
import { events, send } from '../api.js';
import { plural } from '../format.js';
import { html } from '../html.js';
import { ErrorNotice, Notice, Progress } from '../ui/index.js';

const PHASES = { analysing: 'Analysing', checking: 'Checking', importing: 'Importing', exporting: 'Exporting', uploading: 'Uploading', downloading: 'Downloading' };

/**
 * @typedef {{phase: string, done?: number, total?: number, documents?: number}} TransferProgress
 * @typedef {{progress?: TransferProgress, report?: string[], warnings?: string[], error?: Error}} TransferState it runs while it has `progress`
 */

/**
 * Runs one import or export at a time. Starting another, `cancel` and leaving the page all close the connection, which makes the server stop.
 * `start` resolves to whether the transfer has succeeded. Its `onEvent` gets the events of a file, and returns their progress.
 */
export function useTransfer() {
  const [state, setState] = useState({});
  const running = useRef();
  useEffect(() => () => running.current?.abort(), []);

  function cancel(outcome = {}) {
    running.current?.abort();
    setState(outcome);
  }

  async function start(path, parameters, { body, onEvent } = {}) {
    cancel({ progress: { phase: body ? 'uploading' : 'exporting' } });
    running.current = new AbortController();
    const { signal } = running.current;
    const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value));
    try {
      const response = await send(`${path}?${query}`, { body, signal, headers: { Accept: 'text/event-stream' } });
      for await (const event of events(response)) {
        signal.throwIfAborted();
        if (event.warnings) {
          setState({ ...event, error: event.error && new Error(event.error.description) });
          return !event.error;
        }
        setState({ progress: event.progress ?? onEvent(event) });
      }
      throw new Error('The connection ended before the server had finished.');
    } catch (error) {
      if (!signal.aborted) setState({ error });
      return false;
    }
  }
  return { ...state, start, cancel };
}

/** @param {{transfer: TransferState}} props */
export function TransferStatus({ transfer: { progress, warnings, error } }) {
  const phase = PHASES[progress?.phase] ?? 'Starting';
  return html`
    ${progress &&
    html`
      <div class="data-transfer-progress">
        <span>${phase}…</span><span class="muted">${progress.documents > 0 && plural(progress.documents, 'document')}</span>
        <${Progress} label=${phase} value=${progress.done} max=${progress.total} />
      </div>
    `}
    <${ErrorNotice} error=${error} />
    ${warnings?.length > 0 && html`<${Notice} tone="warning" title=${plural(warnings.length, 'warning')}>${warnings.map((warning) => html`<p>${warning}</p>`)}<//>`}
  `;
}
