import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { EXPORT, hasVolume, MARKER } from '../folder-format.ts';
import { nodeCrypto } from './crypto-node.ts';
import { NodeFile } from './file-node.ts';
import { closeAll, type Disk, diskError, FILE_NAMES, HostFiles, type Residence } from './files.ts';
import { ensureMarker, NEW_MARKER, rejectNewerFormat, rejectOtherSdk } from './format-node.ts';
import { DirectoryLock, LOCK } from './lock-node.ts';
import type { Eraser } from './wasm.ts';

const PLACE = 'ibid_place-';

/** Locks a database's directory and opens its files. Creates those that are missing. */
export async function openDisk(path: string): Promise<Disk> {
  const handles: NodeFile[] = [];
  let lock: DirectoryLock | undefined;
  const close = async () => {
    closeAll(handles);
    lock?.release();
  };
  try {
    createDirectory(path);
    rejectOtherSdk(path);
    rejectNewerFormat(path);
    lock = await DirectoryLock.acquire(path);
    // The previous owner of the lock may have migrated the folder, or have been killed during its export.
    rejectOtherSdk(path);
    discardExport(path);
    ensureMarker(path);
    const files = openFiles(path, lock, handles);
    syncDirectory(path);
    return { files, crypto: nodeCrypto, close };
  } catch (cause) {
    await close();
    throw diskError('open', path, cause);
  }
}

/** Leaves the files of the application alone, and removes the directory if it is empty then. Needs no free space. */
export async function deleteDisk(path: string, erase: Eraser): Promise<void> {
  const handles: NodeFile[] = [];
  let lock: DirectoryLock | undefined;
  try {
    if (!fs.existsSync(path)) return;
    rejectOtherSdk(path);
    if (!hasVolume(path) && !fs.existsSync(join(path, MARKER)) && placesIn(path).length === 0) return;
    lock = await DirectoryLock.acquire(path);
    rejectOtherSdk(path);
    discardExport(path);
    const files = tryToOpenFiles(path, lock, handles);
    if (files) erase({ files, crypto: nodeCrypto });
    closeAll(handles);
    removeVolume(path);
    remove(path, MARKER);
    syncDirectory(path);
  } catch (cause) {
    throw diskError('delete', path, cause);
  } finally {
    closeAll(handles);
    lock?.release();
  }
  try {
    fs.rmSync(join(path, LOCK), { force: true });
    fs.rmdirSync(path);
  } catch {
    // A directory with other files stays, as does a mount point.
  }
}

/** Removes the Wasm's files, except for the marker. */
export function removeVolume(path: string): void {
  for (const name of [...placesIn(path), ...FILE_NAMES, NEW_MARKER]) remove(path, name);
}

export function discardExport(path: string): void {
  remove(path, EXPORT);
}

function remove(path: string, name: string): void {
  fs.rmSync(join(path, name), { force: true, recursive: true });
}

/** Files that cannot be opened can still be removed. */
function tryToOpenFiles(path: string, lock: DirectoryLock, handles: NodeFile[]): HostFiles | undefined {
  try {
    return openFiles(path, lock, handles);
  } catch {
    return undefined;
  }
}

/**
 * Opens the files. Nothing is written or confirmed unless the path still has these files, and no other process has
 * written them.
 */
export function openFiles(path: string, lock: DirectoryLock, handles: NodeFile[]): HostFiles {
  const check = () =>
    lock.confirm((wasLocked) => {
      for (const handle of handles) handle.check(wasLocked);
    });
  for (const name of FILE_NAMES) handles.push(new NodeFile(join(path, name), check));
  return new HostFiles('files', path, handles, residenceOf(path, check));
}

function createDirectory(path: string): void {
  if (fs.existsSync(path) || dirname(path) === path) return;
  createDirectory(dirname(path));
  fs.mkdirSync(path, { recursive: true });
  syncDirectory(dirname(path));
}

export function syncDirectory(path: string): void {
  if (process.platform === 'win32') return; // Windows has no fsync of a directory
  const directory = fs.openSync(path, 'r');
  try {
    fs.fsyncSync(directory);
  } finally {
    fs.closeSync(directory);
  }
}

function placesIn(path: string): string[] {
  return fs.readdirSync(path).filter((name) => name.startsWith(PLACE));
}

/** A mark names an empty file with its time of birth, or else its inode, which no copy of that file shares. */
function residenceOf(path: string, checkFolder: () => void): Residence {
  const fileOf = (mark: string) => mark.split(' ')[0] ?? '';
  const markOf = (name: string) => {
    const { birthtimeNs, ino } = fs.statSync(join(path, name), { bigint: true });
    return `${name} ${birthtimeNs || ino}`;
  };
  return {
    wasMarked: placesIn(path).length > 0,
    isAt: (mark) => markOf(fileOf(mark)) === mark,
    mark() {
      checkFolder();
      const name = PLACE + randomUUID();
      fs.writeFileSync(join(path, name), '');
      syncDirectory(path);
      return markOf(name);
    },
    settle(mark) {
      checkFolder();
      for (const name of placesIn(path)) {
        if (name !== fileOf(mark)) fs.rmSync(join(path, name));
      }
    },
  };
}
