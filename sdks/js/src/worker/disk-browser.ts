import { DittoError } from '../errors.ts';
import { browserCrypto } from './crypto-browser.ts';
import { watchDeletion } from './deletion-watch.ts';
import { closeAll, type Disk, diskError, FILE_NAMES, type Handle, HostFiles, type Residence } from './files.ts';
import { MemoryFile } from './memory-file.ts';

/** The browser releases the handles of a dead worker a moment after its Web Lock. */
const RETRY_MS = 10;
const RETRIES = 3_000;

const PARENT = 'ibid';
const PLACE = 'ibid_place';

const CLEARED = "the site's data was cleared, so the database starts empty, as a new device";

type OpfsFile = FileSystemFileHandle & { createSyncAccessHandle(): Promise<Handle> };

/** Opens a database's files in the OPFS folder `ibid/DIRECTORY`, or in memory if the browser offers no OPFS. */
export async function openDisk(directory: string): Promise<Disk> {
  const handles: Handle[] = [];
  const closed = new AbortController();
  const close = async () => {
    closed.abort();
    closeAll(handles);
  };
  try {
    const root = await opfsRoot();
    if (!root) {
      handles.push(...FILE_NAMES.map(() => new MemoryFile()));
      return { files: new HostFiles('memory', directory, handles), crypto: browserCrypto, close };
    }
    const parent = await root.getDirectoryHandle(PARENT, { create: true });
    const folder = await parent.getDirectoryHandle(folderName(directory), { create: true });
    const residence = await residenceOf(folder);
    await openFiles(folder, handles);
    // An uncaught error ends this worker, and its successor creates a new database.
    const confirmExistence = watchDeletion(folder, FILE_NAMES[0], closed.signal, () => reportError(new Error(CLEARED)));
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
export async function deleteDisk(directory: string, erase: (files: HostFiles) => void): Promise<void> {
  const handles: Handle[] = [];
  try {
    const parent = await (await opfsRoot())?.getDirectoryHandle(PARENT);
    const folder = await parent?.getDirectoryHandle(folderName(directory));
    if (!parent || !folder) return;
    // Files that cannot be opened can still be removed, unless a tab holds them.
    await openFiles(folder, handles).then(
      () => erase(new HostFiles('opfs', directory, handles)),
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
    handles.push(await acquire((await folder.getFileHandle(name, { create: true })) as OpfsFile));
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

export async function opfsRoot(): Promise<FileSystemDirectoryHandle | undefined> {
  if (!navigator.storage?.getDirectory || !('FileSystemSyncAccessHandle' in globalThis)) return undefined;
  try {
    const root = await navigator.storage.getDirectory();
    return (await root.getDirectoryHandle(PARENT).catch(() => opensFiles(root))) ? root : undefined;
  } catch (error) {
    // Private windows and blocked site data. Any other failure may pass, and must not hide the stored database.
    if (['SecurityError', 'UnknownError', 'NotSupportedError'].includes((error as Error).name)) return undefined;
    throw error;
  }
}

/** WebKitGTK has the whole API, but no backend for its handles. `openDisk` reports any other failure. */
async function opensFiles(root: FileSystemDirectoryHandle): Promise<boolean> {
  const name = `ibid-probe-${crypto.randomUUID()}`;
  try {
    const file = (await root.getFileHandle(name, { create: true })) as OpfsFile;
    (await file.createSyncAccessHandle()).close();
    return true;
  } catch (error) {
    return (error as Error).name !== 'NotSupportedError';
  } finally {
    await Promise.allSettled([root.removeEntry(name)]);
  }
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
