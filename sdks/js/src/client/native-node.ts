import { messageOf } from '../errors.ts';
import { formatOf } from '../folder-format.ts';
import type { Start } from '../protocol.ts';
import type { NativeDatabase } from './native-database.ts';
import type { FramePipe, NativeHost, PipeListener } from './native-host.ts';
import type { NativeLibrary } from './native-library.ts';
import { withTrustOfNode } from './native-trust.ts';
import { processGlobal } from './process-global.ts';
import { identityOf } from './shared-thread.ts';

/**
 * Returns the native library as a host. It shares its databases with another copy of the package, which a hot reload or a test runner has loaded.
 *
 * @param runOnWasm runs a task in a worker thread with the Wasm, which alone reads its own folders
 */
export function hostInNode(library: NativeLibrary, runOnWasm: (start: Start) => Promise<void>): NativeHost {
  const global = processGlobal() as unknown as Record<symbol, Set<NativeDatabase>>;
  const key = Symbol.for(`@ibid/sdk/databases of ${library.path}`);
  global[key] ??= new Set();
  return {
    databases: global[key],
    openPipe: (listener) => openSocket(library, listener),
    identityOf,
    withTrust: withTrustOfNode,
    async prepareFolder(directory, start) {
      if (formatOf(directory) !== 'other') {
        await runOnWasm({ ...start, task: 'migrate' });
      }
    },
    // Its migration would need the key and free space.
    async tryDeleteFolder(directory, start) {
      const isOfWasm = formatOf(directory) === 'wasm';
      if (isOfWasm) {
        await runOnWasm(start);
      }
      return isOfWasm;
    },
  };
}

/** No thread of Node waits for a socket. When the thread that owns it ends in any way, Node closes it, and the library then closes the queue. */
function openSocket(library: NativeLibrary, { onData, onClosed }: PipeListener): FramePipe {
  const { Socket } = process.getBuiltinModule('node:net');
  const socket = new Socket({ fd: library.openStream(), readable: true, writable: true });
  let cause = 'the native library has closed its stream';
  socket.on('data', onData);
  socket.on('error', (error) => {
    cause = messageOf(error);
  });
  socket.on('close', () => onClosed(cause));
  return {
    get isWritable() {
      return socket.writable;
    },
    write(parts) {
      socket.cork();
      for (const part of parts) {
        socket.write(part);
      }
      socket.uncork();
    },
    keepAlive: (isNeeded) => (isNeeded ? socket.ref() : socket.unref()),
    end: () => socket.ref().end(),
  };
}
