// The native library as a guest in Node's process. Needs IBID_NATIVE_PACKAGE.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { project, temporaryFolder } from '../support/harness.mjs';

/** Defines the globals of a program, in any of its threads. */
function prepare(directory) {
  const { Ditto, DittoConfig } = require('@ibid/sdk');
  globalThis.open = (name = 'shop') =>
    Ditto.open(new DittoConfig(name, { mode: 'smallPeersOnly' }, `${directory}/${name}`));
  globalThis.insert = ({ store }) => store.execute('INSERT INTO cars DOCUMENTS ({})');
  globalThis.count = async ({ store }) => (await store.execute('SELECT * FROM cars')).items.length;
  globalThis.keepBusy = (ditto) => {
    ditto.store.registerObserver('SELECT * FROM cars', () => {});
    ditto.sync.start();
  };
}

/** Runs the function as a program, which must exit by itself. Its argument is the source that prepares a thread. */
function run(program, { directory = temporaryFolder(), env } = {}) {
  const preparation = `(${prepare})(${JSON.stringify(directory)});`;
  const script = `${preparation}(${program})(${JSON.stringify(preparation)})`;
  const options = { cwd: project(), env: { ...process.env, ...env }, timeout: 300_000, killSignal: 'SIGKILL' };
  const { status, signal, stdout, stderr } = spawnSync(process.execPath, ['-e', script], options);
  console.error(String(stderr));
  return `${stdout}${signal ?? status}`;
}

test("open databases block no thread of Node's pool, and their process exits once they are closed", () => {
  const program = async () => {
    const all = await Promise.all(['a', 'b', 'c'].map(open));
    all.forEach(keepBusy);
    let waiting;
    await all[0].store.transaction(async () => {
      waiting = insert(await open('a').then((other) => all[all.push(other) - 1]));
      await require('node:fs/promises').stat('.');
    });
    await waiting;
    console.log(await count(all[0]));
    await Promise.all(all.map((ditto) => ditto.close()));
  };
  assert.equal(run(program, { env: { UV_THREADPOOL_SIZE: '1' } }), '1\n0');
});

test('a worker thread that closes its database ends, and one that is terminated releases it', () => {
  const program = async (preparation) => {
    const { once } = require('node:events');
    const { Worker } = require('node:worker_threads');
    const start = (work) => new Worker(`${preparation}open().then(${work})`, { eval: true });
    const closing = start(async (ditto) => {
      keepBusy(ditto);
      await insert(ditto);
      await ditto.close();
    });
    console.log(...(await once(closing, 'exit')));

    const hanging = start(async (ditto) => {
      keepBusy(ditto);
      await insert(ditto);
      await ditto.store.transaction(async (transaction) => {
        await insert({ store: transaction });
        require('node:worker_threads').parentPort.postMessage('hangs');
        await new Promise(() => {});
      });
    });
    await once(hanging, 'message');
    console.log(await open().catch(({ code }) => code));
    await hanging.terminate();
    const ditto = await open();
    await insert(ditto);
    console.log(await count(ditto));
    await ditto.close();
  };
  assert.equal(run(program), '0\nstore/persistence-directory-locked\n3\n0');
});

test("the app's handlers get SIGINT and SIGTERM, which otherwise end the process", () => {
  const program = async () => {
    const { once } = require('node:events');
    const early = once(process, 'SIGINT');
    const ditto = await open();
    keepBusy(ditto);
    for (const [signal, handled] of [
      ['SIGINT', early],
      ['SIGTERM', once(process, 'SIGTERM')],
    ]) {
      process.kill(process.pid, signal);
      await handled;
      await insert(ditto);
    }
    console.log(await count(ditto));
    process.kill(process.pid, 'SIGTERM');
  };
  assert.equal(run(program), '2\nSIGTERM');
});

test('process.exit ends a busy process with its code, and keeps the resolved writes', () => {
  const directory = temporaryFolder();
  const program = async () => {
    const ditto = await open();
    keepBusy(ditto);
    await Array.from({ length: 1_000 }, () => insert(ditto))[9];
    process.exit(3);
  };
  assert.equal(run(program, { directory }), '3');
  const check = async () => console.log((await count(await open())) >= 10);
  assert.equal(run(check, { directory }), 'true\n0');
});

test("a child process inherits none of the library's streams", () => {
  const program = async () => {
    const { execSync } = require('node:child_process');
    const socketsOf = (id) => execSync(`readlink /proc/${id}/fd/*; true`, { encoding: 'utf8' }).match(/socket:.*/g);
    await open();
    const before = socketsOf(process.pid);
    await open();
    const added = socketsOf(process.pid).filter((socket) => !before.includes(socket));
    console.log(
      added.length >= 2,
      socketsOf('$$').filter((socket) => added.includes(socket)),
    );
  };
  assert.equal(run(program), 'true []\n0');
});

test('a request that is too long for the heap fails alone, and an attachment may be longer', () => {
  const program = async () => {
    const ditto = await open();
    const select = (mebibytes) =>
      ditto.store.execute('SELECT char_length(:text) AS n FROM system:dual', { text: 'x'.repeat(mebibytes << 20) });
    console.log(await select(33).catch(({ code, message }) => `${code} ${/quarter of the heap/.test(message)}`));
    console.log((await select(1)).items[0].value.n);
    console.log((await ditto.store.newAttachment(new Uint8Array(33 << 20))).len >> 20);
  };
  assert.equal(run(program, { env: { IBID_HEAP_MB: '128' } }), 'validation/invalid true\n1048576\n33\n0');
});

test("statements that are not awaited may be more than the library's queue holds, and keep their order", () => {
  const program = async () => {
    const { store } = await open();
    store.registerObserver('SELECT * FROM bikes', () => {});
    const text = 'x'.repeat(20_000);
    const writes = Array.from({ length: 1_000 }, () => store.execute('DELETE FROM cars WHERE text = :text', { text }));
    const [, cars] = await Promise.all([insert({ store }), count({ store }), ...writes]);
    console.log(cars);
    await store.ditto.close();
  };
  assert.equal(run(program, { env: { IBID_HEAP_MB: '96' } }), '1\n0');
});
