import { check, isObject, kindOf } from './checks.ts';
import { bodyOf, type Platform } from './client/platform.ts';
import { platform } from './client/platforms.ts';
import { DittoError, messageOf } from './errors.ts';
import { hex, type Start } from './protocol.ts';

/** The file `ibid.wasm`, or its location. */
export type WebAssemblyModule = string | URL | Request | Response | ArrayBuffer | ArrayBufferView | object | null;

export interface InitOptions {
  /** By default, the file is loaded from beside the package's script. */
  webAssemblyModule?: WebAssemblyModule;
}

const WASM_MAGIC = '0061736d';

/** The usual cause of a missing file is a bundler that has moved the package's script. */
const REMEDIES: Record<string, string> = {
  browser:
    "Serve the package's dist/ibid.wasm and dist/ibid-worker.js beside its script, which must stay an ES module. For Vite's development server, list the package in optimizeDeps.exclude",
  node: "A bundle for Node must leave @ibid/sdk external, and be deployed with the package's folder dist (in Next.js: outputFileTracingIncludes)",
};

let loading: Promise<Start['wasm']> | undefined;

/** Loads the engine. `Ditto.open` does that too, so call this only to load early or from another place. Only the first successful call has an effect. */
export async function init(options: InitOptions = {}): Promise<void> {
  check(isObject(options), 'The argument of init', options, 'an object such as { webAssemblyModule }');
  await loadEngine(options.webAssemblyModule);
}

/** @internal */
export function requireSupport(): void {
  const obstacle = platform.obstacle();
  if (obstacle) {
    throw new DittoError('unsupported', obstacle);
  }
}

/** @internal */
export function loadEngine(source?: WebAssemblyModule): Promise<Start['wasm']> {
  requireSupport();
  loading ??= Promise.all([wasmOf(source), platform.prepare?.()]).then(
    ([wasm]) => wasm,
    (cause) => {
      loading = undefined;
      throw new DittoError(
        'io/operation-failed',
        `Loading the engine failed: ${messageOf(cause)}. ${REMEDIES[platform.name]}`,
        { cause },
      );
    },
  );
  return loading;
}

async function wasmOf(source?: WebAssemblyModule): Promise<Start['wasm']> {
  if (!platform.readWasm) {
    return new Uint8Array();
  }
  if (kindOf(source) === 'WebAssembly.Module') {
    return source as WebAssembly.Module;
  }
  const wasm = await read(source, platform.readWasm);
  if (!(wasm instanceof WebAssembly.Module) && hex(wasm.subarray(0, 4)) !== WASM_MAGIC) {
    throw new Error(
      `${typeof source === 'string' ? source : 'ibid.wasm'} is not WebAssembly, but perhaps the server's page for a missing file`,
    );
  }
  return wasm;
}

/** Tests for members and not for classes, which jsdom lacks and happy-dom replaces. */
async function read(
  source: WebAssemblyModule | undefined,
  readWasm: Required<Platform>['readWasm'],
): Promise<Start['wasm']> {
  if (source == null || typeof source === 'string') {
    return readWasm(source ?? undefined);
  }
  const has = (member: string) => member in Object(source);
  if (has('ok')) {
    return bodyOf(source as Response);
  }
  if (has('href') || has('url')) {
    return readWasm(source as URL | Request);
  }
  if (ArrayBuffer.isView(source)) {
    return new Uint8Array(source.buffer, source.byteOffset, source.byteLength).slice();
  }
  if (kindOf(source) === 'ArrayBuffer') {
    return new Uint8Array(source as ArrayBuffer).slice();
  }
  throw new Error('webAssemblyModule must be a URL, a Request, a Response, bytes or a WebAssembly.Module');
}
