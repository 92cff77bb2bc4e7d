/** The worker thread of a database in Node. An uncaught error ends the thread, and the client starts another. */

import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import type { Start, ToPage } from '../protocol.ts';
import { runDeletion } from './deletion.ts';
import { deleteDisk, openDisk } from './disk-node.ts';
import { Leader } from './leader.ts';
import { openNetwork } from './network-node.ts';
import { openEngine } from './wasm.ts';

const start: Start = workerData;
const port = parentPort as MessagePort;
const toPage = (message: ToPage) => port.postMessage(message);
if (start.task === 'delete') {
  runDeletion(start, ({ directory }, erase) => deleteDisk(directory, erase)).then(toPage);
} else {
  const leader = new Leader(start, openEngine(start, { openNetwork, openDisk }), toPage);
  port.on('message', (message) => leader.receive(message));
}
