import { encode } from '../cbor.ts';
import { DittoError, engineError } from '../errors.ts';
import { randomId, type Start, type ToPage, VERSION } from '../protocol.ts';
import type { DatabaseName } from '../worker/wasm.ts';
import type { Platform } from './platform.ts';

/** Deletes a database in a worker of its own. */
export async function deleteDatabase(platform: Platform, name: DatabaseName, wasm: Start['wasm']): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const receive = (message: ToPage) => {
    if (message.type === 'closed') {
      resolve();
    } else if (message.type === 'rejected') {
      reject(engineError(message.failure.code, message.failure.message));
    } else if (message.type === 'crashed') {
      reject(new DittoError('internal', `Deleting the database in ${name.directory} failed: ${message.message}`));
    }
  };
  const id = randomId();
  const worker = platform.startWorker(
    { task: 'delete', version: VERSION, client: id, worker: id, options: encode(name), wasm, maxSilenceSeconds: 0 },
    receive,
  );
  await promise.finally(() => worker.terminate());
}
