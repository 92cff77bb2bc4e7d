// A synced device with undelivered orders and photos, whose files are damaged while it is off.
import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readFolder, writeFolder } from '../support/fixtures.mjs';
import { browsers, launch, until } from '../support/harness.mjs';
import { addPhoto, notesOnServer, openNotes, photoHashInTab, photoHashOnServer } from '../support/notes.mjs';
import { startServer } from '../support/server.mjs';
import { close } from '../support/storage.mjs';

const [PAGES, A, B, FORMAT, PLACE] = ['ibid_pages', 'ibid_catalog-a', 'ibid_catalog-b', 'ibid_format', 'ibid_place'];
const PAGE_BYTES = 16 << 10;
const [SYNCED, ORDERS] = [20, 200];

/** The offset of a byte that is not zero, at this share of all such bytes. */
function usedByte(bytes, share) {
  let left = share * bytes.reduce((count, byte) => count + Math.sign(byte), 0);
  return Math.max(
    0,
    bytes.findIndex((byte) => byte && --left < 0),
  );
}

function flip(bytes, share) {
  const at = usedByte(bytes, share);
  return bytes.length ? Buffer.from(bytes).fill(bytes[at] ^ 4, at, at + 1) : Buffer.of(4);
}

function zeroPage(bytes, share) {
  const start = usedByte(bytes, share) & -PAGE_BYTES;
  return Buffer.from(bytes).fill(0, start, start + PAGE_BYTES);
}

/** Yields a title, the files, what becomes of each (null if it is removed), and how many orders that may cost. */
function* damages() {
  for (const names of [[PAGES], [A], [B], [FORMAT], [A, B], [PAGES, A, B]]) {
    const isFatal = names.includes(PAGES) || names.length > 1;
    const cost = isFatal ? ORDERS : 0;
    if (!names.includes(PAGES)) yield [`${names} flipped`, names, (bytes) => flip(bytes, 0.9), cost];
    yield [`${names} truncated`, names, (bytes) => bytes.subarray(0, usedByte(bytes, 0.6)), cost];
    yield [`${names} removed`, names, () => null, cost];
    // An older version of all files is a restore, which has a test of its own.
    if (names.length < 3 && names[0] !== FORMAT)
      yield [`${names} of an older version`, names, (_, older) => older, cost];
  }
  yield [`${PLACE} removed`, [PLACE], () => null, 0];
  for (const share of [0, 0.02, 0.3, 0.6, 0.99]) {
    yield [`a bit flipped at ${share} of the pages`, [PAGES], (bytes) => flip(bytes, share), 16];
    yield [`a page zeroed at ${share} of the pages`, [PAGES], (bytes) => zeroPage(bytes, share), 80];
  }
}

async function addOrders(_, [user, prefix, count]) {
  const order = (i) => ({ _id: { owner: user, name: `${prefix} ${i}` }, text: `${i}`.padEnd(400, '.') });
  for (let first = 0; first < count; first += 20) {
    const notes = Array.from({ length: 20 }, (_, i) => order(first + i));
    await ditto.store.execute('INSERT INTO notes DOCUMENTS (:notes)', { notes });
  }
}

/** Returns the hashes of the photos, and the files from before the offline work. */
async function prepareDevice(runtime, tab, link, options) {
  const user = options.token;
  link.up();
  await openNotes(tab, options);
  await tab.run(addOrders, [user, 'synced', SYNCED]);
  const photos = { 'synced photo': await addPhoto(tab, user, 300, 'synced photo') };
  await tab.run(() => delivered().then(() => ditto.close()));
  link.down();
  const older = await readFolder(runtime, tab, options.directory);
  await openNotes(tab, options);
  await tab.run(addOrders, [user, 'order', ORDERS]);
  photos['new photo'] = await addPhoto(tab, user, 300, 'new photo');
  await tab.run(close);
  return { photos, older };
}

