import { DittoError } from '../errors.ts';
import { browserCrypto } from './crypto-browser.ts';
import { watchDeletion } from './deletion-watch.ts';
import { closeAll, type Disk, diskError, FILE_NAMES, type Handle, HostFiles, type Residence } from './files.ts';
import { MemoryFile } from './memory-file.ts';
import { allocating, type OpfsFile, PARENT } from './opfs.ts';
import type { Eraser } from './wasm.ts';

/** The browser releases the handles of a dead worker a moment after its Web Lock. */
const RETRY_MS = 10;
const RETRIES = 3_000;

const PLACE = 'ibid_place';

/** Opens a database's files in the OPFS folder `ibid/DIRECTORY`, or in memory if there is no root. */
export async function openDisk(root: FileSystemDirectoryHandle | undefined, directory: string): Promise<Disk> {
  const handles: Handle[] = [];
  const closed = new AbortController();
  const close = async () => {
    closed.abort();
    closeAll(handles);
  };
  try {
    if (!root) {
      handles.push(...FILE_NAMES.map(() => new MemoryFile()));
      return { files: new HostFiles('memory', directory, handles), crypto: browserCrypto, close };
    }
    const parent = await root.getDirectoryHandle(PARENT, { create: true });
    const folder = await parent.getDirectoryHandle(folderName(directory), { create: true });
    const residence = await residenceOf(folder);
    await openFiles(folder, handles);
    // An uncaught error ends this worker, and its successor opens or creates the files.
    const confirmExistence = watchDeletion(folder, FILE_NAMES[0], closed.signal, (reason) =>
      reportError(new Error(reason)),
    );
    return {
      files: new HostFiles('opfs', directory, handles, residence, confirmExistence),
      crypto: browserCrypto,
      close,
    };
  } catch (error) {
    await close();
    throw opfsError('open', directory, error);
  }
}

/** Needs no free quota. */
export async function deleteDisk(
  root: FileSystemDirectoryHandle | undefined,
  directory: string,
  erase: Eraser,
): Promise<void> {
  const handles: Handle[] = [];
  try {
    const parent = await root?.getDirectoryHandle(PARENT);
    const folder = await parent?.getDirectoryHandle(folderName(directory));
    if (!parent || !folder) return;
    // Files that cannot be opened can still be removed, unless a tab holds them.
    await openFiles(folder, handles).then(
      () => erase({ files: new HostFiles('opfs', directory, handles), crypto: browserCrypto }),
      (error) => isHeld(error) && Promise.reject(error),
    );
    closeAll(handles);
    // Pages without a catalog would look like a damaged database, so they go first.
    await Promise.allSettled([folder.removeEntry(FILE_NAMES[0])]);
    await parent.removeEntry(folder.name, { recursive: true });
  } catch (error) {
    closeAll(handles);
    if ((error as Error).name !== 'NotFoundError') throw opfsError('delete', directory, error);
  }
}

async function openFiles(folder: FileSystemDirectoryHandle, handles: Handle[]): Promise<void> {
  for (const name of FILE_NAMES) {
    handles.push(allocating(await acquire((await folder.getFileHandle(name, { create: true })) as OpfsFile)));
  }
}

/** The mark is the modification time of an empty file. OPFS shows no other attribute, so a copy that keeps it passes for the original. */
async function residenceOf(folder: FileSystemDirectoryHandle): Promise<Residence> {
  const { lastModified } = await (await folder.getFileHandle(PLACE, { create: true })).getFile();
  const place = `${PLACE} ${lastModified}`;
  return { isAt: (mark) => mark === place, mark: () => place, settle() {} };
}

/** Different directories get different names, as they have different Web Locks. */
function folderName(directory: string): string {
  return encodeURIComponent(directory).replace(/^\./, '%2E');
}

/** WebKit uses the second name. */
function isHeld(error: unknown): boolean {
  return ['NoModificationAllowedError', 'InvalidStateError'].includes((error as Error).name);
}

async function acquire(file: OpfsFile): Promise<Handle> {
  for (let retries = 0; ; retries++) {
    try {
      return await file.createSyncAccessHandle();
    } catch (error) {
      if (!isHeld(error) || retries === RETRIES) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}

function opfsError(action: 'open' | 'delete', directory: string, cause: unknown): DittoError {
  if (!isHeld(cause)) return diskError(action, directory, cause);
  return new DittoError(
    'store/persistence-directory-locked',
    `cannot ${action} the database in ${directory}: a tab that does not respond holds its files; close that tab, or restart the browser`,
    { cause },
  );
}
