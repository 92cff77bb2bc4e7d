// What other programs do to a folder that Node has open, and the ways out when it does not open.
import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readFolder } from '../support/fixtures.mjs';
import { launch, project } from '../support/harness.mjs';
import { close, deleteStore, hasNote, open, writeNote } from '../support/storage.mjs';

const UNSHARE = ['--map-root-user', '--net'];
const needsNamespaces = { skip: spawnSync('unshare', [...UNSHARE, 'true']).status !== 0 };

const insert = (_, id) => rows('INSERT INTO notes DOCUMENTS (:note)', { note: { _id: id } });
const ids = async () => (await rows('SELECT _id FROM notes ORDER BY _id')).map(({ _id }) => _id);
const cp = (...args) => execFileSync('cp', args);

function removeLockFiles(path) {
  for (const name of readdirSync(path).filter((name) => name.startsWith('ibid_lock'))) rmSync(join(path, name));
}

test('a write is confirmed only into the files that were opened', async (t) => {
  const runtime = await launch(t, 'node');
  const tab = await runtime.tab();
  const events = {
    'the folder is removed': (path) => rmSync(path, { recursive: true }),
    'the folder is moved': (path) => renameSync(path, `${path}.moved`),
    'a copy takes the place of the folder': (path, copy) => {
      renameSync(path, `${path}.moved`);
      renameSync(copy, path);
    },
    'a copy is unpacked over the folder': (path, copy) => cp('-a', `${copy}/.`, path),
    'a copy overwrites the pages, with a new time': (path, copy) => cp(join(copy, 'ibid_pages'), path),
    'the pages are replaced': (path, copy) => renameSync(join(copy, 'ibid_pages'), join(path, 'ibid_pages')),
    'the pages are truncated': (path) => truncateSync(join(path, 'ibid_pages'), 1 << 20),
    'a copy of the catalog is removed': (path) => rmSync(join(path, 'ibid_catalog-b')),
  };
  for (const [directory, event] of Object.entries(events)) {
    await t.test(directory, async () => {
      const path = join(runtime.directory, directory);
      await tab.run(open, { directory });
      await tab.run(insert, 1);
      cp('-a', path, `${path}.copy`);
      removeLockFiles(`${path}.copy`);
      await tab.run(insert, 2);
      event(path, `${path}.copy`);
      const files = () => existsSync(path) && readFolder(runtime, tab, directory);
      const before = await files();

      for (const id of [3, 4]) await assert.rejects(tab.run(insert, id), /the file ibid_\S+ was .*open it again/);
      assert.match(JSON.stringify(await tab.run(() => rows('SELECT * FROM system:sync_diagnosis'))), /the file ibid_/);
      await tab.run(close);
      assert.deepEqual(await files(), before);

      await tab.run(open, { directory });
      await tab.run(insert, 5);
      await tab.run(close);
    });
  }

  await t.test('a change of file times, or a removed lock, stops nobody and admits nobody', async () => {
    const path = join(runtime.directory, 'data');
    await tab.run(open);
    await tab.run(insert, 1);
    execFileSync('touch', ['-d', 'yesterday', join(path, 'ibid_pages')]);
    await tab.run(insert, 2);
    removeLockFiles(path);
    await assert.rejects((await runtime.tab()).run(open), { code: 'store/persistence-directory-locked' });
    await tab.run(insert, 3);
    assert.deepEqual(await tab.run(ids), [1, 2, 3]);
  });
});

