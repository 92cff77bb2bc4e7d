import { load } from 'ibid-wasm-runtime';
import { decode } from '../cbor.ts';
import type { DittoConfigConnect, SystemParameters } from '../config.ts';
import type { Machine } from '../device.ts';
import { DittoError, engineError, messageOf } from '../errors.ts';
import type { Answer, Failure, Start } from '../protocol.ts';
import type { Disk, HostFiles } from './files.ts';
import { createLoop } from './loop.ts';
import type { Network } from './network.ts';

export interface DatabaseName {
  databaseID: string;
  /** An absolute path in Node, and the name of the OPFS folder in a browser. */
  directory: string;
}

export interface DeletionOptions extends DatabaseName {
  /** Lets the engine look for undelivered work in an encrypted database. */
  encryptionKey?: Uint8Array;
  discardsUndelivered: boolean;
}

/** The options with which the engine is opened. It receives them as a CBOR struct. */
export interface OpenOptions extends DatabaseName {
  callsVersion: number;
  connect: DittoConfigConnect;
  hasTabs: true;
  language: 'JavaScript';
  encryptionKey?: Uint8Array;
  systemParameters: SystemParameters;
  platform: 'browser' | 'node' | 'react-native';
  machine: Machine;
}

/** Receives the files of an export, like Java's `FolderExport.Target`. Returns null, or the reason of a failure. */
export interface ExportTarget {
  append(path: string, bytes: Uint8Array): string | null;
}

/** The exports of `io.ibid.web.js.Main`. */
interface Exports {
  open(host: object, options: Uint8Array): Uint8Array | null;
  requireDelivered(host: object, options: Uint8Array): Uint8Array | null;
  erase(files: HostFiles, databaseID: string): Uint8Array | null;
  exportFolder(host: object, target: ExportTarget, options: Uint8Array): Uint8Array | null;
  call(client: string, id: number, method: string, args: Uint8Array): void;
  cancel(client: string, id: number): void;
  disconnect(client: string): void;
  close(done: () => void): void;
}

export interface Engine extends Pick<Exports, 'call' | 'cancel' | 'disconnect'> {
  onAnswer?: (client: string, answer: Answer) => void;
  close(): Promise<void>;
}

/** The parts of the engine's host that differ between a browser and Node. */
export interface HostParts {
  openDisk(directory: string): Promise<Disk>;
  openNetwork(connect: DittoConfigConnect): Network;
}

/** In the order of `Calls.Kind`. */
const KINDS = ['reply', 'error', 'event'] as const;

/** An engine that meets damage while it starts salvages the store, and leaves the opening to another. */
export function openEngine(start: Start, parts: HostParts): Promise<Engine> {
  return startEngine(start, parts).catch((thrown) =>
    thrown?.code === 'store/corrupt' ? startEngine(start, parts) : Promise.reject(thrown),
  );
}

async function startEngine(start: Start, parts: HostParts): Promise<Engine> {
  const options = decode<OpenOptions>(start.options);
  const [loaded, opened] = await Promise.allSettled([instantiate(start.wasm), parts.openDisk(options.directory)]);
  const disk = unwrap(opened);
  try {
    const { open, close, call, cancel, disconnect } = unwrap(loaded);
    const engine: Engine = {
      call,
      cancel,
      disconnect,
      close: () => new Promise<void>((resolve) => close(resolve)).finally(() => disk.close()),
    };
    const host = {
      loop: createLoop(),
      network: parts.openNetwork(options.connect),
      files: disk.files,
      crypto: disk.crypto,
      post(client: string, id: number, kind: 0 | 1 | 2, body: Uint8Array) {
        engine.onAnswer?.(client, { id, kind: KINDS[kind], body });
      },
    };
    throwIfFailed(open(host, start.options));
    return engine;
  } catch (thrown) {
    await disk.close();
    throw thrown;
  }
}

/** The first step of a deletion, which empties the files atomically, unless they hold another database or undelivered work. */
export type Eraser = (disk: Omit<Disk, 'close'>) => void;

export async function loadEraser(start: Start): Promise<Eraser> {
  const { databaseID, discardsUndelivered } = decode<DeletionOptions>(start.options);
  const { erase, requireDelivered } = await instantiate(start.wasm);
  return (disk) => {
    if (!discardsUndelivered) throwIfFailed(requireDelivered({ loop: createLoop(), ...disk }, start.options));
    throwIfFailed(erase(disk.files, databaseID));
  };
}

/** Writes a closed database in the layout of the native library. */
export async function exportFolder(start: Start, disk: Omit<Disk, 'close'>, target: ExportTarget): Promise<void> {
  const exports = await instantiate(start.wasm);
  throwIfFailed(exports.exportFolder({ loop: createLoop(), ...disk }, target, start.options));
}

function throwIfFailed(failure: Uint8Array | null): void {
  if (failure) {
    const { code, message } = decode<Failure>(failure);
    throw engineError(code, message);
  }
}

async function instantiate(wasm: Start['wasm']): Promise<Exports> {
  try {
    return (await load(wasm, { onCrash: throwUncaught })).exports as Exports;
  } catch (thrown) {
    throw new DittoError(
      'unsupported',
      `Compiling ibid.wasm failed. The file must be of this version of the package, and a Content-Security-Policy must allow 'wasm-unsafe-eval' in script-src: ${messageOf(thrown)}`,
    );
  }
}

/** Ends the worker, even if the caller of the engine catches the error. */
function throwUncaught(error: Error): void {
  queueMicrotask(() => {
    throw error.cause ?? error;
  });
}

function unwrap<T>(result: PromiseSettledResult<T>): T {
  if (result.status === 'rejected') {
    throw result.reason;
  }
  return result.value;
}
