import { DittoError, messageOf } from '../errors.ts';
import { FILE_NAMES } from '../folder-format.ts';
import type { HostCrypto } from './crypto.ts';
import { noteProgress } from './progress.ts';

export { FILE_NAMES };

/** The parts of the host that store a database. */
export interface Disk {
  files: HostFiles;
  crypto: HostCrypto;
  /** Closes the files and unlocks them, once the engine has closed or has failed to open. */
  close(): Promise<void>;
}

/** An open file, in the shape of OPFS's `FileSystemSyncAccessHandle`. A `truncate` that extends the file must allocate the space. */
export interface Handle {
  getSize(): number;
  truncate(length: number): void;
  read(into: Uint8Array, options: { at: number }): number;
  write(from: Uint8Array, options: { at: number }): number;
  flush(): void;
  close(): void;
}

/** Distinguishes a folder from its copies, like Java's `Residence`. */
export interface Residence {
  /** Whether the folder has held a database before this opening, regardless of what its files hold now. */
  wasMarked?: boolean;
  isAt(mark: string): boolean;
  mark(): string;
  settle(mark: string): void;
}

const UNKNOWN_RESIDENCE: Residence = { isAt: () => true, mark: () => '', settle() {} };
const FAILED = -1;

/** The standard's name, Firefox's, and the codes of Node. */
const NO_SPACE = ['QuotaExceededError', 'NS_ERROR_FILE_NO_DEVICE_SPACE', 'ENOSPC', 'EDQUOT', 'EFBIG'];

export function isNoSpace(error: unknown): boolean {
  const { name, code } = error as { name: string; code: string };
  return NO_SPACE.includes(name) || NO_SPACE.includes(code);
}

export function describe(error: unknown): string {
  return (isNoSpace(error) ? 'the disk is full: ' : '') + (messageOf(error) || String(error));
}

export function diskError(action: 'open' | 'delete', path: string, cause: unknown): DittoError {
  if (cause instanceof DittoError) return cause;
  const remedy = action === 'open' ? '; remove that cause, or start again with Ditto.deleteStore' : '';
  return new DittoError('store/backend', `cannot ${action} the database in ${path}: ${describe(cause)}${remedy}`, {
    cause,
  });
}

/** The part `files` of the host, as Java's `JsFiles` calls it. A method that fails returns -1 or null, and sets `error`. */
export class HostFiles {
  readonly kind: 'opfs' | 'files' | 'memory';
  readonly path: string;
  error = '';
  readonly confirmExistence: (confirmed: () => void) => void;
  readonly #handles: Handle[];
  readonly #residence: Residence;
  #buffer = new Uint8Array(0);

  constructor(
    kind: HostFiles['kind'],
    path: string,
    handles: Handle[],
    residence = UNKNOWN_RESIDENCE,
    confirmExistence = (confirmed: () => void) => confirmed(),
  ) {
    this.kind = kind;
    this.path = path;
    this.#handles = handles;
    this.#residence = residence;
    this.confirmExistence = confirmExistence;
  }

  indexOf(name: (typeof FILE_NAMES)[number]): number {
    return FILE_NAMES.indexOf(name);
  }

  length(file: number): number {
    return this.#attempt(() => this.#handle(file).getSize()) ?? FAILED;
  }

  /** Returns 0 if there is no space. */
  resize(file: number, length: number): number {
    return this.#attempt(() => Number(tryToResize(this.#handle(file), length))) ?? FAILED;
  }

  read(file: number, position: number, length: number): Uint8Array | null {
    if (this.#buffer.length < length) this.#buffer = new Uint8Array(length);
    return this.#attempt(() => this.#transfer('read', file, position, this.#buffer.subarray(0, length)));
  }

  write(file: number, position: number, bytes: Uint8Array): number {
    return this.#status(() => this.#transfer('write', file, position, bytes));
  }

  flush(file: number): number {
    return this.#status(() => this.#handle(file).flush());
  }

  wasMarked(): boolean {
    return this.#residence.wasMarked ?? false;
  }

  isAt(mark: string): boolean {
    return this.#attempt(() => this.#residence.isAt(mark)) ?? false;
  }

  mark(): string | null {
    return this.#attempt(() => this.#residence.mark());
  }

  settle(mark: string): number {
    return this.#status(() => this.#residence.settle(mark));
  }

  #handle(file: number): Handle {
    const handle = this.#handles[file];
    if (!handle) throw new Error('the database is closed');
    return handle;
  }

  #transfer(direction: 'read' | 'write', file: number, position: number, bytes: Uint8Array): Uint8Array {
    for (let done = 0; done < bytes.length;) {
      const count = this.#handle(file)[direction](bytes.subarray(done), { at: position + done });
      if (count <= 0 || count > bytes.length - done) {
        throw new Error(`cannot ${direction} the file ${FILE_NAMES[file]} at offset ${position + done}`);
      }
      done += count;
    }
    return bytes;
  }

  #status(operation: () => unknown): number {
    return this.#attempt(operation) === null ? FAILED : 0;
  }

  #attempt<T>(operation: () => T): T | null {
    noteProgress();
    try {
      return operation();
    } catch (error) {
      this.error = describe(error);
      return null;
    }
  }
}

function tryToResize(handle: Handle, length: number): boolean {
  try {
    handle.truncate(length);
    return true;
  } catch (error) {
    if (isNoSpace(error)) return false;
    throw error;
  }
}

/** Empties the array, so that no closed handle is used again. */
export function closeAll(handles: Handle[]): void {
  for (const handle of handles.splice(0)) handle.close();
}
