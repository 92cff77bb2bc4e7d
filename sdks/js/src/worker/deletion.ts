import { decode } from '../cbor.ts';
import { DittoError } from '../errors.ts';
import { names, type Start, type ToPage } from '../protocol.ts';
import { failureOf } from './leader.ts';
import { type DatabaseName, type Eraser, loadEraser } from './wasm.ts';

/** A page may start to listen just after a notice. */
const NOTICE_INTERVAL_MS = 500;
const MAX_WAIT_MS = 20_000;

type DeleteDisk = (name: DatabaseName, erase: Eraser) => Promise<void>;

/** The task of a worker that deletes a database. Returns the outcome for its page. */
export async function runDeletion(start: Start, deleteDisk: DeleteDisk): Promise<ToPage> {
  try {
    const name = decode<DatabaseName>(start.options);
    await deleteDisk(name, await loadEraser(start));
    return { type: 'closed' };
  } catch (thrown) {
    return { type: 'rejected', failure: failureOf(thrown) };
  }
}

/** In a browser, ends the instances of a database in all tabs. If they share its files, `work` runs once the leader's lock is this worker's. */
export async function withTabsClosed(name: DatabaseName, isShared: boolean, work: () => Promise<void>): Promise<void> {
  const notices = new BroadcastChannel(names.deletionChannel(name.directory));
  const notify = () => notices.postMessage(name.databaseID);
  if (!isShared || !navigator.locks) {
    notify();
    return work();
  }
  const timer = setInterval(notify, NOTICE_INTERVAL_MS);
  const signal = AbortSignal.timeout(MAX_WAIT_MS);
  // The request is queued before the notice, so that no follower takes over.
  const done = navigator.locks.request(names.leaderLock(name.directory), { signal }, () => {
    clearInterval(timer);
    return work();
  });
  notify();
  await done.catch((cause) => {
    if (cause !== signal.reason) throw cause;
    throw new DittoError(
      'store/persistence-directory-locked',
      `cannot delete the database in ${name.directory}: a tab keeps it open that has stopped, or has another database id or an older version of @ibid/sdk; close that tab`,
    );
  });
}
