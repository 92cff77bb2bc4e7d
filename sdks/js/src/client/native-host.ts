import type { Start } from '../protocol.ts';
import type { NativeDatabase } from './native-database.ts';

/** Carries the frames of one queue in both directions. */
export interface FramePipe {
  readonly isWritable: boolean;
  /** The parts make up whole frames. */
  write(parts: Uint8Array[]): void;
  /** Whether the pipe keeps Node's process from exiting, as it does at first. */
  keepAlive?(isNeeded: boolean): void;
  /** Closes the queue after the frames that were written. */
  end(): void;
}

export interface PipeListener {
  /** A chunk may end within a frame. */
  onData(chunk: Uint8Array): void;
  onClosed(cause: string): void;
}

/** An engine that runs outside JavaScript: the native library in Node, or Java in React Native. */
export interface NativeHost {
  /** The databases that this thread has open. */
  readonly databases: Set<NativeDatabase>;
  openPipe(listener: PipeListener): FramePipe;
  /** Returns what all names of an existing directory have in common. */
  identityOf?(directory: string): string | undefined;
  /** Opens a database with these options, or with others that make it trust the servers which the platform trusts. */
  withTrust<T>(options: Uint8Array, open: (options: object) => Promise<T>): Promise<T>;
  /** Converts a folder that the Wasm has written. */
  prepareFolder?(directory: string, start: Start): Promise<void>;
  /** Deletes a folder that the Wasm has written, and returns false for any other. */
  tryDeleteFolder?(directory: string, start: Start): Promise<boolean>;
}
