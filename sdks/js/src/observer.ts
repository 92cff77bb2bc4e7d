/** A registered handler of presence, login status or transport conditions. */
export class Observer {
  #onStop: (() => void) | undefined;

  /** @internal */
  constructor(onStop: () => void) {
    this.#onStop = onStop;
  }

  /** Stops the observer, so that the handler is not called again. */
  stop(): void {
    const onStop = this.#onStop;
    this.#onStop = undefined;
    onStop?.();
  }
}
