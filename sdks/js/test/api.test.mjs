// Mistakes of an application: arguments of the wrong type, handlers that throw, and settings without effect.
import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { inspect } from 'node:util';
import { runInNewContext } from 'node:vm';
import { isNative, project, temporaryFolder, until } from './support/harness.mjs';

const sdk = createRequire(join(project(), 'app.js'))('@ibid/sdk');
const { Differ, Ditto, DittoConfig, Logger, init } = sdk;
const config = (options) =>
  new DittoConfig({ ...DittoConfig.default, persistenceDirectory: temporaryFolder(), ...options });
const privateKey = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({
  type: 'pkcs8',
  format: 'pem',
});
const ditto = await Ditto.open(config({ connect: { mode: 'smallPeersOnly', privateKey } }));
const { auth, presence, smallPeerInfo, store, sync } = ditto;
after(() => ditto.close());

const QUERY = 'SELECT * FROM cars';
const configure = (part, settings) => ditto.updateTransportConfig((all) => Object.assign(all[part], settings));

async function recordLog() {
  const lines = [];
  await Logger.setCustomLogCallback((_, line) => lines.push(line));
  return lines;
}

test('a wrong argument is rejected at its call, by name', { timeout: 180_000 }, async () => {
  const bytes = new Uint8Array(1);
  const photo = await store.newAttachment(bytes);
  const map = new Map([['a', 'b']]);
  for (const [call, message] of [
    [() => new Ditto({ type: 'offlinePlayground' }), /version 4.*Ditto.open/],
    [() => init('ibid.wasm'), /argument of init/],
    [() => Ditto.open(config({ systemParameters: map })), /systemParameters .* Map/],
    [() => Ditto.open(config({ databaseID: '\ud800' })), /databaseID/],
    [() => presence.observe(), /presence.observe/],
    [() => auth.observeStatus(1), /observeStatus/],
    [() => auth.logout(true), /argument of logout/],
    [() => ditto.observeTransportConditions(), /observeTransportConditions/],
    [() => ditto.updateTransportConfig({}), /updateTransportConfig/],
    [() => configure('peerToPeer', { lan: true }), /peerToPeer.lan must be an object/],
    [() => configure('connect', { websocketURLs: 'ws://127.0.0.1' }), /websocketURLs must be an array/],
    [() => configure('global', { syncGroup: 2 ** 32 }), /syncGroup must be an integer/],
    [() => Object.assign(presence, { connectionRequestHandler: 'deny' }), /connection request handler/],
    [() => presence.setPeerMetadata(map), /peer metadata .* Map/],
    [() => Object.assign(smallPeerInfo, { metadata: { name: '\ud800' } }), /"name" has a lone surrogate/],
    [() => store.registerObserver(QUERY, () => {}, {}, 1), /error handler/],
    [() => sync.registerSubscription(QUERY, {}, 1), /error handler/],
    [() => sync.registerSubscription(QUERY, {}, 'High'), /must be options or/],
    [() => sync.registerSubscription(QUERY, {}, {}, 1), /error handler/],
    [() => sync.registerSubscription(QUERY, {}, { priority: 'Urgent' }), /priority .* Bulk, but is "Urgent"/],
    [() => store.transaction(() => {}, true), /options of a transaction/],
    [() => store.transaction(() => {}, { hint: 1 }), /hint/],
    [() => store.newAttachment(bytes, map), /metadata .* Map/],
    [() => store.newAttachment(bytes, { name: '\ud800' }), /"name" must be a well-formed string/],
    [() => store.fetchAttachment(photo, {}), /fetchAttachment/],
    [() => sync.whenSyncedToServer(-1), /commitID/],
    [() => sync.whenSyncedToServer(2n ** 80n), /commitID/],
    [() => sync.whenSynced(1), /peerKey/],
    [() => new Differ().diff([{ _id: 1 }]), /not their values/],
    [() => Logger.setLogFile(1), /log file/],
  ]) {
    await assert.rejects(async () => call(), { name: 'DittoError', message }, String(call));
  }
});

test('the error handler of a subscription follows its arguments or its options', async () => {
  for (const options of [[], [undefined], [{ priority: 'Low' }]]) {
    const codes = [];
    sync.registerSubscription('SELEKT', {}, ...options, (error) => codes.push(error.code));
    await until(() => codes.length > 0);
    assert.deepEqual(codes, ['query/invalid']);
  }
});

test('a URL that cannot work is explained', async () => {
  for (const [url, reason] of [
    ['127.0.0.1:4080', 'the scheme must be'],
    ['http://127.0.0.1:65536', 'not a valid host and port'],
    ['http://127.0.0.1/a b', isNative ? 'Illegal character in path' : 'expected a URL such as'],
  ]) {
    await assert.rejects(Ditto.open(config({ connect: { mode: 'server', url } })), new RegExp(reason));
  }
});

test('a login ends if openSync fails', { timeout: 180_000 }, async () => {
  const { error } = await Ditto.openSync(config({ connect: { mode: 'server', url: 'x' } })).auth.login('a', 'b');
  assert.match(error.message, /invalid server URL/);
});

test("a handler's error is logged with its stack, whatever it throws", async () => {
  const lines = await recordLog();
  store.registerObserver(QUERY, function renderCars() {
    throw new Error('no wheels');
  });
  presence.observe(() => Promise.reject(Object.create(null)));
  await store.execute(QUERY);
  await until(() => lines.some((line) => line.includes('no wheels')));
  assert.match(lines.join('\n'), /no wheels\s+at renderCars/);
  assert.match(lines.join('\n'), /A presence observer failed/);
});

test('a log callback that rejects is reported to the console', async (t) => {
  const reported = new Promise((resolve) => t.mock.method(console, 'error', (_, thrown) => resolve(thrown)));
  await Logger.setCustomLogCallback(() => Promise.reject('offline'));
  Logger.info('a line');
  await Logger.setCustomLogCallback(undefined);
  assert.equal(await reported, 'offline');
});

test('what has no effect is logged', async () => {
  const lines = await recordLog();
  configure('connect', { websocketUrls: [] });
  sync.start();
  await ditto.runGarbageCollection();
  assert.deepEqual(lines.join('\n').match(/\w+(?= has no effect)/g), [
    'websocketUrls',
    ...(isNative ? [] : ['privateKey']),
    'runGarbageCollection',
  ]);
});

test('each class with private fields has the tag that keeps Vue from wrapping it', () => {
  const classes = Object.entries(sdk).filter(
    ([, type]) => typeof type === 'function' && String(type).includes('this.#'),
  );
  assert.ok(classes.length > 10);
  for (const [name, type] of classes) {
    assert.equal(type.prototype[Symbol.toStringTag], name);
  }
});

test('console.log shows the rows of a result', async () => {
  assert.match(inspect(await store.execute('SELECT 7 AS seats FROM system:dual'), { depth: 3 }), /seats: 7/);
});

test('an attachment accepts the bytes of another realm', async () => {
  assert.equal((await store.newAttachment(runInNewContext('new ArrayBuffer(2)'))).len, 2);
});

test('a closed instance rejects settings', async () => {
  await ditto.close();
  for (const [target, setting] of [
    [smallPeerInfo, { metadata: {} }],
    [smallPeerInfo, { isEnabled: false }],
    [presence, { connectionRequestHandler: () => 'deny' }],
    [ditto, { deviceName: 'till' }],
  ]) {
    assert.throws(() => Object.assign(target, setting), { code: 'store/closed' });
  }
});
