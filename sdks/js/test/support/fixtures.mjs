// The databases that releases have stored, and their files in a runtime's storage.
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';

export const FIXTURES = join(import.meta.dirname, '../fixtures');

/** Returns the bytes of each file by its name. */
export function readFixture(name) {
  const read = (file) => [file.replace('.gz', ''), gunzipSync(readFileSync(join(FIXTURES, name, file)))];
  return Object.fromEntries(readdirSync(join(FIXTURES, name)).map(read));
}

/** Returns the files of a closed database. */
export async function readFolder(runtime, tab, directory) {
  if (runtime.name === 'node') {
    const path = (name) => join(runtime.directory, directory, name);
    const names = readdirSync(path('.')).filter((name) => statSync(path(name)).isFile());
    return Object.fromEntries(names.map((name) => [name, readFileSync(path(name))]));
  }
  const files = await tab.run(async (_, directory) => {
    const parent = await (await navigator.storage.getDirectory()).getDirectoryHandle('ibid');
    const handles = await Array.fromAsync((await parent.getDirectoryHandle(directory)).values());
    const read = async (handle) => [
      handle.name,
      new Uint8Array(await (await handle.getFile()).arrayBuffer()).toBase64(),
    ];
    return Promise.all(handles.map(read));
  }, directory);
  return Object.fromEntries(files.map(([name, base64]) => [name, Buffer.from(base64, 'base64')]));
}

/** Creates or overwrites files of a closed database. */
export async function writeFolder(runtime, tab, directory, files) {
  for (const [name, bytes] of Object.entries(files)) {
    if (runtime.name === 'node') {
      mkdirSync(join(runtime.directory, directory), { recursive: true });
      writeFileSync(join(runtime.directory, directory, name), bytes);
    } else {
      await tab.run(
        async (_, { directory, name, base64 }) => {
          let folder = await navigator.storage.getDirectory();
          for (const part of ['ibid', directory]) folder = await folder.getDirectoryHandle(part, { create: true });
          const target = await (await folder.getFileHandle(name, { create: true })).createWritable();
          await target.write(Uint8Array.fromBase64(base64));
          await target.close();
        },
        { directory, name, base64: bytes.toString('base64') },
      );
    }
  }
}

/** Runs in a tab, as the first of two sessions. Closing moves these writes to a table. */
export async function writeFirstOrders() {
  await rows('CREATE INDEX by_state ON orders (state)');
  await rows("INSERT INTO orders DOCUMENTS ({'_id': 1, 'state': 'open'}), ({'_id': 2}), ({'_id': 3})");
  await rows('UPDATE COLLECTION orders (n COUNTER) APPLY n INCREMENT BY 1 WHERE _id = 1');
  await rows('DELETE FROM orders WHERE _id = 2');
}

/** A kill leaves these in the journal. The photo is a file of its own only without a key, where it compresses; `folder-1` has an encrypted one. */
export async function writeLastOrders(_, { key }) {
  await rows("UPDATE COLLECTION orders (n COUNTER) APPLY n INCREMENT BY 10 SET state = 'paid' WHERE _id = 1");
  const photo = await ditto.store.newAttachment(new TextEncoder().encode('photo'.repeat(key ? 100 : 60_000)));
  await rows('UPDATE COLLECTION orders (photo ATTACHMENT) SET photo = :photo WHERE _id = 3', { photo });
}

export async function readOrders() {
  const [{ photo }] = await rows('SELECT photo FROM orders WHERE _id = 3');
  const bytes = await (await ditto.store.fetchAttachment(photo)).data();
  return {
    ids: (await rows('SELECT _id FROM orders ORDER BY _id')).map(({ _id }) => _id),
    paid: await rows("SELECT * FROM orders WHERE state = 'paid'"),
    indexes: (await rows('SELECT * FROM system:indexes')).length,
    photo: [...new Uint8Array(await crypto.subtle.digest('SHA-256', bytes))].slice(0, 8),
    peerKey: ditto.presence.graph.localPeer.peerKey,
  };
}
