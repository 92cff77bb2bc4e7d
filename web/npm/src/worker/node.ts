/** The worker thread of a database in Node. An uncaught error ends the thread, and the client starts another. */

import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { openDisk } from './disk-node.ts';
import { Leader } from './leader.ts';
import { openNetwork } from './network-node.ts';
import { openEngine } from './wasm.ts';

const port = parentPort as MessagePort;
const leader = new Leader(workerData, openEngine(workerData, { openNetwork, openDisk }), (message) =>
  port.postMessage(message),
);
port.on('message', (message) => leader.receive(message));