test('without the lock file, only one of two containers writes', needsNamespaces, async (t) => {
  const runtime = await launch(t, 'node');
  const tab = await runtime.tab();
  /** The container opens the database, writes, and closes it when its input ends. */
  function startContainer(directory) {
    const options = JSON.stringify({ directory });
    const script = `await (${open})(await import('@ibid/sdk'), ${options}).catch(({ code }) => process.exit(console.log(code)));
      await (${insert})(null, 2); console.log('written'); process.stdin.resume().on('end', () => ditto.close())`;
    const child = spawn('unshare', [...UNSHARE, process.execPath, '-e', script], { cwd: project() });
    t.after(() => child.kill());
    const exited = once(child, 'exit');
    return { outcome: once(child.stdout, 'data').then(String), end: () => child.stdin.end() && exited };
  }

  for (const hasEnded of [false, true]) {
    await t.test(`the first stops if the second ${hasEnded ? 'has come and gone' : 'is running'}`, async () => {
      const directory = join(runtime.directory, `ended-${hasEnded}`);
      await tab.run(open, { directory });
      await tab.run(insert, 1);
      // The first is paused, because any of its background writes would create the lock file again.
      const firstPid = await tab.run(() => process.pid);
      process.kill(firstPid, 'SIGSTOP');
      removeLockFiles(directory);
      const second = startContainer(directory);
      try {
        assert.match(await second.outcome, /written/);
        if (hasEnded) await second.end();
      } finally {
        process.kill(firstPid, 'SIGCONT');
      }
      await assert.rejects(tab.run(insert, 3), /open it again/);
      await tab.run(close);
      if (!hasEnded) await second.end();
      await tab.run(open, { directory });
      assert.deepEqual(await tab.run(ids), [1, 2]);
      await tab.run(close);
    });
  }

  await t.test('the second is refused once the first has written again', async () => {
    await tab.run(open);
    removeLockFiles(join(runtime.directory, 'data'));
    await tab.run(insert, 1);
    assert.match(await startContainer(join(runtime.directory, 'data')).outcome, /persistence-directory-locked/);
    await tab.run(insert, 3);
  });
});

test('every folder opens, or its error names a way out that works', async (t) => {
  const runtime = await launch(t, 'node');
  const tab = await runtime.tab();
  const prepare = async (directory, change) => {
    for (const step of [open, writeNote, close]) await tab.run(step, { directory, key: 1 });
    change((name) => join(runtime.directory, directory, name));
  };

  for (const marker of ['', 'ibid direc', 'ibid directory 2, for Node', 'ibid directory 3, for Nodd', '\0\0\0']) {
    await t.test(`the marker ${JSON.stringify(marker)} is written again`, async () => {
      const directory = encodeURIComponent(`marker ${marker}`);
      await prepare(directory, (path) => writeFileSync(path('ibid_format'), marker));
      await tab.run(open, { directory, key: 1 });
      assert.ok(await tab.run(hasNote));
      await tab.run(close);
      assert.equal(String((await readFolder(runtime, tab, directory)).ibid_format), 'ibid directory 3, for Node\n');
    });
  }

  for (const [directory, key, change] of [
    ['a lost key', undefined, () => {}],
    ['a wrong key', 2, () => {}],
    ['a newer format', 1, (path) => writeFileSync(path('ibid_format'), 'ibid directory 4, for Node\n')],
    [
      'a folder in place of a file',
      1,
      (path) => {
        rmSync(path('ibid_pages'));
        mkdirSync(path('ibid_pages'));
      },
    ],
  ]) {
    await t.test(`${directory} changes nothing, and the database can be deleted`, async () => {
      await prepare(directory, change);
      writeFileSync(join(runtime.directory, directory, 'receipt.txt'), 'of the app');
      const before = await readFolder(runtime, tab, directory);
      await assert.rejects(tab.run(open, { directory, key }), /Ditto.deleteStore/);
      assert.deepEqual(await readFolder(runtime, tab, directory), before);
      await tab.run(deleteStore, { directory });
      assert.deepEqual(readdirSync(join(runtime.directory, directory)), ['receipt.txt']);
    });
  }

  await t.test(
    'a deletion removes an empty folder, ignores an absent one, and is awaited by the next opening',
    async () => {
      await prepare('data', () => {});
      for (let i = 0; i < 2; i++) await tab.run(deleteStore);
      assert.ok(!existsSync(join(runtime.directory, 'data')));
      await prepare('data', () => {});
      await tab.run(async ({ Ditto, DittoConfig }) => {
        const config = new DittoConfig('shop', { mode: 'smallPeersOnly' }, 'data');
        await Promise.all([Ditto.deleteStore(config), Ditto.open(config)]);
      });
    },
  );
});
