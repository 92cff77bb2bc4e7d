import type { Host } from '../connection.ts';
import type { Start, ToPage, ToWorker } from '../protocol.ts';
import type { DatabaseName } from '../worker/wasm.ts';
import type { Suspendable } from './background.ts';

export interface WorkerHandle {
  post(message: ToWorker): void;
  /** Whether the worker keeps Node's process from exiting. */
  keepAlive?(isNeeded: boolean): void;
  terminate(): Promise<void>;
}

/** The operations that differ between a browser, Node and React Native on the application's side. */
export interface Platform {
  readonly name: 'browser' | 'node' | 'react-native';
  readonly host: Host;
  /** Returns the reason why the engine cannot run here, if there is one. */
  obstacle(): string | undefined;
  /** Returns the canonical name of a directory. */
  resolve(directory: string): string;
  /** Reads the Wasm from a location, or else from the package, and may compile it meanwhile. React Native runs no Wasm. */
  readWasm?(location?: string | URL | Request): Promise<Start['wasm']>;
  /** Loads the other files that `startWorker` needs. */
  prepare?(): Promise<void>;
  /** The death of the worker arrives as the message `crashed`. */
  startWorker(start: Start, receive: (message: ToPage) => void): WorkerHandle;
  /** Suspends and resumes the client with its page, until the signal aborts. May return a function that must precede each call. */
  observeLifecycle?(client: Suspendable, signal: AbortSignal): (() => void) | undefined;
  /** Reports when any tab deletes the database, until the signal aborts. */
  observeDeletion?(name: DatabaseName, onDeletion: () => void, signal: AbortSignal): void;
}

/** A module with a struct type and a `try_table`. The engine needs both: garbage collection, and the final form of exceptions, which came later. */
const PROBE = Uint8Array.of(
  ...[0, 0x61, 0x73, 0x6d, 1, 0, 0, 0],
  ...[1, 6, 2, 0x5f, 0, 0x60, 0, 0],
  ...[3, 2, 1, 1],
  ...[10, 8, 1, 6, 0, 0x1f, 0x40, 0, 0x0b, 0x0b],
);

export const WASM_REQUIREMENT = '@ibid/sdk needs WebAssembly with garbage collection and exnref exceptions';

export function hasWasmFeatures(): boolean {
  return typeof WebAssembly !== 'undefined' && WebAssembly.validate(PROBE);
}

export async function bodyOf(response: Response): Promise<Uint8Array<ArrayBuffer>> {
  if (!response.ok) {
    throw new Error(`${response.url} has the HTTP status ${response.status}`);
  }
  return new Uint8Array(await response.arrayBuffer());
}

export function request(location: string | URL | Request, get = fetch): Promise<Response> {
  return get(location).catch((cause) => {
    const url = typeof location === 'object' && 'url' in location ? location.url : location;
    throw new Error(`${url} is unreachable, or CORS or a Content-Security-Policy forbids fetching it`, { cause });
  });
}

export async function download(location: string | URL | Request): Promise<Uint8Array<ArrayBuffer>> {
  return bodyOf(await request(location));
}
