import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { FIXTURES, readFixture, readOrders, writeFolder } from './support/fixtures.mjs';
import { launch, onlyWasm, runtimes, until } from './support/harness.mjs';
import { close, deleteStore, hasNote, killDuringWrites, open, writeNote } from './support/storage.mjs';

const status = () => ditto.storage.status();

for (const name of runtimes) {
  test(`storage in ${name}`, async (t) => {
    const runtime = await launch(t, name);
    await t.test('a kill loses no resolved write', async () => {
      const { tab } = await killDuringWrites(runtime, 1, { directory: 'killed', key: 1 });
      if (name !== 'node') await tab.close();
    });
    const tab = await runtime.tab();

    await t.test('a folder of format 1 opens, but only with its id and its key', async () => {
      const directory = 'fixture';
      await writeFolder(runtime, tab, directory, readFixture('folder-1'));
      await assert.rejects(tab.run(open, { directory }), { code: 'encryption/key-required' });
      await assert.rejects(tab.run(open, { directory, key: 2 }), { code: 'encryption/key-invalid' });
      await assert.rejects(tab.run(open, { directory, key: 1, id: 'other' }), /holds the database "shop", not "other"/);
      await tab.run(open, { directory, key: 1 });
      assert.ok(await tab.run(hasNote));
      const { kind, usedBytes, storeBytes, attachmentBytes } = await tab.run(status);
      assert.equal(kind, name === 'node' ? 'files' : 'opfs');
      assert.ok(storeBytes > 0 && attachmentBytes > 90_000 && usedBytes > storeBytes + attachmentBytes);
      await tab.run(close);
    });

    for (const release of name === 'node' ? ['0.3.0', '0.4.0', '0.6.0'] : ['0.3.0']) {
      await t.test(`what ${release} has stored opens whole, and takes writes`, async () => {
        const answers = JSON.parse(readFileSync(join(FIXTURES, release, 'answers.json')));
        for (const key of [undefined, 1]) {
          const fixture = `${name === 'node' ? name : 'chromium'}-${key ? 'encrypted' : 'plain'}`;
          const directory = `${fixture}-${release}`;
          await writeFolder(runtime, tab, directory, readFixture(`${release}/${fixture}`));
          for (const step of [open, writeNote, close, open]) await tab.run(step, { directory, key });
          assert.deepEqual(await tab.run(readOrders), answers[fixture]);
          assert.ok(await tab.run(hasNote));
          await tab.run(close);
        }
      });
    }

    await t.test('the first write asks the browser to keep the data', { skip: name === 'node' }, async () => {
      await tab.run(open, { directory: 'persisted' });
      const requests = await tab.run(async () => {
        let count = 0;
        navigator.storage.persist = async () => ++count < 0;
        await rows('SELECT * FROM notes');
        await ditto.storage.status();
        const afterRead = count;
        await rows("INSERT INTO notes DOCUMENTS ({'_id': 1})");
        await ditto.store.transaction((transaction) => transaction.execute("INSERT INTO notes DOCUMENTS ({'_id': 2})"));
        await until(() => count > 0);
        await ditto.close();
        delete navigator.storage.persist;
        return [afterRead, count];
      });
      assert.deepEqual(requests, [0, 1]);
    });

    await t.test('only discardStore deletes work that the server lacks', async () => {
      const outcome = await tab.run(async ({ Ditto, DittoConfig, DittoEncryptionKey }) => {
        const config = new DittoConfig('shop', { mode: 'server', url: 'http://127.0.0.1:1' }, 'offline');
        config.encryptionKey = DittoEncryptionKey.raw(new Uint8Array(32));
        const execute = async (query) => {
          const offline = await Ditto.open(config);
          const { items } = await offline.store.execute(query).finally(() => offline.close());
          return items.length;
        };
        await execute("INSERT INTO notes DOCUMENTS ({'_id': 1})");
        const code = await Ditto.deleteStore(config).catch((error) => error.code);
        const kept = await execute('SELECT * FROM notes');
        await Ditto.discardStore(config);
        const left = await execute('SELECT * FROM notes');
        await Ditto.deleteStore(config);
        return [code, kept, left];
      });
      assert.deepEqual(outcome, ['sync/undelivered', 1, 0]);
    });

    await t.test('deleteStore needs no key, and deletes no other database', async () => {
      const directory = 'fixture';
      await assert.rejects(tab.run(deleteStore, { directory, id: 'other' }), /holds the database "shop", not "other"/);
      const other = name === 'node' ? tab : await runtime.tab();
      await other.run(open, { directory, key: 1 });
      assert.ok(await other.run(hasNote));
      if (name === 'node') {
        await assert.rejects(tab.run(deleteStore, { directory }), { code: 'store/persistence-directory-locked' });
        await other.run(close);
      }
      await tab.run(deleteStore, { directory });
      assert.ok(await other.run(() => ditto.isClosed));
      await tab.run(open, { directory });
      assert.deepEqual(await tab.run(async () => [await count(), await rows('SELECT * FROM system:losses')]), [0, []]);
      await tab.run(close);
    });

    if (name === 'node') await testFolders(t, runtime, tab);
    if (name === 'chromium') await testMemory(t, runtime);
  });
}

