import * as fs from 'node:fs';
import { basename } from 'node:path';
import type { Handle } from './files.ts';

const ZEROS = new Uint8Array(1 << 20);
const SAMPLE_BYTES = 512;

/** A file of a database in Node. It remembers its own writes, so that it detects changes by other programs. */
export class NodeFile implements Handle {
  readonly #path: string;
  readonly #file: number;
  readonly #checkFolder: () => void;
  /** As of the opening or the last change. */
  #known: fs.BigIntStats;
  #lastWrite: { at: number; sample: Buffer } | undefined;

  /** `checkFolder` runs before each change and after each fsync, and throws to fail it. */
  constructor(path: string, checkFolder: () => void) {
    this.#path = path;
    this.#file = fs.openSync(path, fs.constants.O_RDWR | fs.constants.O_CREAT, 0o600);
    this.#checkFolder = checkFolder;
    this.#known = fs.fstatSync(this.#file, { bigint: true });
  }

  getSize(): number {
    return fs.fstatSync(this.#file).size;
  }

  /** Node has no `fallocate`, and a sparse file would reserve nothing. */
  truncate(length: number): void {
    this.#change(() => {
      this.#lastWrite = { at: 0, sample: Buffer.alloc(0) };
      const before = this.getSize();
      if (length < before) fs.ftruncateSync(this.#file, length);
      try {
        for (let at = before; at < length;) {
          at += fs.writeSync(this.#file, ZEROS, 0, Math.min(ZEROS.length, length - at), at);
        }
      } catch (error) {
        fs.ftruncateSync(this.#file, before);
        throw error;
      }
    });
  }

  read(into: Uint8Array, { at }: { at: number }): number {
    return fs.readSync(this.#file, into, 0, into.length, at);
  }

  write(from: Uint8Array, { at }: { at: number }): number {
    return this.#change(() => {
      const count = fs.writeSync(this.#file, from, 0, from.length, at);
      this.#lastWrite = { at, sample: Buffer.from(from.subarray(0, Math.min(count, SAMPLE_BYTES))) };
      return count;
    });
  }

  flush(): void {
    fs.fdatasyncSync(this.#file);
    this.#checkFolder();
  }

  close(): void {
    fs.closeSync(this.#file);
  }

  /**
   * Throws unless the path still leads to this file as it was left. Some file systems update the time of a write late, so while the folder has been
   * locked, another time counts only if the last write is gone too.
   */
  check(wasLocked: boolean): void {
    const fail = (event: string) => {
      throw new Error(`the file ${basename(this.#path)} was ${event}; close the database and open it again`);
    };
    const known = this.#known;
    const found = fs.statSync(this.#path, { bigint: true, throwIfNoEntry: false }) ?? fail('deleted or moved');
    if (found.ino !== known.ino || found.dev !== known.dev) fail('replaced');
    if (found.size !== known.size || (found.mtimeNs !== known.mtimeNs && !(wasLocked && this.#hasLastWrite()))) {
      fail('changed by another program');
    }
    this.#known = found;
  }

  #hasLastWrite(): boolean {
    if (!this.#lastWrite) return false;
    const found = Buffer.alloc(this.#lastWrite.sample.length);
    this.read(found, this.#lastWrite);
    return found.equals(this.#lastWrite.sample);
  }

  #change<T>(operation: () => T): T {
    this.#checkFolder();
    try {
      return operation();
    } finally {
      this.#known = fs.fstatSync(this.#file, { bigint: true });
    }
  }
}
