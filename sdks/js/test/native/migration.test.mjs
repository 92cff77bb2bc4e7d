// A folder of the Wasm, when the app adds @ibid/native. Needs IBID_NATIVE_PACKAGE.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readOrders, writeFirstOrders, writeLastOrders } from '../support/fixtures.mjs';
import { launch, project, temporaryFolder, until } from '../support/harness.mjs';
import { addOnServer, addPhoto, awaitNames, notesOnServer, openNotes, photoHashOnServer } from '../support/notes.mjs';
import { startServer } from '../support/server.mjs';
import { close, deleteStore, hasNote, open, writeNote } from '../support/storage.mjs';

const UNSHARE = ['--map-root-user', '--mount'];
const needsNamespaces = { skip: spawnSync('unshare', [...UNSHARE, 'true']).status !== 0 };
const LOCKED = { code: 'store/persistence-directory-locked' };

const hasLeftovers = (path) => readdirSync(path).some((name) => /^ibid_(pages|catalog|place-|export)/.test(name));

/** Writes a folder on the Wasm, kills its process, and returns what `readOrders` must find. */
async function writeOrders(runtime, options = {}) {
  const tab = await runtime.tab({ host: 'wasm' });
  for (const step of [open, writeFirstOrders, close, open, writeLastOrders, writeNote]) await tab.run(step, options);
  return tab.run(readOrders).finally(() => tab.close());
}

async function assertWhole(tab, options, orders) {
  await tab.run(open, options);
  assert.deepEqual(await tab.run(readOrders), orders);
  assert.ok(await tab.run(hasNote));
  assert.deepEqual(await tab.run(() => rows('SELECT * FROM system:losses')), []);
  await tab.run(close);
}

const describeDevice = async () => ({
  status: ditto.auth.status,
  peerKey: ditto.presence.graph.localPeer.peerKey,
  smallPeerInfo: ditto.smallPeerInfo.metadata,
  indexes: await rows('SELECT * FROM system:indexes'),
  undelivered: await rows('SELECT reason, user_id FROM system:undelivered'),
  names: await names(),
});

test('a device keeps its identity, login, CAs, undelivered work and progress of sync', async (t) => {
  const server = await startServer(t, { tls: true });
  const runtime = await launch(t, 'node', { ca: server.ca });
  const [wasm, native] = [await runtime.tab({ host: 'wasm' }), await runtime.tab()];
  for (const [user, key] of [['plain'], ['encrypted', 1]]) {
    await t.test(user, async (t) => {
      const link = await server.link(t);
      const options = { url: link.url, directory: user, key };
      await addOnServer(server, user, 'large', { text: randomBytes(300_000).toString('base64') });
      await openNotes(wasm, { ...options, token: user });
      await awaitNames(wasm, 'large');
      link.down();
      const hash = await addPhoto(wasm, user, 100);
      await wasm.run(async (_, user) => {
        ditto.smallPeerInfo.metadata = { shop: 7 };
        await rows('CREATE INDEX by_text ON notes (color)');
        await add(user, 'evicted', { isOld: true });
        await rows('EVICT FROM notes WHERE isOld');
      }, user);
      const before = await wasm.run(describeDevice);
      assert.ok(before.status.isAuthenticated && before.undelivered.length > 0);
      await wasm.reload();

      await openNotes(native, options);
      assert.deepEqual(await native.run(describeDevice), before);
      await addOnServer(server, user, 'new');
      link.bytes = 0;
      link.up();
      await native.run(() => delivered().then(() => until(async () => (await names()).includes('new'))));
      const arrived = (await notesOnServer(server, user)).map(({ _id }) => _id.name);
      assert.deepEqual(arrived, ['evicted', 'large', 'new', 'photo']);
      assert.deepEqual(await photoHashOnServer(server, user), hash);
      assert.ok(link.bytes < 250_000, `${link.bytes} bytes, so the large note has come again`);
      assert.doesNotMatch(native.log.join(), /restored or copied|damaged/);
      assert.ok(!hasLeftovers(join(runtime.directory, user)));
    });
  }
});

/** Runs first in the worker of a migration. Before each change of a file, it calls `onStep` with the function and its arguments. */
function interceptFiles(onStep) {
  const fs = process.getBuiltinModule('node:fs');
  let isInside = false;
  for (const name of ['renameSync', 'rmSync', 'fsyncSync', 'writeFileSync']) {
    const original = fs[name];
    fs[name] = (file, ...rest) => {
      if (!isInside) {
        isInside = true;
        onStep(fs, `${name} ${typeof file === 'number' ? fs.readlinkSync(`/proc/self/fd/${file}`) : file}`);
        isInside = false;
      }
      return original(file, ...rest);
    };
  }
  process.getBuiltinModule('node:module').syncBuiltinESMExports();
}

/** Runs `action` while the migrations of this file's project report their steps. */
async function withSteps(onStep, action) {
  const script = join(project(), 'node_modules/@ibid/sdk/dist/ibid-node-worker.js');
  const original = readFileSync(script, 'utf8');
  writeFileSync(script, `(${interceptFiles})(${onStep});\n${original}`);
  await action().finally(() => writeFileSync(script, original));
}

