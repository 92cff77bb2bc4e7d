// The fallback to memory in WebKitGTK.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { allBrowsers, launch, until } from '../support/harness.mjs';
import { addPhoto, awaitCondition, openNotes, photoHashInTab, photoHashOnServer } from '../support/notes.mjs';
import { startServer } from '../support/server.mjs';
import { deleteStore, hasNote, open, probeOpfs, writeNote } from '../support/storage.mjs';

const needsWebKit = { skip: !allBrowsers.includes('webkit') };

for (const [title, options, expectedError] of [
  ['without the storage API', {}, 'TypeError'],
  ['with a storage API that opens no file', { hasStorageAPI: true }, 'NotSupportedError'],
  ['in a private window', { hasStorageAPI: true, isPrivate: true }, 'UnknownError'],
]) {
  test(`each tab of WebKit has a database in memory ${title}`, needsWebKit, async (t) => {
    const runtime = await launch(t, 'webkit', options);
    const tab = await runtime.tab();
    const error = await tab.run(probeOpfs);
    if (!error) return t.skip('this WebKit has OPFS, so it can join `runtimes` in harness.mjs');
    assert.equal(error, expectedError);

    await tab.run(open, { key: 1 });
    await tab.run(writeNote);
    const { kind, isPersistent } = await tab.run(() => ditto.storage.status());
    assert.deepEqual([kind, isPersistent, await tab.run(() => ditto.storage.persist())], ['memory', false, false]);
    await until(() => tab.log.some((line) => line.includes('is in memory')));

    const other = await runtime.tab();
    await other.run(open);
    assert.equal(await other.run(() => count()), 0);
    assert.ok(await tab.run(hasNote));

    await tab.run(deleteStore);
    await tab.run(open);
    assert.equal(await tab.run(() => count()), 0);
  });
}

test('WebKit uploads offline work over TLS, and gets it back after a reload', needsWebKit, async (t) => {
  const server = await startServer(t, { tls: true });
  const link = await server.link(t);
  const options = { url: link.url, token: 'ann' };
  const tab = await (await launch(t, 'webkit', { ca: server.ca })).tab();
  await openNotes(tab, options);
  await awaitCondition(tab, 'OK');
  link.down();
  await awaitCondition(tab, 'CannotEstablishConnection');
  const hash = await addPhoto(tab, 'ann', 300);
  link.up();
  await tab.run(() => delivered());
  assert.deepEqual(await photoHashOnServer(server, 'ann'), hash);

  await tab.reload();
  assert.equal((await openNotes(tab, options)).isAuthenticated, false);
  assert.deepEqual(await photoHashInTab(tab, 'photo'), hash);
});
