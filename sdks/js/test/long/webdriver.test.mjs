// dev/targets/safari.sh runs these tests in Safari. Elsewhere they run through chromedriver, which keeps them working.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { browsers, launch } from '../support/harness.mjs';
import { addPhoto, awaitCondition, openNotes, photoHashInTab, photoHashOnServer } from '../support/notes.mjs';
import { startServer } from '../support/server.mjs';
import { hasNote, open, probeOpfs, writeNote } from '../support/storage.mjs';
import { awaitObserved, incrementIn, openCounter } from '../support/tabs.mjs';

const driver = browsers.find((name) => name.endsWith('driver')) ?? (browsers.includes('chromium') && 'chromedriver');

test('a browser under WebDriver', { skip: !driver }, async (t) => {
  const runtime = await launch(t, driver);
  const tab = await runtime.tab();
  // Safari isolates an automated window like a private one, which may have no OPFS.
  const opfsError = await tab.run(probeOpfs);
  const needsOpfs = { skip: opfsError !== null && `OPFS fails in this window with ${opfsError}` };

  await t.test('stores a note with an attachment, in memory only if OPFS fails', async () => {
    await tab.run(open, { key: 1 });
    await tab.run(writeNote);
    assert.ok(await tab.run(hasNote));
    assert.equal((await tab.run(() => ditto.storage.status())).kind, opfsError ? 'memory' : 'opfs');
  });

  await t.test('has the note after a reload', needsOpfs, async () => {
    await tab.reload();
    await tab.run(open, { key: 1 });
    assert.ok(await tab.run(hasNote));
  });

  await t.test('shares a database between tabs, also after the leader has closed', needsOpfs, async () => {
    const leader = await openCounter(await runtime.tab(), 'shared');
    const follower = await openCounter(await runtime.tab(), 'shared');
    await incrementIn(leader);
    await awaitObserved(follower, 1);
    await leader.close();
    assert.equal(await incrementIn(follower), 2);
    await follower.close();
  });

  await t.test('uploads offline work, and downloads it into another database', async (t) => {
    const server = await startServer(t);
    const link = await server.link(t);
    await openNotes(tab, { url: link.url, token: 'ann', directory: 'first' });
    await awaitCondition(tab, 'OK');
    link.down();
    await awaitCondition(tab, 'CannotEstablishConnection');
    const hash = await addPhoto(tab, 'ann', 300);
    link.up();
    await tab.run(() => delivered());
    assert.deepEqual(await photoHashOnServer(server, 'ann'), hash);

    await openNotes(tab, { url: link.url, token: 'ann', directory: 'second' });
    assert.deepEqual(await photoHashInTab(tab, 'photo'), hash);
  });
});