test('an interrupted migration loses nothing', async (t) => {
  const runtime = await launch(t, 'node');
  const path = (...names) => join(runtime.directory, ...names);
  const orders = await writeOrders(runtime, { key: 1 });
  const [wasm, native] = [await runtime.tab({ host: 'wasm' }), await runtime.tab()];
  const copy = (name) => cpSync(path('data'), path(name), { recursive: true, filter: (file) => !/_lock/.test(file) });

  await t.test('whatever the step before which it stops', async () => {
    copy('traced');
    const keepState = (fs, step) => {
      globalThis.count = (globalThis.count ?? 0) + 1;
      fs.cpSync('traced', `state-${count}`, { recursive: true, filter: (file) => !/_lock/.test(file) });
      fs.appendFileSync('steps', `${step.replace(/\/.*\/traced/, '')}\n`);
    };
    await withSteps(keepState, () => assertWhole(native, { directory: 'traced', key: 1 }, orders));
    const steps = readFileSync(path('steps'), 'utf8').split('\n').slice(0, -1);

    const commit = steps.indexOf('renameSync /ibid_format.new');
    const exported = steps.filter((step) => step.startsWith('writeFileSync /ibid_export'));
    assert.ok(exported.length > 5);
    for (const file of exported.map((step) => step.replace('writeFileSync', 'fsyncSync'))) {
      assert.ok(steps.slice(0, commit).includes(file) && steps.slice(0, commit).includes(file.replace(/\/[^/]*$/, '')));
    }
    const removal = steps.findIndex((step) => /^rmSync \/ibid_(place|pages|catalog)/.test(step));
    assert.ok(commit < removal && steps[removal - 1] === 'fsyncSync ', steps.join('\n'));

    for (const [i, step] of steps.entries()) {
      const options = { directory: `state-${i + 1}`, key: 1 };
      if (i > commit) await assert.rejects(wasm.run(open, options), { code: 'store/format' }, step);
      if (i === commit) await assertWhole(wasm, options, orders);
      await assertWhole(native, options, orders);
      assert.ok(!hasLeftovers(path(options.directory)), step);
    }
  });

  await t.test('after a kill in each stage', async () => {
    const stages = ['fsyncSync .*ditto_store/', 'renameSync .*format.new', 'renameSync .*auth', 'rmSync .*catalog-a'];
    for (const stage of stages) {
      const kill = `(_, step) => new RegExp('${stage}').test(step) && process.kill(process.pid, 'SIGKILL')`;
      await withSteps(kill, async () => assert.rejects((await runtime.tab()).run(open, { key: 1 }), /SIGKILL/));
    }
    native.log.length = 0;
    await assertWhole(native, { key: 1 }, orders);
    assert.doesNotMatch(native.log.join(), /restored or copied/);
  });
});

test('a second process stays out', async (t) => {
  const runtime = await launch(t, 'node');
  const path = (name) => join(runtime.directory, name);
  const orders = await writeOrders(runtime);
  const [wasm, first, second] = [await runtime.tab({ host: 'wasm' }), await runtime.tab(), await runtime.tab()];

  await wasm.run(open);
  await assert.rejects(first.run(open), LOCKED);
  await assert.rejects(first.run(deleteStore), LOCKED);
  await wasm.run(() => rows("INSERT INTO cars DOCUMENTS ({'_id': 1})").then(() => ditto.close()));

  const pause = (fs, step) => {
    if (/writeFileSync .*format.new/.test(step)) fs.writeFileSync('paused', '');
    while (fs.existsSync('paused')) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
  };
  await withSteps(pause, async () => {
    const opening = first.run(open);
    await until(() => existsSync(path('paused')));
    for (const other of [wasm, second]) await assert.rejects(other.run(open), LOCKED);
    rmSync(path('paused'));
    await opening;
  });
  await assert.rejects(second.run(open), LOCKED);
  assert.deepEqual(await first.run(() => rows('SELECT * FROM cars').finally(() => ditto.close())), [{ _id: 1 }]);
  await assertWhole(second, {}, orders);
});

test('a full or read-only disk keeps the folder as it is', needsNamespaces, async (t) => {
  const mountPoint = temporaryFolder();
  const script = `mount -t tmpfs -o size=64m small "$0" && echo ready &&
    while read -r mode; do mount -o remount,bind,"$mode" "$0"; echo "$?"; done`;
  const holder = spawn('unshare', [...UNSHARE, 'sh', '-c', script, mountPoint]);
  t.after(() => holder.kill());
  const output = async () => String(await once(holder.stdout, 'data')).trim();
  const remount = async (mode) => holder.stdin.write(`${mode}\n`) && assert.equal(await output(), '0');
  assert.equal(await output(), 'ready');
  const root = `/proc/${holder.pid}/root${mountPoint}`;
  const options = { directory: join(mountPoint, 'data') };
  const args = ['--target', String(holder.pid), '--user', '--mount', '--preserve-credentials', process.execPath];
  const runtime = await launch(t, 'node', { program: 'nsenter', args });
  const orders = await writeOrders(runtime, options);
  const [wasm, native] = [await runtime.tab({ host: 'wasm' }), await runtime.tab()];

  for (const freeBytes of [0, 8_192, 65_536]) {
    rmSync(join(root, 'filler'), { force: true });
    const { bavail, bsize } = statfsSync(root);
    writeFileSync(join(root, 'filler'), new Uint8Array(bavail * bsize - freeBytes));
    await assert.rejects(native.run(open, options), { code: 'store/backend', message: /full.*intact.*free space/ });
    assert.ok(!existsSync(join(root, 'data/ibid_export')));
    await assertWhole(wasm, options, orders);
  }
  rmSync(join(root, 'filler'));

  await remount('ro');
  await assert.rejects(native.run(open, options), { code: 'store/backend', message: /read-only.*intact/ });
  await remount('rw');
  await assertWhole(native, options, orders);
});
