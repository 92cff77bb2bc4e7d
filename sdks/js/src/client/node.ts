import { NativeWorker } from './native.ts';
import { nativeInstallation } from './native-library.ts';
import { hostInNode } from './native-node.ts';
import { bodyOf, hasWasmFeatures, type Platform, request, WASM_REQUIREMENT } from './platform.ts';
import { processGlobal } from './process-global.ts';
import { joinThread } from './shared-thread.ts';
import { runTask } from './task.ts';

/** The name is a variable, so that a bundler for browsers does not copy the file. */
function packaged(name: string): string {
  const { fileURLToPath } = process.getBuiltinModule('node:url');
  return process.getBuiltinModule('node:path').join(fileURLToPath(import.meta.url), '..', name);
}

/** The version of Node that Bun and Deno report says little about their features. */
function isRecent(): boolean {
  const { node, bun, deno } = process.versions;
  return bun || deno ? 'getBuiltinModule' in process : Number.parseInt(node, 10) >= 26;
}

const startThread: Platform['startWorker'] = (start, receive) =>
  joinThread(packaged('ibid-node-worker.js'), start, receive);

/** Node's modules are looked up and not imported, so that one bundle serves browsers too. */
export const node: Platform = {
  name: 'node',

  get host() {
    return nativeInstallation().name === 'absent' ? 'wasm' : 'native';
  },

  obstacle() {
    if (!isRecent()) {
      return `@ibid/sdk needs Node 26 or newer, and this is ${process.versions.node}`;
    }
    const installation = nativeInstallation();
    if (installation.name === 'unusable') {
      return installation.reason;
    }
    // The native library needs the Wasm too, for the folders that the Wasm has written.
    return hasWasmFeatures()
      ? undefined
      : `${WASM_REQUIREMENT}, which this process lacks. Start Node without flags that turn WebAssembly off, such as --jitless`;
  },

  resolve: (directory) => process.getBuiltinModule('node:path').resolve(directory),

  readWasm(location = packaged('ibid.wasm')) {
    const name = String(location);
    if (/^https?:/.test(name) || (typeof location === 'object' && 'url' in location)) {
      return request(location, globalThis.fetch ?? processGlobal().fetch).then(bodyOf);
    }
    const path = name.startsWith('file:') ? process.getBuiltinModule('node:url').fileURLToPath(name) : name;
    return process.getBuiltinModule('node:fs/promises').readFile(path);
  },

  startWorker(start, receive) {
    const installation = nativeInstallation();
    return installation.name === 'loaded'
      ? new NativeWorker(
          hostInNode(installation.library, (task) => runTask(startThread, task)),
          start,
          receive,
        )
      : startThread(start, receive);
  },
};

/** Uses the Wasm even if the native library is installed. */
export const nodeOnWasm: Platform = {
  name: 'node',
  host: 'wasm',
  obstacle: node.obstacle,
  resolve: node.resolve,
  readWasm: node.readWasm,
  startWorker: startThread,
};
