/**
 * Hermes has no event for an unhandled rejection, and its public tracker has one user and waits for a timer. That tracker is built on two hooks of
 * `Promise`: one runs when a promise is rejected, and the other whenever a handler is attached to a promise or is due.
 */
import type * as InBrowsers from './rejections.ts';

type Hook = (promise: Promise<unknown>, reason?: unknown) => void;

const hooks = Promise as unknown as Record<string, Hook | null | undefined>;

/** Adds to a hook, and returns the function that restores it. */
function chain(name: string, added: Hook): () => void {
  const former = hooks[name];
  const both: Hook = (promise, reason) => {
    added(promise, reason);
    former?.(promise, reason);
  };
  hooks[name] = both;
  return () => {
    // A tracker that the app has enabled meanwhile stays.
    if (hooks[name] === both) {
      hooks[name] = former;
    }
  };
}

/** The names of the hooks change with the version of Hermes, so this observes which private members a rejection and its handler call. */
function findHooks(): { onReject?: string; onHandle?: string } {
  const found: ReturnType<typeof findHooks> = {};
  const probe = new Error('a probe of @ibid/react-native');
  const names = Object.keys(Promise).filter((name) => name.startsWith('_'));
  const restorers = names.map((name) =>
    chain(name, (_, reason) => {
      found[reason === probe ? 'onReject' : 'onHandle'] = name;
    }),
  );
  Promise.reject(probe).catch(() => {});
  for (const restore of restorers) {
    restore();
  }
  return found;
}

/** @internal */
export const listen: typeof InBrowsers.listen = ({ onUnhandled, onHandled }) => {
  const { onReject, onHandle } = findHooks();
  if (!onReject || !onHandle) {
    return undefined;
  }
  const stopRejections = chain(onReject, (promise, reason) => onUnhandled(promise, reason, false));
  const stopHandlers = chain(onHandle, onHandled);
  return () => {
    stopRejections();
    stopHandlers();
  };
};

/** @internal The build gives this package timers that also run while the app is paused. */
export const nextTask: typeof InBrowsers.nextTask = () => new Promise((resolve) => setTimeout(resolve));
