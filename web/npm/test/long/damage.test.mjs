import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { launch } from '../support/harness.mjs';
import { notesOnServer, openNotes } from '../support/notes.mjs';
import { startServer } from '../support/server.mjs';
import { close, hasNote, open, writeNote } from '../support/storage.mjs';

const [PAGES, A, B, FORMAT] = ['ibid_pages', 'ibid_catalog-a', 'ibid_catalog-b', 'ibid_format'];

function readFolder(path) {
  const names = readdirSync(path).filter((name) => statSync(join(path, name)).isFile());
  return Object.fromEntries(names.map((name) => [name, readFileSync(join(path, name))]));
}

/** Yields a title, and the files that differ. Null is a missing file. */
function* damages(files, older) {
  for (const names of [[FORMAT], [PAGES], [A], [A, B], [PAGES, B], [PAGES, A, B]]) {
    const each = (change) => Object.fromEntries(names.map((name) => [name, change(files[name], name)]));
    yield [`${names} missing`, each(() => null)];
    yield [`${names} truncated`, each((bytes) => bytes.subarray(0, 10))];
    yield [`${names} zeroed`, each((bytes) => Buffer.alloc(bytes.length))];
    // Older pages have the older store, which is a restore.
    if (!names.includes(PAGES)) yield [`${names} of an older backup`, each((_, name) => older[name])];
  }
  for (const text of ['secret photo', 'secret text', 'note 0.', 'note 20.', 'note 39.']) {
    const at = files[PAGES].indexOf(text);
    const page = at - (at % 16_384);
    yield [`a byte of "${text}"`, { [PAGES]: Buffer.from(files[PAGES]).fill(1, at, at + 1) }];
    yield [`the page of "${text}"`, { [PAGES]: Buffer.from(files[PAGES]).fill(0, page, page + 16_384) }];
  }
}

async function addNotes(_, first) {
  for (let i = first; i < first + 20; i++) {
    await rows('INSERT INTO notes DOCUMENTS (:note)', { note: { text: `note ${i}`.padEnd(2_000, '.') } });
  }
}

test('a damaged folder gives all of its data, or an error', async (t) => {
  const runtime = await launch(t, 'node');
  const tab = await runtime.tab();
  const session = async (...steps) => {
    for (const [step, argument] of [[open], ...steps, [close]]) await tab.run(step, argument);
    return readFolder(join(runtime.directory, 'data'));
  };
  const older = await session([writeNote], [addNotes, 0]);
  const files = await session([addNotes, 20]);

  async function isWhole(directory) {
    await tab.run(open, { directory });
    return (await tab.run(() => rows('SELECT * FROM notes'))).length === 41 && tab.run(hasNote);
  }

  for (const [i, [title, changed]] of [...damages(files, older)].entries()) {
    await t.test(title, async () => {
      const directory = join(runtime.directory, String(i));
      mkdirSync(directory);
      for (const [name, bytes] of Object.entries({ ...files, ...changed })) {
        if (bytes) writeFileSync(join(directory, name), bytes);
      }
      const outcome = await isWhole(directory).catch(({ code, message }) => `${code}: ${message}`);
      await tab.run(close);
      assert.match(String(outcome), /^true$|^store\/corrupt/);
    });
  }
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
