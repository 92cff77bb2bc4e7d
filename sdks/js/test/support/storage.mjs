// Scenarios that the default and the long tests of storage share.
import assert from 'node:assert/strict';
import { until } from './harness.mjs';

/** Runs in a tab, and defines `ditto`, `rows`, `count`, `attach` and `isIntact`. The encryption key repeats the byte `key`. */
export async function open(sdk, { directory = 'data', id = 'shop', key } = {}) {
  await sdk.init();
  const config = new sdk.DittoConfig(id, { mode: 'smallPeersOnly' }, directory);
  if (key) config.encryptionKey = sdk.DittoEncryptionKey.raw(new Uint8Array(32).fill(key));
  globalThis.ditto = await sdk.Ditto.open(config);
  await config.encryptionKey?.destroy();
  globalThis.rows = async (query, args) => (await ditto.store.execute(query, args)).items.map((item) => item.value);
  globalThis.count = async () => (await rows('SELECT COUNT(*) AS n FROM notes'))[0].n;
  const photo = (seed) => `secret photo ${seed} `.repeat(seed % 8 === 4 ? 100 : 20_000); // a small one lies in the store
  globalThis.attach = (seed) => ditto.store.newAttachment(new TextEncoder().encode(photo(seed)));
  globalThis.isIntact = async (token, seed) =>
    new TextDecoder().decode(await (await ditto.store.fetchAttachment(token)).data()) === photo(seed);
}

export const deleteStore = ({ Ditto, DittoConfig }, { directory = 'data', id = 'shop' } = {}) =>
  Ditto.deleteStore(new DittoConfig(id, { mode: 'smallPeersOnly' }, directory));

export async function writeNote() {
  const note = { _id: 1, text: 'secret text', photo: await attach(1) };
  await rows('INSERT INTO COLLECTION notes (photo ATTACHMENT) DOCUMENTS (:note)', { note });
}

export async function hasNote() {
  const [note] = await rows('SELECT * FROM COLLECTION notes (photo ATTACHMENT) WHERE _id = 1');
  return note?.text === 'secret text' && (await isIntact(note.photo, 1));
}

export const close = () => ditto.close();

/** Tries OPFS without the package. Returns the name of the error, or null. */
export function probeOpfs() {
  async function openFile() {
    const root = await navigator.storage.getDirectory();
    const file = await root.getFileHandle('probe', { create: true });
    (await file.createSyncAccessHandle()).close();
  }
  const script = `(${openFile})().then(() => postMessage(null), ({ name }) => postMessage(name))`;
  const worker = new Worker(URL.createObjectURL(new Blob([script])));
  return new Promise((resolve) => worker.addEventListener('message', ({ data }) => resolve(data)));
}

/** Each write adds a note and replaces a large one, so that flushes and merges run too. */
function writeForever(_, first) {
  (async () => {
    for (let id = first; ; id++) {
      const note = { _id: id, ...(id % 4 === 0 && { photo: await attach(id) }) };
      const last = { _id: 'last', id, filler: `${id}`.padEnd(60_000, '.') };
      await rows(
        'INSERT INTO COLLECTION notes (photo ATTACHMENT) DOCUMENTS (:note), (:last) ON ID CONFLICT DO UPDATE',
        { note, last },
      );
      console.log(`resolved ${id}`);
    }
  })();
}

/** Returns how many writes are there. */
async function verifyWrites(_, photosFrom) {
  const notes = await rows('SELECT * FROM COLLECTION notes (photo ATTACHMENT) WHERE filler IS MISSING ORDER BY _id');
  const [last] = await rows("SELECT id FROM notes WHERE _id = 'last'");
  if (last?.id !== notes.at(-1)?._id) throw new Error('a statement has taken effect in part');
  for (const [id, note] of notes.entries()) {
    if (note._id !== id) throw new Error(`the note ${id} is lost`);
    if (id >= photosFrom && id % 4 === 0 && !(await isIntact(note.photo, id)))
      throw new Error(`the photo ${id} differs`);
  }
  return notes.length;
}

/** Kills the runtime with SIGKILL during writes, and returns how many of them have resolved, and a tab that has the database open. */
export async function killDuringWrites(runtime, kills, options) {
  let resolved = 0;
  let stored = 0;
  for (let round = 0; ; round++) {
    const tab = await runtime.tab();
    await tab.run(open, options);
    stored = await tab.run(verifyWrites, round === kills ? 0 : stored);
    assert.ok(stored >= resolved, `${resolved} writes have resolved, and ${stored} are left after ${round} kills`);
    if (round === kills) return { tab, resolved };
    tab.record = (lines) => {
      for (const [, id] of lines.matchAll(/resolved (\d+)/g)) resolved = Math.max(resolved, Number(id) + 1);
      if (!lines.startsWith('resolved')) console.error(lines);
    };
    await tab.run(writeForever, stored);
    await until(() => resolved >= stored + 5 + ((round * 37) % 80));
    await runtime.kill();
  }
}

async function fill() {
  for (let resolved = await count(); ; resolved += 50) {
    try {
      const notes = Array.from({ length: 50 }, () => ({ text: 'x'.repeat(2_000) }));
      await rows('INSERT INTO notes DOCUMENTS (:notes)', { notes });
    } catch ({ code, message }) {
      return { resolved, code, message };
    }
  }
}

/** The tab's disk must be small. `exhaust` takes all of its free space away, and `enlarge` gives it more than it had. */
export async function recoverFromFullDisk(tab, options, { exhaust, enlarge }) {
  const insert = () => rows("INSERT INTO notes DOCUMENTS ({'text': 'again'})");
  await tab.run(open, options);
  const { resolved, code, message } = await tab.run(fill);
  assert.equal(code, 'store/backend');
  assert.match(message, /the disk is full.*EVICT/);
  assert.ok(resolved > 500, `only ${resolved} documents fit`);
  await assert.rejects(
    tab.run(() => ditto.store.newAttachment(new Uint8Array(20 << 20))),
    /the disk is full/,
  );

  await exhaust();
  await tab.reload();
  await tab.run(open, options);
  assert.equal(await tab.run(() => count()), resolved);
  await tab.run(fill);
  await tab.run(() => rows('EVICT FROM notes WHERE true'));
  await tab.run(insert);
  assert.equal(await tab.run(() => count()), 1);

  await tab.run(fill);
  await enlarge();
  await tab.run(writeNote);
  assert.ok(await tab.run(hasNote));

  await tab.run(close);
  await exhaust();
  await tab.run(deleteStore, options);
  await enlarge();
  await tab.run(open, options);
  assert.equal(await tab.run(() => count()), 0);
}