async function testFolders(t, runtime, tab) {
  const path = (...parts) => join(runtime.directory, ...parts);

  await t.test('an encrypted folder has no plaintext', () => {
    const files = readdirSync(path('killed'), { recursive: true }).map((name) => path('killed', name));
    for (const file of files.filter((file) => statSync(file).isFile())) {
      assert.doesNotMatch(readFileSync(file, 'latin1'), /secret|filler|\.{20}/, file);
    }
  });

  await t.test('a second process stays out', () =>
    assert.rejects(tab.run(open, { directory: 'killed', key: 1 }), { code: 'store/persistence-directory-locked' }),
  );

  await t.test('a folder of the JVM is rejected untouched', onlyWasm('a format of its own'), async () => {
    mkdirSync(path('jvm'));
    writeFileSync(path('jvm/ibid_format'), 'ibid directory 2, sorted-files\nshop\n');
    await assert.rejects(tab.run(open, { directory: 'jvm' }), { code: 'store/format', message: /sorted-files/ });
    await assert.rejects(tab.run(deleteStore, { directory: 'jvm' }), { code: 'store/format' });
    assert.deepEqual(readdirSync(path('jvm')), ['ibid_format']);
  });

  await t.test('a copy continues as another store', async () => {
    await tab.run(open);
    await tab.run(writeNote);
    await tab.run(close);
    cpSync(path('data'), path('copy'), { recursive: true, preserveTimestamps: true });
    await assert.rejects(tab.run(open, { key: 1 }), { code: 'encryption/key-unexpected' });
    tab.log.length = 0;
    await tab.run(open, { directory: 'copy' });
    assert.ok(await tab.run(hasNote));
    await until(() => tab.log.some((line) => line.includes('restored or copied')));
  });

  await t.test('no write resolves in a deleted folder', async () => {
    rmSync(path('copy'), { recursive: true });
    await assert.rejects(
      tab.run(() => rows("UPDATE notes SET text = 'lost'")),
      /was deleted|was removed|an earlier fsync failed/,
    );
  });
}

async function testMemory(t, runtime) {
  await t.test('a page without OPFS is told that it runs in memory', async () => {
    const insecure = await runtime.tab(`http://insecure.test:${new URL(runtime.origin).port}/`);
    await insecure.run(open);
    await insecure.run(writeNote);
    assert.ok(await insecure.run(hasNote));
    assert.equal((await insecure.run(status)).kind, 'memory');
    assert.equal(await insecure.run(() => ditto.storage.persist()), false);
    await until(() => insecure.log.some((line) => line.includes('is in memory')));
  });
}
