import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { DittoError } from '../errors.ts';

export const LOCK = 'ibid_lock';

/** The flags with which `open` takes an exclusive lock. Node has no names for them. */
const WINDOWS_EXLOCK = 0x10000000;
const BSD_EXLOCK = 0x20;

const codeOf = (error: unknown) => (error as NodeJS.ErrnoException).code ?? '';

/** Holds a directory until it is released, or the thread ends in any way. Node has no `flock`, and a process id can be reused. */
export class DirectoryLock {
  readonly #path: string;
  readonly #releases: (() => void)[] = [];
  /** The directory under a short path, since the address of a socket has at most 107 bytes. */
  #shortPath = '';
  #socketFile: { name: string; server: Server } | undefined;
  #isLost = false;

  private constructor(path: string) {
    this.#path = path;
  }

  static async acquire(path: string): Promise<DirectoryLock> {
    const lock = new DirectoryLock(path);
    try {
      if (process.platform === 'linux' || process.platform === 'android') await lock.#lockWithSockets();
      else lock.#lockWithFlag();
      return lock;
    } catch (error) {
      lock.release();
      throw ['EADDRINUSE', 'EAGAIN', 'EBUSY'].includes(codeOf(error)) ? inUse(path) : error;
    }
  }

  /**
   * Throws if another process may have taken the directory. A socket file that was removed is created again.
   * `checkFiles` throws if the files have changed, and its argument is whether the lock has held since its last call.
   */
  confirm(checkFiles: (wasLocked: boolean) => void): void {
    const removed = this.#hasSocketFile() ? undefined : this.#socketFile;
    checkFiles(!removed);
    if (removed && !this.#isLost) {
      this.#isLost = true; // unless all that follows succeeds
      removed.server.close();
      this.#listenInDirectory().on('error', () => {}); // the file is then missing
      if (this.#hasSocketFile() && this.#otherSocketFiles().length === 0) {
        checkFiles(false);
        this.#isLost = false;
      } else {
        this.#socketFile?.server.close(); // the other process goes on, and may open the directory again
      }
    }
    if (this.#isLost) {
      throw new Error(
        `the file ${LOCK}-… was deleted, and another process may have opened the directory; close the database and open it again`,
      );
    }
  }

  release(): void {
    this.#socketFile?.server.close();
    this.#socketFile = undefined;
    for (const release of this.#releases.splice(0).reverse()) release();
  }

  /** On Windows, no process can remove the open file. Elsewhere the directory is locked too. */
  #lockWithFlag(): void {
    const exclusive = process.platform === 'win32' ? WINDOWS_EXLOCK : BSD_EXLOCK | fs.constants.O_NONBLOCK;
    if (process.platform !== 'win32') this.#hold(this.#path, fs.constants.O_RDONLY | exclusive);
    this.#hold(join(this.#path, LOCK), fs.constants.O_RDWR | fs.constants.O_CREAT | exclusive);
  }

  #hold(path: string, flags: number): number {
    const file = fs.openSync(path, flags);
    this.#releases.push(() => fs.closeSync(file));
    return file;
  }

  /**
   * An abstract socket has exactly one owner, but only within a network namespace. For containers that share the directory, the owner also listens
   * on a socket file of its own, and then checks that no other such file has a listener.
   */
  async #lockWithSockets(): Promise<void> {
    const directory = this.#hold(this.#path, fs.constants.O_RDONLY);
    const { dev, ino } = fs.fstatSync(directory, { bigint: true });
    const abstract = listen(`\0${LOCK}-${dev}-${ino}`);
    await once(abstract, 'listening');
    this.#releases.push(() => abstract.close());

    this.#shortPath = `/proc/self/fd/${directory}`;
    try {
      await once(this.#listenInDirectory(), 'listening');
    } catch (error) {
      this.#socketFile = undefined;
      process.emitWarning(
        `Cannot create a socket in ${this.#path} (${codeOf(error)}), so its lock does not keep other containers out`,
      );
    }
    for (const name of this.#otherSocketFiles()) {
      if (await hasListener(join(this.#shortPath, name))) throw inUse(this.#path);
      fs.rmSync(join(this.#path, name), { force: true });
    }
  }

  /** Node binds the socket before this returns, and reports the outcome later. */
  #listenInDirectory(): Server {
    const name = `${LOCK}-${randomUUID()}`;
    this.#socketFile = { name, server: listen(join(this.#shortPath, name)) };
    return this.#socketFile.server;
  }

  #hasSocketFile(): boolean {
    return fs.existsSync(`${this.#path}/${this.#socketFile?.name}`);
  }

  #otherSocketFiles(): string[] {
    return fs.readdirSync(this.#path).filter((name) => name.startsWith(`${LOCK}-`) && name !== this.#socketFile?.name);
  }
}

function inUse(path: string): DittoError {
  return new DittoError(
    'store/persistence-directory-locked',
    `The directory ${path} is in use by this or another process; close the instance that has the database open`,
  );
}

function listen(path: string): Server {
  return createServer((socket) => socket.destroy())
    .unref()
    .listen({ path, exclusive: true });
}

async function hasListener(path: string): Promise<boolean> {
  const socket = connect(path);
  try {
    await once(socket, 'connect');
    return true;
  } catch (error) {
    if (['ECONNREFUSED', 'ENOENT'].includes(codeOf(error))) return false;
    throw error;
  } finally {
    socket.destroy();
  }
}
