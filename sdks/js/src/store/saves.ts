import type { Connection, Watch } from '../connection.ts';
import { logFailure } from '../logger.ts';

/** @internal The saves that drafts have requested. One may still wait in the page, so a logout in any tab waits for them. */
export class RequestedSaves {
  readonly #pending = new Set<Promise<unknown>>();
  readonly #connection: Connection;
  /** Tells the engine that saves are pending. */
  #announcement: Watch | undefined;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /** @param save never rejects */
  add(save: Promise<unknown>): void {
    this.#pending.add(save);
    this.#announcement ??= this.#announce();
    save.then(() => {
      this.#pending.delete(save);
      if (this.#pending.size === 0) {
        this.#announcement?.cancel();
        this.#announcement = undefined;
      }
    });
  }

  #announce(): Watch | undefined {
    try {
      return this.#connection.watch('page.saving', {}, () => {}, logFailure('Announcing a save'));
    } catch {
      return undefined; // the connection has ended, which the save itself reports
    }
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
