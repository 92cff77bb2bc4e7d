// The package where developers load it: in a test runner's sandbox, and again after a hot reload.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { compileFunction, createContext } from 'node:vm';
import { isNative, launch, until } from './support/harness.mjs';
import { project, sources } from './support/project.mjs';
import { checkReloadedCopy } from './support/reload.mjs';
import { listen } from './support/server.mjs';

const dist = join(project(), 'node_modules/@ibid/sdk/dist');

/** Loads CommonJS as Jest does. */
function load(parsingContext, path) {
  const module = {};
  const body = compileFunction(readFileSync(path, 'utf8'), ['module', 'require', '__filename'], { parsingContext });
  body(module, createRequire(path), path);
  return module.exports;
}

/** Like that of Jest's jsdom, it is of no known class and has no `arrayBuffer`. */
class OldBlob {
  constructor([content]) {
    this.content = Buffer.from(content);
    this.size = this.content.length;
  }

  slice(start, end) {
    return new OldBlob([this.content.subarray(start, end)]);
  }
}

class FileReader {
  readAsArrayBuffer(blob) {
    this.result = Uint8Array.from(blob.content).buffer;
    this.onload();
  }
}

test('the package works in another realm, which lacks the globals of the web and has only fake timers', async () => {
  const fake = () => assert.fail('The package has used a fake timer');
  const timers = { setTimeout: fake, clearTimeout: fake, queueMicrotask: fake, performance: { now: fake } };
  const realm = createContext({ process, console, Buffer, btoa, AbortController, FileReader, ...timers });
  Object.assign(realm, { Blob: OldBlob, File: OldBlob });
  const exercise = load(realm, join(sources, 'test/support/runners/exercise.cjs'));
  await exercise(load(realm, join(dist, 'index.cjs')), project());
});

test('instances that share a folder in Node', async (t) => {
  const tab = await (await launch(t, 'node')).tab();
  await tab.run(({ Ditto, DittoConfig, DittoEncryptionKey }) => {
    globalThis.fs = process.getBuiltinModule('node:fs');
    globalThis.open = (persistenceDirectory, key = 1) => {
      const encryptionKey = DittoEncryptionKey.raw(new Uint8Array(32).fill(key));
      const connect = { mode: 'smallPeersOnly', privateKey: null };
      return Ditto.open(new DittoConfig({ databaseID: 'shop', connect, persistenceDirectory, encryptionKey }));
    };
    globalThis.counts = async ({ store }) =>
      (await store.execute('SELECT * FROM counters')).items.map(({ value }) => value.n);
  });

  await t.test('a reloaded copy of the package joins', () =>
    checkReloadedCopy(tab, pathToFileURL(join(dist, 'index.js'))),
  );

  await t.test('both outlast the end of their thread, and each write is applied once', async () => {
    const n = await tab.run(async (_, hasThread) => {
      const worker = new Promise((resolve) => process.once('worker', resolve));
      const first = await open('data');
      fs.symlinkSync('data', 'link');
      const both = [first, await open('link')];
      await first.store.execute("INSERT INTO counters DOCUMENTS ({'_id': 1, 'n': 0})");
      const writes = Array.from({ length: 100 }, (_, i) => both[i % 2].store.execute('UPDATE counters SET n = n + 1'));
      await writes[0];
      if (hasThread) await (await worker).terminate();
      await Promise.all(writes);
      return (await Promise.all(both.map(counts))).flat();
    }, !isNative);
    assert.deepEqual(n, [100, 100]);
  });

  await t.test('another key is rejected, and disturbs no other instance', async () => {
    await assert.rejects(
      tab.run(() => open('data', 2)),
      { code: 'encryption/key-invalid' },
    );
    assert.deepEqual(await tab.run(() => open('data').then(counts)), [100]);
  });

  await t.test('an instance with other system parameters takes over', async () => {
    const outcome = await tab.run(async ({ Ditto }) => {
      const old = await open('data');
      old.observeTakeover(() => old.store.execute('UPDATE counters SET n = n + 1'));
      const config = Object.assign(old.config.copy(), { systemParameters: { dql_strict_mode: true } });
      const both = await Promise.all([Ditto.open(config), Ditto.open(config)]);
      globalThis.opened = both;
      return [old.isClosed, ...(await Promise.all(both.map(counts)))];
    });
    assert.deepEqual(outcome, [true, [101], [101]]);
  });

  await t.test('a new folder in the place of a removed one is another database', async () => {
    await tab.run(() => fs.rmSync('data', { recursive: true }));
    if (isNative) {
      // The library locks the path, and not only the folder.
      await assert.rejects(
        tab.run(() => open('data')),
        { code: 'store/persistence-directory-locked' },
      );
      await tab.run(() => Promise.all(opened.map((ditto) => ditto.close())));
    }
    assert.deepEqual(await tab.run(() => open('data').then(counts)), []);
  });
});