async function sweep(t, server, runtime, cases) {
  const link = await server.link(t);
  const tab = await runtime.tab();
  for (const [i, [title, prefixes, change, cost]] of cases.entries()) {
    const key = i % 2;
    await t.test(`${title}, ${key ? 'with' : 'without'} a key`, async () => {
      const user = `${runtime.name}-${i}`;
      const options = { url: link.url, directory: user, token: user, key };
      const { photos, older } = await prepareDevice(runtime, tab, link, options);
      for (const [name, bytes] of Object.entries(await readFolder(runtime, tab, user))) {
        if (prefixes.some((prefix) => name.startsWith(prefix))) {
          const changed = change(bytes, older[name]);
          if (changed || runtime.name !== 'node')
            await writeFolder(runtime, tab, user, { [name]: changed ?? Buffer.of() });
          else rmSync(join(runtime.directory, user, name));
        }
      }

      link.up();
      await openNotes(tab, options);
      await tab.run((_, user) => add(user, 'later'), user);
      const onServer = await until(async () => {
        const waits = await tab.run(() => rows('SELECT reason FROM system:undelivered'));
        const notes = await notesOnServer(server, user);
        const local = await tab.run(() => rows('SELECT * FROM notes ORDER BY _id.name'));
        const essence = (all) => JSON.stringify(all.map(({ _id, text, photo }) => [_id.name, text, photo?.id]));
        const isDone = waits.every(({ reason }) => /^attachment(Damaged|Missing)$/.test(reason));
        return isDone && essence(notes) === essence(local) && notes.map(({ _id }) => _id.name);
      });

      const count = (prefix) => onServer.filter((name) => name.match(`^${prefix} \\d`)).length;
      assert.equal(count('synced'), SYNCED);
      assert.ok(onServer.includes('later'));
      assert.deepEqual(await photoHashInTab(tab, 'synced photo'), photos['synced photo']);
      const lost = ORDERS - count('order');
      assert.ok(lost <= cost, `${lost} orders are lost`);
      const hash = await photoHashOnServer(server, user, 'new photo').catch(() => undefined);
      if (hash) assert.deepEqual(hash, photos['new photo']);
      const losses = await tab.run(() => rows('SELECT * FROM system:losses'));
      t.diagnostic(`${title}: lost ${lost} orders and ${hash ? 0 : 1} photo, listed ${losses.length} losses`);
      if (lost > 0 || !hash) {
        assert.notDeepEqual(losses, []);
        assert.match(JSON.stringify(await tab.run(() => rows('SELECT * FROM system:sync_diagnosis'))), /data_lost/);
      }
      if (!prefixes.includes(PAGES) && cost === 0) assert.deepEqual([losses, hash], [[], photos['new photo']]);
      await tab.run(close);
    });
  }
}

test('a damaged device opens, ends equal to its server, and lists what it has lost', async (t) => {
  const server = await startServer(t);
  await t.test('in node', async (t) => sweep(t, server, await launch(t, 'node'), [...damages()]));
  const some = [...damages()].filter(([title]) => /^ibid_pages (trunc|of an)|at 0(.6)? of/.test(title));
  for (const name of browsers) await t.test(`in ${name}`, async (t) => sweep(t, server, await launch(t, name), some));
});

test('a damaged undelivered attachment is reported, blocks nothing else, and can be added again', async (t) => {
  const [server, runtime] = [await startServer(t), await launch(t, 'node')];
  const options = { url: server.url, directory: 'data', token: 'ann' };
  const tab = await runtime.tab();
  await openNotes(tab, options);
  const commit = await tab.run(async () => {
    await ditto.auth.login('ann', 'staff');
    ditto.sync.stop();
    globalThis.attach = (text) => ditto.store.newAttachment(new TextEncoder().encode(text.repeat(50_000)));
    return add('ann', 'damaged', { photo: await attach('first photo') });
  });
  await tab.run(close);
  const path = join(runtime.directory, 'data', PAGES);
  writeFileSync(path, readFileSync(path, 'latin1').replace('first photo', 'First photo'), 'latin1');

  await openNotes(tab, options);
  const { work, findings } = await tab.run(async () => {
    await ditto.sync.whenSyncedToServer(await add('ann', 'intact', { photo: await attach('second photo') }));
    return {
      work: await rows('SELECT reason FROM system:undelivered'),
      findings: await rows('SELECT * FROM system:sync_diagnosis'),
    };
  });
  assert.deepEqual(work, [{ reason: 'attachmentDamaged' }]);
  assert.match(JSON.stringify(findings), /is damaged on this device/);

  await tab.run((_, commit) => attach('first photo').then(() => ditto.sync.whenSyncedToServer(commit)), commit);
  const [{ photo }] = await notesOnServer(server, 'ann');
  assert.equal(String(await server.call(`/api/v5/attachments/${photo.id}`)), 'first photo'.repeat(50_000));
});
