/** @internal The saves that drafts have requested. One may still wait in the page, where the engine cannot order it before a logout. */
export class RequestedSaves {
  readonly #pending = new Set<Promise<unknown>>();

  /** @param save never rejects */
  add(save: Promise<unknown>): void {
    this.#pending.add(save);
    save.then(() => this.#pending.delete(save));
  }

  /** Resolves when the saves so far have ended, and after the results of earlier calls. Returns nothing if there is no need to wait. */
  whenEnded(): Promise<unknown> | undefined {
    if (this.#pending.size === 0) {
      return undefined;
    }
    const all = Promise.all(this.#pending);
    this.add(all);
    return all;
  }
}
