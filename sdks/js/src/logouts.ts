import type { Connection } from './connection.ts';
import { logFailure } from './logger.ts';

/** `stoppedSinceMs` names this instance's start of sync, if the logout has ended it. */
type LogoutEvent = { logoutMs: number; stoppedSinceMs: number | null };

/**
 * Follows the logouts of all tabs, so that the engine can void the calls that a frozen page sends again.
 * @internal
 */
export class Logouts {
  #seenLogoutMs: number | null = null;

  /** @param onStopped receives the time of a start of sync that a logout has ended */
  constructor(connection: Connection, hasServer: boolean, onStopped: (sinceMs: number) => void) {
    const onEvent = ({ logoutMs, stoppedSinceMs }: LogoutEvent) => {
      this.#seenLogoutMs = logoutMs;
      if (stoppedSinceMs !== null) {
        onStopped(stoppedSinceMs);
      }
    };
    if (hasServer) {
      connection.watch('page.logouts', {}, onEvent, logFailure("Observing the other tabs' logouts"));
    }
  }

  /** The arguments of a call that was made at this time. */
  stamp(sinceMs = Date.now()): object {
    return { sinceMs, seenLogoutMs: this.#seenLogoutMs };
  }
}
