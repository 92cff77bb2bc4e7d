/**
 * Converts a folder of the Wasm into one of the native library, under the Wasm's lock.
 *
 * 1. The Wasm exports the database into a subfolder. The volume still counts, so an interrupted export starts over.
 * 2. The marker becomes `MIGRATING`, which commits. Every release of the Wasm and the native library rejects that format.
 * 3. The exported entries move into place, the volume is removed, and the exported marker comes last. This step is idempotent, and needs no key.
 */
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { DittoError } from '../errors.ts';
import { EXPORT, formatOf, MARKER, MIGRATING, STORE } from '../folder-format.ts';
import type { Start } from '../protocol.ts';
import { nodeCrypto } from './crypto-node.ts';
import { discardExport, openFiles, removeVolume, syncDirectory } from './disk-node.ts';
import type { NodeFile } from './file-node.ts';
import { closeAll, describe } from './files.ts';
import { NEW_MARKER, rejectNewerFormat, writeMarker } from './format-node.ts';
import { DirectoryLock } from './lock-node.ts';
import { type ExportTarget, exportFolder } from './wasm.ts';

const REMEDY =
  'Its data is intact. @ibid/native converts it once, which needs free space for a second copy; remove the cause, and open it again';

/** Does nothing if another process has been faster. */
export async function migrate(path: string, start: Start): Promise<void> {
  let lock: DirectoryLock | undefined;
  try {
    lock = await DirectoryLock.acquire(path);
    if (formatOf(path) === 'wasm') {
      await exportAndCommit(path, lock, start);
    }
    if (formatOf(path) === 'migrating') {
      complete(path);
    }
  } catch (cause) {
    if (cause instanceof DittoError) throw cause;
    throw new DittoError('store/backend', `cannot convert the database in ${path}: ${describe(cause)}. ${REMEDY}`);
  } finally {
    lock?.release();
  }
}

async function exportAndCommit(path: string, lock: DirectoryLock, start: Start): Promise<void> {
  const handles: NodeFile[] = [];
  const target = new ExportedFiles(join(path, EXPORT));
  rejectNewerFormat(path);
  try {
    discardExport(path);
    await exportFolder(start, { files: openFiles(path, lock, handles), crypto: nodeCrypto }, target);
    target.finish();
    syncDirectory(path);
    lock.confirm(() => {});
    writeMarker(path, MIGRATING);
  } catch (thrown) {
    target.close();
    discardExport(path);
    throw target.failure ?? thrown;
  } finally {
    closeAll(handles);
  }
}

function complete(path: string): void {
  const exported = join(path, EXPORT);
  // A kill may have come before the commit was durable.
  syncDirectory(path);
  if (fs.existsSync(join(exported, MARKER))) {
    // The store comes first, because older releases of the Wasm delete no folder that has one.
    const names = fs.readdirSync(exported).sort((a, b) => Number(b === STORE) - Number(a === STORE));
    for (const name of names.filter((name) => name !== MARKER)) {
      fs.renameSync(join(exported, name), join(path, name));
    }
    syncDirectory(path);
    removeVolume(path);
    fs.renameSync(join(exported, MARKER), join(path, NEW_MARKER));
    syncDirectory(path);
  }
  discardExport(path);
  syncDirectory(path);
  fs.renameSync(join(path, NEW_MARKER), join(path, MARKER));
  syncDirectory(path);
}

/** Writes the files of an export, which only their owner may read. */
class ExportedFiles implements ExportTarget {
  /** The error of a write, which the Wasm reports in its own words. */
  failure: unknown;
  readonly #root: string;
  readonly #folders = new Set<string>();
  #open: { name: string; file: number } | undefined;

  constructor(root: string) {
    this.#root = root;
  }

  append(name: string, bytes: Uint8Array): string | null {
    try {
      fs.writeFileSync(this.#open?.name === name ? this.#open.file : this.#create(name), bytes);
      return null;
    } catch (error) {
      this.failure = error;
      return describe(error);
    }
  }

  /** Makes all files and their names durable. */
  finish(): void {
    this.#flush();
    this.#folders.forEach(syncDirectory);
  }

  close(): void {
    const open = this.#open;
    this.#open = undefined;
    if (open) fs.closeSync(open.file);
  }

  #create(name: string): number {
    this.#flush();
    const path = join(this.#root, name);
    fs.mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    this.#folders.add(dirname(path));
    this.#open = { name, file: fs.openSync(path, 'wx', 0o600) };
    return this.#open.file;
  }

  #flush(): void {
    if (this.#open) fs.fsyncSync(this.#open.file);
    this.close();
  }
}
