/** Makes the browser ask before the page is closed, reloaded or left. */
export class UnloadGuard {
  readonly #ask = (event: Event) => event.preventDefault();

  /** The listener exists only while it is needed, because it keeps the page out of Firefox's back/forward cache. */
  setActive(isActive: boolean): void {
    if (isActive) {
      globalThis.addEventListener?.('beforeunload', this.#ask);
    } else {
      globalThis.removeEventListener?.('beforeunload', this.#ask);
    }
  }
}
