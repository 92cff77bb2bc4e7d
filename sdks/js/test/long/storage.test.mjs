import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { browsers, isNative, launch, project, runtimes, temporaryFolder, until } from '../support/harness.mjs';
import { close, hasNote, killDuringWrites, open, recoverFromFullDisk, writeNote } from '../support/storage.mjs';
import { freeze } from '../support/tabs.mjs';

const UNSHARE = ['--map-root-user', '--mount', '--net'];
const needs = (name) => ({ skip: !runtimes.includes(name) });
const needsNamespaces = { skip: spawnSync('unshare', [...UNSHARE, 'true']).status !== 0 };

for (const name of ['node', 'chromium']) {
  test(`50 kills of ${name} lose no resolved write`, needs(name), async (t) => {
    const { resolved } = await killDuringWrites(await launch(t, name), 50);
    t.diagnostic(`${resolved} writes have resolved`);
  });
}

test('a full quota heals in chromium', needs('chromium'), async (t) => {
  const runtime = await launch(t, 'chromium');
  const tab = await runtime.tab();
  const devTools = await tab.page.createCDPSession();
  const setQuota = (quotaSize) =>
    devTools.send('Storage.overrideQuotaForOrigin', { origin: runtime.origin, quotaSize });
  await setQuota(20e6);
  await recoverFromFullDisk(tab, {}, { exhaust: () => setQuota(1), enlarge: () => setQuota(100e6) });
});

test('a full quota heals in firefox', needs('firefox'), async (t) => {
  const prefs = {
    'dom.quotaManager.temporaryStorage.fixedLimit': 80_000,
    'permissions.default.persistent-storage': 1,
    'dom.storageManager.prompt.testing': true,
    'dom.storageManager.prompt.testing.allow': true,
  };
  const tab = await (await launch(t, 'firefox', { prefs })).tab();
  // A site has a fifth of the limit, unless it is persistent. So the user declines the request of the first write.
  await tab.page.evaluateOnNewDocument(() => {
    navigator.storage.persist = async () => false;
  });
  await tab.reload();
  const enlarge = async () =>
    assert.ok(await tab.run(() => ditto.isClosed || StorageManager.prototype.persist.call(navigator.storage)));
  await recoverFromFullDisk(tab, {}, { exhaust() {}, enlarge });
});

// The native library has the store of the JVM, whose own tests fill a disk.
test('a full disk heals in node', { skip: isNative || needsNamespaces.skip }, async (t) => {
  const mountPoint = temporaryFolder();
  const script = 'mount -t tmpfs -o size=24m small "$0" && echo ready && exec cat; echo failed';
  const holder = spawn('unshare', [...UNSHARE, 'sh', '-c', script, mountPoint]);
  t.after(() => holder.kill());
  assert.match(String(await once(holder.stdout, 'data')), /ready/);
  const root = `/proc/${holder.pid}/root${mountPoint}`;
  const occupy = (megabytes) => writeFileSync(join(root, 'filler'), new Uint8Array(megabytes << 20));
  occupy(8);
  await recoverFromFullDisk(
    await (await launch(t, 'node')).tab(),
    { directory: join(root, 'data') },
    {
      exhaust: () => assert.throws(() => occupy(24), { code: 'ENOSPC' }),
      enlarge: () => rmSync(join(root, 'filler')),
    },
  );
});

test('the lock keeps another container out, until its owner is killed', needsNamespaces, async (t) => {
  const runtime = await launch(t, 'node');
  const options = { directory: join(runtime.directory, 'a long name '.repeat(15)) };
  const script = `await (${open})(await import('@ibid/sdk'), ${JSON.stringify(options)}); await ditto.close()`;
  const openInContainer = () =>
    spawnSync('unshare', [...UNSHARE, process.execPath, '-e', script], { cwd: project(), encoding: 'utf8' });
  await (await runtime.tab()).run(open, options);
  assert.match(openInContainer().stderr, /persistence-directory-locked/);
  await runtime.kill();
  const { status, stderr } = openInContainer();
  assert.equal(status, 0, stderr);
});

test('a private window of firefox runs in memory', needs('firefox'), async (t) => {
  const tab = await (await launch(t, 'firefox', { prefs: { 'browser.privatebrowsing.autostart': true } })).tab();
  await tab.run(open);
  await tab.run(writeNote);
  assert.ok(await tab.run(hasNote));
  assert.equal((await tab.run(() => ditto.storage.status())).kind, 'memory');
});

