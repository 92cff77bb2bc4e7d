import { useCallback, useEffect, useMemo, useState } from 'preact/hooks';
import { execute, isConnected } from './api.js';
import { stringify } from './json.js';
import { observe, poll } from './live.js';

/**
 * Something that is loaded from the server; `Loaded` in ui/states.js shows its states. Both `data` and `error` are undefined until the first
 * response, and again when the dependencies change. After an error or during a reload, `data` stays.
 *
 * @typedef {{data: *, error: (Error|undefined), reload: function()}} Resource
 */

/** @param {function({onResult, onError}): function()} start begins to load, and returns the function that stops it */
function useResource(start, dependencies) {
  const source = useMemo(() => ({}), dependencies);
  const [state, setState] = useState({});
  const [attempt, setAttempt] = useState(0);
  const reload = useCallback(() => setAttempt((count) => count + 1), []);
  useEffect(
    () =>
      start({
        onResult: (data) => setState({ source, data }),
        onError: (error) => setState((last) => ({ source, error, data: last.source === source ? last.data : undefined })),
      }),
    [source, attempt],
  );
  const { data, error } = state.source === source ? state : {};
  useEffect(() => (error?.isDisconnected ? isConnected.subscribe((isBack) => isBack && reload()) : undefined), [error]);
  return { data, error, reload };
}

/**
 * Calls `load(signal)` when the dependencies change and, with `everyMs`, repeatedly while the page is visible.
 *
 * @returns {Resource}
 */
export function useLoad(load, dependencies, { everyMs } = {}) {
  return useResource((listener) => {
    if (everyMs) return poll(load, everyMs, listener);
    const controller = new AbortController();
    const unlessAborted = (report) => (outcome) => controller.signal.aborted || report(outcome);
    load(controller.signal).then(unlessAborted(listener.onResult), unlessAborted(listener.onError));
    return () => controller.abort();
  }, dependencies);
}

/** @returns {Resource} with the rows of a statement */
export function useQuery(statement, args = {}, options = {}) {
  return useLoad(async (signal) => (await execute(statement, args, { signal })).items, [statement, stringify(args)], options);
}

/** @returns {Resource} with the rows of a SELECT, which follow every commit. Without a statement it keeps loading */
export function useLiveQuery(statement, args = {}) {
  return useResource(
    ({ onResult, onError }) => (statement ? observe(statement, args, { onResult: (envelope) => onResult(envelope.items), onError }) : undefined),
    [statement, stringify(args)],
  );
}

/** Tracks an action of the user. `run` calls `action` with its own arguments, and keeps a failure in `error` instead of throwing it. */
export function useAction(action) {
  const [state, setState] = useState({ isBusy: false });
  async function run(...args) {
    setState({ isBusy: true });
    try {
      await action(...args);
      setState({ isBusy: false });
    } catch (error) {
      setState({ isBusy: false, error });
    }
  }
  return { run, ...state };
}
