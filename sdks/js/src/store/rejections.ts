/** The reports of unhandled rejections in browsers and Node. */

/** Jest gives its tests a copy of `process`, which has no events. */
const node = (globalThis.process as Partial<NodeJS.Process> | undefined)?.getBuiltinModule?.('node:process');

/** @internal */
export interface RejectionListener {
  /** `isHeldBack` means that only this listener kept Node from raising the reason. */
  onUnhandled(promise: Promise<unknown>, reason: unknown, isHeldBack: boolean): void;
  onHandled(promise: Promise<unknown>): void;
}

/** @internal Returns the function that ends the listening, or undefined if the runtime reports no rejections. */
export function listen({ onUnhandled, onHandled }: RejectionListener): (() => void) | undefined {
  const inNode = (reason: unknown, promise: Promise<unknown>) =>
    onUnhandled(promise, reason, node?.listenerCount('unhandledRejection') === 1);
  const onRejection = (event: PromiseRejectionEvent) => onUnhandled(event.promise, event.reason, false);
  const onHandling = (event: PromiseRejectionEvent) => onHandled(event.promise);
  node?.on('unhandledRejection', inNode).on('rejectionHandled', onHandled);
  globalThis.addEventListener?.('unhandledrejection', onRejection);
  globalThis.addEventListener?.('rejectionhandled', onHandling);
  return () => {
    node?.off('unhandledRejection', inNode).off('rejectionHandled', onHandled);
    globalThis.removeEventListener?.('unhandledrejection', onRejection);
    globalThis.removeEventListener?.('rejectionhandled', onHandling);
  };
}

/** @internal A browser delays the timers of a hidden tab, but not its messages. */
export function nextTask(): Promise<void> {
  return new Promise((resolve) => {
    if (node) {
      setTimeout(resolve);
      return;
    }
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => {
      port1.close();
      resolve();
    };
    port2.postMessage(null);
  });
}