test('site data in chromium', needs('chromium'), async (t) => {
  const runtime = await launch(t, 'chromium');
  const tab = await runtime.tab();
  const status = () => ditto.storage.status();
  const { origin } = runtime;
  const devTools = await tab.page.createCDPSession();

  await t.test('a quota that attachments have filled heals by EVICT', async () => {
    await tab.run(open, { directory: 'photos' });
    await tab.run(writeNote);
    await devTools.send('Storage.overrideQuotaForOrigin', { origin, quotaSize: 1 });
    await assert.rejects(
      tab.run(async () => {
        for (let seed = 2; ; seed++) {
          await rows('INSERT INTO COLLECTION notes (photo ATTACHMENT) DOCUMENTS (:note)', {
            note: { photo: await attach(seed) },
          });
        }
      }),
      /the disk is full/,
    );
    await tab.reload(); // an Attachment object keeps its content
    await tab.run(open, { directory: 'photos' });
    await tab.run(() => rows('EVICT FROM notes WHERE true'));
    await until(async () => (await tab.run(status)).attachmentBytes === 0);
    await tab.run(writeNote);
    await tab.run(close);
    await devTools.send('Storage.overrideQuotaForOrigin', { origin });
  });

  await t.test("persist reports the browser's decision", async () => {
    await tab.run(open);
    assert.equal(await tab.run(() => ditto.storage.persist()), false);
    await devTools.send('Browser.grantPermissions', { origin, permissions: ['durableStorage'] });
    assert.equal(await tab.run(() => ditto.storage.persist()), true);
    assert.equal((await tab.run(status)).isPersistent, true);
  });

  await t.test("after the site's data is cleared, the database starts empty and is durable again", async () => {
    await tab.run(writeNote);
    const follower = await runtime.tab();
    await follower.run(open);
    await devTools.send('Storage.clearDataForOrigin', { origin, storageTypes: 'all' });
    await until(() => tab.log.some((line) => line.includes('data was cleared')));
    // The first restart may come before the browser has finished, and then another follows.
    await tab.run(() =>
      until(async () => (await navigator.storage.getDirectory()).getDirectoryHandle('ibid').catch(() => false)),
    );
    await tab.run(writeNote);
    assert.ok(await follower.run(hasNote));
    await follower.close();
    await tab.reload();
    await tab.run(open);
    assert.ok(await tab.run(hasNote));
  });
});

test('no write resolves into files that chromium has deleted', needs('chromium'), async (t) => {
  const runtime = await launch(t, 'chromium');
  const tab = await runtime.tab();
  const devTools = await tab.page.createCDPSession();
  const clear = (storageTypes) => devTools.send('Storage.clearDataForOrigin', { origin: runtime.origin, storageTypes });
  await tab.run(open);
  await clear('all');
  await tab.run(writeNote);
  await tab.reload();
  await tab.run(open);
  assert.ok(await tab.run(hasNote));

  // This closes no IndexedDB connection. Chromium keeps the files locked afterwards, so only the order of events is checked.
  tab.log.length = 0;
  await clear('file_systems');
  await tab.run(() => void rows("INSERT INTO notes DOCUMENTS ({'_id': 2})").then(() => console.log('resolved')));
  assert.match(await until(() => tab.log.find((line) => /resolved|data was cleared/.test(line))), /data was cleared/);
});

for (const name of browsers) {
  test(`a deletion in ${name} closes all tabs, and spares other databases`, async (t) => {
    const runtime = await launch(t, name);
    const [leader, follower, neighbour, tab] = [
      await runtime.tab(),
      await runtime.tab(),
      await runtime.tab(),
      await runtime.tab(),
    ];
    for (const each of [leader, follower]) await each.run(open, { key: 1 });
    await neighbour.run(open, { directory: 'other' });
    for (const each of [leader, neighbour]) await each.run(writeNote);
    await follower.run(() => {
      globalThis.failure = (async () => {
        for (;;) await rows("INSERT INTO notes DOCUMENTS ({'text': 'more'})");
      })().catch(({ code }) => code);
    });
    const frozen = name === 'chromium' && (await runtime.tab());
    if (frozen) await frozen.run(open, { key: 1 });
    const thaw = frozen && (await freeze(frozen));

    await tab.run(async ({ Ditto, DittoConfig }) => {
      const config = new DittoConfig('shop', { mode: 'smallPeersOnly' }, 'data');
      const [, opened] = await Promise.all([Ditto.deleteStore(config), Ditto.open(config)]);
      await opened.store.execute('SELECT * FROM notes');
      await opened.close();
    });

    assert.equal(await follower.run(() => failure), 'store/closed');
    if (thaw) await thaw();
    for (const each of [leader, follower, frozen].filter(Boolean)) await each.run(() => until(() => ditto.isClosed));
    await leader.run(open);
    assert.equal(await leader.run(() => count()), 0);
    assert.ok(await neighbour.run(hasNote));
  });
}
