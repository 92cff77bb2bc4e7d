/**
 * Leader election by Web Locks, which the browser releases when their worker ends in any way.
 *
 * No worker queues for the leader's lock, because the browser would also grant it to a stopped process. The leader holds
 * a second lock, whose name has its id. Followers wait for that one in shared mode, and those that run then try the first.
 */
import { names } from '../protocol.ts';

/** The wait while a leader holds only one of its two locks. */
const RETRY_MS = 10;

/** Takes a lock for the life of this worker. Returns false if another holds it. */
export function tryHold(name: string): Promise<boolean> {
  return new Promise((resolve, reject) => {
    navigator.locks
      .request(name, { ifAvailable: true }, (lock) => {
        resolve(lock !== null);
        return lock && new Promise(() => {});
      })
      .catch(reject);
  });
}

export async function released(name: string): Promise<void> {
  await navigator.locks.request(name, { mode: 'shared' }, () => {});
}

/** Follows each leader for its term, and returns when this worker is elected. The caller then calls `announce`. */
export async function campaign(
  directory: string,
  follow: (leader: string, termEnded: Promise<void>) => Promise<void>,
): Promise<void> {
  const prefix = names.termLockPrefix(directory);
  while (!(await tryHold(names.leaderLock(directory)))) {
    const { held = [] } = await navigator.locks.query();
    const term = held.find((lock) => lock.mode === 'exclusive' && lock.name?.startsWith(prefix))?.name;
    if (term) {
      await follow(term.slice(prefix.length), released(term));
    } else {
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }
}

export async function announce(directory: string, leader: string): Promise<void> {
  await tryHold(names.termLockPrefix(directory) + leader);
}
