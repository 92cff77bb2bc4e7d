/** Finds out whether a browser offers its private file system (OPFS), and evens out the differences between its implementations. */
import { messageOf } from '../errors.ts';
import { WATCH_DATABASE } from './deletion-watch.ts';
import type { Handle } from './files.ts';

/** The folder that holds the folders of all databases. */
export const PARENT = 'ibid';

/** WebKit reports a private window and the loss of its network process alike, as `UnknownError`. Only the second passes. */
const RETRY_DELAYS_MS = [100, 200, 400];
const FURTHER_DELAYS_MS = [800, 1_600, 3_200];

/** The errors of private windows and of blocked site data. */
const UNAVAILABLE = ['SecurityError', 'UnknownError', 'NotSupportedError'];

const ZEROS = new Uint8Array(1 << 20);

export type OpfsFile = FileSystemFileHandle & { createSyncAccessHandle(): Promise<Handle> };

/**
 * Returns the root of OPFS, or undefined if the database must be in memory. A site that has had storage gets an error
 * instead, since a database in memory would hide the stored one, and lose its own writes.
 */
export async function findRoot(hadStorage: boolean): Promise<FileSystemDirectoryHandle | undefined> {
  if (!navigator.storage?.getDirectory || !('FileSystemSyncAccessHandle' in globalThis)) {
    if (!hadStorage) return undefined;
    throw new Error('the browser no longer offers OPFS');
  }
  try {
    return await retrying(usableRoot, RETRY_DELAYS_MS);
  } catch (error) {
    if (UNAVAILABLE.includes((error as Error).name) && !hadStorage && !(await siteHadStorage())) return undefined;
    return retrying(usableRoot, FURTHER_DELAYS_MS);
  }
}

async function retrying<T>(attempt: () => Promise<T>, delaysMs: number[]): Promise<T> {
  for (const delayMs of delaysMs) {
    try {
      return await attempt();
    } catch (error) {
      if ((error as Error).name !== 'UnknownError') throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, delayMs));
  }
  return attempt();
}

/** The deletion watch leaves its marker outside OPFS. IndexedDB works in a private window, so its failure is no sign of one. */
async function siteHadStorage(): Promise<boolean> {
  try {
    return ((await globalThis.indexedDB?.databases()) ?? []).some(({ name }) => name === WATCH_DATABASE);
  } catch (error) {
    return (error as Error).name === 'UnknownError';
  }
}

async function usableRoot(): Promise<FileSystemDirectoryHandle> {
  const root = await navigator.storage.getDirectory();
  await root.getDirectoryHandle(PARENT).catch(() => requireHandles(root));
  return root;
}

/** WebKitGTK 2.54 can offer the whole API, but has no backend for its handles. `openDisk` reports any other failure. */
async function requireHandles(root: FileSystemDirectoryHandle): Promise<void> {
  const name = `ibid-probe-${crypto.randomUUID()}`;
  try {
    const file = (await root.getFileHandle(name, { create: true })) as OpfsFile;
    (await file.createSyncAccessHandle()).close();
  } catch (error) {
    if ((error as Error).name === 'NotSupportedError') throw error;
  } finally {
    await Promise.allSettled([root.removeEntry(name)]);
  }
}

/** Returns a handle that allocates the space by which its file grows. A browser's `truncate` only checks the quota, and leaves a hole. */
export function allocating(file: Handle): Handle {
  function write(from: Uint8Array, options: { at: number }): number {
    try {
      return file.write(from, options);
    } catch (error) {
      if ((error as Error).name !== 'InvalidStateError') throw error;
      // WebKit gives this name to a full disk and to a closed handle. Only a closed handle fails here too.
      file.getSize();
      throw new DOMException(messageOf(error), 'QuotaExceededError');
    }
  }

  function truncate(length: number): void {
    const before = file.getSize();
    file.truncate(length);
    try {
      for (let at = before; at < length;) {
        const zeros = ZEROS.subarray(0, length - at);
        const count = write(zeros, { at });
        if (count <= 0 || count > zeros.length) throw new DOMException('the file cannot grow', 'QuotaExceededError');
        at += count;
      }
    } catch (error) {
      file.truncate(before);
      throw error;
    }
  }

  return {
    write,
    truncate,
    getSize: () => file.getSize(),
    read: (into, options) => file.read(into, options),
    flush: () => file.flush(),
    close: () => file.close(),
  };
}
