import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { DittoError } from '../errors.ts';

const LOCK = 'ibid_lock';

/** The flags with which `open` takes an exclusive lock. Node has no names for them. */
const WINDOWS_EXLOCK = 0x10000000;
const BSD_EXLOCK = 0x20;

const codeOf = (error: unknown) => (error as NodeJS.ErrnoException).code ?? '';

/** Locks a directory until the result is called, or the thread ends in any way. Node has no `flock`, and a process id can be reused. */
export async function lockDirectory(path: string): Promise<() => void> {
  const releases: (() => void)[] = [];
  const unlock = () => {
    for (const release of releases.splice(0).reverse()) release();
  };
  try {
    if (process.platform === 'linux' || process.platform === 'android') await lockWithSockets(path, releases);
    else lockWithFlag(path, releases);
    return unlock;
  } catch (error) {
    unlock();
    throw ['EADDRINUSE', 'EAGAIN', 'EBUSY'].includes(codeOf(error)) ? inUse(path) : error;
  }
}

function inUse(path: string): DittoError {
  return new DittoError(
    'store/persistence-directory-locked',
    `The directory ${path} is in use by this or another process; only one instance at a time can open a database`,
  );
}

function lockWithFlag(path: string, releases: (() => void)[]): void {
  const exclusive = process.platform === 'win32' ? WINDOWS_EXLOCK : BSD_EXLOCK | fs.constants.O_NONBLOCK;
  const file = fs.openSync(join(path, LOCK), fs.constants.O_RDWR | fs.constants.O_CREAT | exclusive);
  releases.push(() => fs.closeSync(file));
}

/**
 * An abstract socket has exactly one owner, but only within a network namespace. For containers that share the directory, the owner also listens on
 * a socket file of its own, and then checks that no other such file has a listener.
 */
async function lockWithSockets(path: string, releases: (() => void)[]): Promise<void> {
  const directory = fs.openSync(path, 'r');
  releases.push(() => fs.closeSync(directory));
  const { dev, ino } = fs.fstatSync(directory, { bigint: true });
  const abstract = await listen(`\0${LOCK}-${dev}-${ino}`);
  releases.push(() => abstract.close());

  const shortPath = `/proc/self/fd/${directory}`; // the address of a socket has at most 107 bytes
  const own = `${LOCK}-${randomUUID()}`;
  try {
    const visible = await listen(join(shortPath, own));
    releases.push(() => visible.close());
  } catch (error) {
    process.emitWarning(
      `Cannot create a socket in ${path} (${codeOf(error)}), so its lock does not keep other containers out`,
    );
  }
  for (const name of fs.readdirSync(path)) {
    if (name.startsWith(`${LOCK}-`) && name !== own) {
      if (await hasListener(join(shortPath, name))) throw inUse(path);
      fs.rmSync(join(path, name), { force: true });
    }
  }
}

async function listen(path: string): Promise<Server> {
  const server = createServer((socket) => socket.destroy()).unref();
  await once(server.listen({ path, exclusive: true }), 'listening');
  return server;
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
