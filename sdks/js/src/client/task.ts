import { decode } from '../cbor.ts';
import { DittoError, engineError } from '../errors.ts';
import type { Start } from '../protocol.ts';
import type { DatabaseName } from '../worker/wasm.ts';
import type { Platform } from './platform.ts';

/** Runs a deletion or a migration, and ends its worker. */
export async function runTask(startWorker: Platform['startWorker'], start: Start): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const worker = startWorker(start, (message) => {
    if (message.type === 'closed') {
      resolve();
    } else if (message.type === 'rejected') {
      reject(engineError(message.failure.code, message.failure.message));
    } else if (message.type === 'crashed') {
      const action = start.task === 'delete' ? 'Deleting' : 'Converting';
      const { directory } = decode<DatabaseName>(start.options);
      reject(new DittoError('internal', `${action} the database in ${directory} failed: ${message.message}`));
    }
  });
  await promise.finally(() => worker.terminate());
}