test('instances that share a folder sync by the rules for tabs', async (t) => {
  const dials = [0, 0, 0];
  const refusing = (i) => createServer((socket) => socket.destroy().once('close', () => dials[i]++));
  const ports = await Promise.all(dials.map((_, i) => listen(t, refusing(i))));
  const tab = await (await launch(t, 'node')).tab();
  await tab.run(async ({ Ditto, DittoConfig }, ports) => {
    const config = new DittoConfig('shop', { mode: 'smallPeersOnly' });
    const withServer = new DittoConfig('till', { mode: 'server', url: `http://127.0.0.1:${ports[2]}` });
    globalThis.peers = [await Ditto.open(config), await Ditto.open(config)];
    globalThis.clients = [await Ditto.open(withServer), await Ditto.open(withServer)];
    globalThis.isStopped = async ({ store }) =>
      (await store.execute("SELECT * FROM system:sync_diagnosis WHERE cause = 'sync_stopped'")).items.length > 0;
    for (const [i, peer] of peers.entries()) {
      const dialling = { websocketURLs: [`ws://127.0.0.1:${ports[i]}`], retryInterval: 50 };
      peer.updateTransportConfig(({ connect }) => Object.assign(connect, dialling));
      peer.sync.start();
    }
  }, ports);

  await t.test('their addresses add up, and leave with their instance', async () => {
    await until(() => dials[0] > 1 && dials[1] > 1);
    await tab.run(() => peers[1].close());
    await until(async () => {
      const [staying, leaving] = dials;
      await until(() => dials[0] > staying + 2);
      return dials[1] === leaving;
    });
  });

  await t.test('sync stops with the last instance that has started it', () =>
    tab.run(async ({ Ditto }) => {
      const other = await Ditto.open(peers[0].config);
      other.sync.start();
      await until(async () => !(await isStopped(other)));
      other.sync.stop();
      await other.presence.setPeerMetadata({});
      if (await isStopped(other)) throw new Error('one instance has stopped the sync of another');
      await peers[0].close();
      await until(() => isStopped(other));
    }),
  );

  await t.test('a logout stops all of them, and is no error', async () => {
    await tab.run(async () => {
      for (const { auth, sync } of clients) {
        await auth.setExpirationHandler(() => {});
        sync.start();
      }
      await until(async () => !(await isStopped(clients[1])));
      await clients[0].auth.logout();
      await until(async () => !clients[1].sync.isActive && (await isStopped(clients[1])));
    });
    assert.doesNotMatch(tab.log.join('\n'), /Sync has stopped/);
  });
});

test('a process exits after the last call of any instance', () => {
  const script = `import { Ditto } from '@ibid/sdk';
    const [first, second] = [await Ditto.open(), await Ditto.open()];
    await first.close();
    await second.store.execute("INSERT INTO notes DOCUMENTS ({'a': 1})");
    console.log('written');`;
  const options = { cwd: project(), encoding: 'utf8', timeout: 300_000 };
  assert.equal(execFileSync(process.execPath, ['--input-type=module', '-e', script], options), 'written\n');
});
