import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { DittoError, messageOf } from '../errors.ts';
import { nodeCrypto } from './crypto-node.ts';
import { closeAll, type Disk, FILE_NAMES, type Handle, HostFiles, type Residence } from './files.ts';
import { lockDirectory } from './lock-node.ts';

/** The JVM reads the same file, and rejects this format before it changes anything. */
const MARKER = 'ibid_format';
const FORMAT = 'ibid directory 3, for Node';
const PLACE = 'ibid_place-';
const ZEROS = new Uint8Array(1 << 20);

/** Locks a database's directory and opens its files. Creates what is absent. */
export async function openDisk(directory: string): Promise<Disk> {
  const path = resolve(directory);
  const handles: Handle[] = [];
  let unlock = () => {};
  const close = async () => {
    closeAll(handles);
    unlock();
  };
  try {
    createDirectory(path);
    const isMarked = checkFormat(path);
    unlock = await lockDirectory(path);
    checkFiles(path);
    if (!isMarked) mark(path);
    for (const name of FILE_NAMES) handles.push(openFile(path, name));
    syncDirectory(path);
    return { files: new HostFiles('files', path, handles, residenceOf(path)), crypto: nodeCrypto, close };
  } catch (cause) {
    await close();
    if (cause instanceof DittoError) throw cause;
    throw new DittoError('store/backend', `cannot open the database in ${path}: ${messageOf(cause)}`, { cause });
  }
}

function createDirectory(path: string): void {
  if (fs.existsSync(path) || dirname(path) === path) return;
  createDirectory(dirname(path));
  fs.mkdirSync(path, { recursive: true });
  syncDirectory(dirname(path));
}

function syncDirectory(path: string): void {
  if (process.platform === 'win32') return; // Windows has no fsync of a directory
  const directory = fs.openSync(path, 'r');
  try {
    fs.fsyncSync(directory);
  } finally {
    fs.closeSync(directory);
  }
}

/** Returns false if the directory has no marker yet. */
function checkFormat(path: string): boolean {
  const remedy = 'use another persistenceDirectory, and let sync bring the documents';
  if (!fs.existsSync(join(path, MARKER))) {
    if (!fs.existsSync(join(path, 'ditto_store'))) return false;
    throw new DittoError('store/format', `${path} has the store of another SDK; ${remedy}`);
  }
  const found = fs
    .readFileSync(join(path, MARKER), 'utf8')
    .trim()
    .split(/[\r\n]/)[0]
    ?.trim()
    .slice(0, 100);
  if (found === FORMAT) return true;
  if (!found?.startsWith('ibid directory') || FORMAT.startsWith(found)) {
    throw damaged(path, `the file ${MARKER} is damaged; restore it, or delete it if Node has written the folder`);
  }
  throw new DittoError(
    'store/format',
    `${path} has the format "${found}" in its file ${MARKER}, and this SDK reads "${FORMAT}"; ${remedy}`,
  );
}

/** A folder has a mark only once it has a database, which must not silently become a new one. */
function checkFiles(path: string): void {
  const isEmpty = (name: string) => !fs.statSync(join(path, name), { throwIfNoEntry: false })?.size;
  if (FILE_NAMES.every(isEmpty) && fs.readdirSync(path).some((name) => name.startsWith(PLACE))) {
    throw damaged(
      path,
      `the files ${FILE_NAMES.join(', ')} are empty or missing; restore the folder from a copy, or delete it and sync again`,
    );
  }
}

function damaged(path: string, fault: string): DittoError {
  return new DittoError('store/corrupt', `cannot open the database in ${path}: ${fault}`);
}

function mark(path: string): void {
  const temporary = join(path, `${MARKER}.new`);
  fs.writeFileSync(temporary, `${FORMAT}\n`, { flush: true });
  fs.renameSync(temporary, join(path, MARKER));
}

function openFile(path: string, name: string): Handle {
  const file = fs.openSync(join(path, name), fs.constants.O_RDWR | fs.constants.O_CREAT, 0o600);
  return {
    getSize: () => fs.fstatSync(file).size,
    truncate: (length) => resize(file, length),
    read: (into, { at }) => fs.readSync(file, into, 0, into.length, at),
    write: (from, { at }) => fs.writeSync(file, from, 0, from.length, at),
    flush() {
      fs.fdatasyncSync(file);
      if (fs.fstatSync(file).nlink === 0) throw new Error(`the file ${name} was deleted; open the database again`);
    },
    close: () => fs.closeSync(file),
  };
}

/** Node has no `fallocate`, and a sparse file would reserve nothing. */
function resize(file: number, length: number): void {
  const before = fs.fstatSync(file).size;
  if (length < before) fs.ftruncateSync(file, length);
  try {
    for (let at = before; at < length; ) at += fs.writeSync(file, ZEROS, 0, Math.min(ZEROS.length, length - at), at);
  } catch (error) {
    fs.ftruncateSync(file, before);
    throw error;
  }
}

/** A mark names an empty file with its time of birth, or else its inode, which no copy of that file shares. */
function residenceOf(path: string): Residence {
  const fileOf = (mark: string) => mark.split(' ')[0] ?? '';
  const markOf = (name: string) => {
    const { birthtimeNs, ino } = fs.statSync(join(path, name), { bigint: true });
    return `${name} ${birthtimeNs || ino}`;
  };
  return {
    isAt: (mark) => markOf(fileOf(mark)) === mark,
    mark() {
      const name = PLACE + randomUUID();
      fs.writeFileSync(join(path, name), '');
      syncDirectory(path);
      return markOf(name);
    },
    settle(mark) {
      for (const name of fs.readdirSync(path)) {
        if (name.startsWith(PLACE) && name !== fileOf(mark)) fs.rmSync(join(path, name));
      }
    },
  };
}
