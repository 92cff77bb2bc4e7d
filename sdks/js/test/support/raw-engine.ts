/** Opens the Wasm engine on the thread of a test, without a worker or a client. */
import { encode } from '../../src/cbor.ts';
import type { Start } from '../../src/protocol.ts';
import { openDisk } from '../../src/worker/disk-node.ts';
import { openNetwork } from '../../src/worker/network-node.ts';
import { type Engine, openEngine } from '../../src/worker/wasm.ts';

export { decode, encode } from '../../src/cbor.ts';

export function open(wasm: Start['wasm'], options: object): Promise<Engine> {
  return openEngine({ wasm, options: encode(options) } as Start, { openDisk, openNetwork });
}
