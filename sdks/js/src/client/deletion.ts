import { encode } from '../cbor.ts';
import { randomId, type Start, VERSION } from '../protocol.ts';
import type { DeletionOptions } from '../worker/wasm.ts';
import type { Platform } from './platform.ts';
import { runTask } from './task.ts';

/** Deletes a database in a worker of its own. */
export function deleteDatabase(platform: Platform, deletion: DeletionOptions, wasm: Start['wasm']): Promise<void> {
  const id = randomId();
  const options = encode(deletion);
  const start: Start = {
    task: 'delete',
    version: VERSION,
    client: id,
    worker: id,
    options,
    wasm,
    maxSilenceSeconds: 0,
  };
  return runTask(platform.startWorker, start);
}
