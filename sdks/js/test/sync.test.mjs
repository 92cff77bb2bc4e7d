import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { transformSync } from 'esbuild';
import { isNative, launch, project, runtimes } from './support/harness.mjs';
import {
  addOnServer,
  addPhoto,
  awaitCondition,
  awaitNames,
  notesOnServer,
  openNotes,
  photoHashOnServer,
} from './support/notes.mjs';
import { startServer } from './support/server.mjs';

const namesOf = (notes) => notes.map(({ _id }) => _id.name).join();

test('sync with a server over TLS', async (t) => {
  const server = await startServer(t, { tls: true });
  for (const name of runtimes) {
    await t.test(name, (t) => sharedDevice(t, server, name));
  }
  await t.test('a script in the style of Ditto runs to its end, and exits', () => runDittoApp(server));
});

async function runDittoApp(server) {
  const { code } = transformSync(readFileSync(join(project(), 'ditto-app.ts'), 'utf8'), { loader: 'ts' });
  writeFileSync(
    join(project(), 'ditto-app.js'),
    `${code}\nconsole.log(JSON.stringify(await run(...process.argv.slice(2))));`,
  );
  const options = { cwd: project(), timeout: 300_000 };
  const { stdout } = await promisify(execFile)(process.execPath, ['ditto-app.js', server.url, server.ca], options);
  assert.deepEqual(JSON.parse(stdout.match(/^{.*/m)), {
    error: null,
    isServer: true,
    status: 'Connected',
    peer: { isDittoServer: true, hops: 1 },
  });
  assert.deepEqual(await server.execute('SELECT * FROM bikes'), [{ _id: 1, gears: 8 }]);
  assert.deepEqual(await server.execute('SELECT * FROM drafts'), []);
}

/** One device through a working day. Each step builds on the one before. */
async function sharedDevice(t, server, name) {
  const [ann, ben] = [`ann-${name}`, `ben-${name}`];
  const link = await server.link(t);
  const options = { url: link.url, token: ann, serverCaFile: name === 'node' ? server.ca : undefined };
  const tab = await (await launch(t, name, name === 'node' ? {} : { ca: server.ca })).tab();
  await addOnServer(server, ann, 'first');
  await addOnServer(server, ben, 'secret');

  // A restricted login sees only its own.
  assert.deepEqual(await openNotes(tab, options), { isAuthenticated: false, userID: null });
  await awaitNames(tab, 'first');
  await addOnServer(server, ann, 'later');
  await awaitNames(tab, 'first,later');
  await awaitCondition(tab, 'OK');

  // Offline edits and a photo outlast a reload and an eviction, and arrive without a new login.
  link.down();
  await awaitCondition(tab, 'CannotEstablishConnection');
  const hash = await addPhoto(tab, ann, 300);
  await tab.run(async (_, ann) => {
    await ditto.store.execute("UPDATE notes SET here = 0.1 WHERE _id.name = 'first'");
    await add(ann, 'evicted', { isOld: true });
    await ditto.store.execute('EVICT FROM notes WHERE isOld');
  }, ann);
  await server.execute("UPDATE notes SET there = 2 WHERE _id.name = 'first'");
  await tab.reload();
  assert.deepEqual(await openNotes(tab, { ...options, token: null }), { isAuthenticated: true, userID: ann });
  assert.equal(await tab.run(() => names()), 'first,later,photo');
  link.up();
  await tab.run(() => delivered());
  const arrived = await notesOnServer(server, ann);
  assert.equal(namesOf(arrived), 'evicted,first,later,photo');
  assert.deepEqual([arrived[1].here, arrived[1].there], [0.1, 2]);
  assert.deepEqual(await photoHashOnServer(server, ann), hash);

  // A change of user hides the former user's work, and loses none of it.
  const changed = await tab.run(
    async (_, [ann, ben]) => {
      ditto.sync.stop();
      await add(ann, 'unsent');
      await ditto.auth.logout();
      const between = ditto.auth.status.isAuthenticated;
      const login = await ditto.auth.login(ben, 'staff');
      const seen = await names();
      const held = await rows('SELECT reason, user_id FROM system:undelivered');
      ditto.sync.start();
      await ditto.sync.whenSyncedToServer(await add(ben, 'own'));
      return { between, login, seen, user: ditto.auth.status.userID, held };
    },
    [ann, ben],
  );
  assert.deepEqual(changed, {
    between: false,
    login: { clientInfo: `{"hello":"${ben}"}`, error: null },
    seen: '',
    user: ben,
    held: [{ reason: 'otherUser', user_id: ann }],
  });
  assert.equal(namesOf(await notesOnServer(server, ben)), 'own,secret');
  assert.equal(namesOf(await notesOnServer(server, ann)), 'evicted,first,later,photo,unsent');
  await awaitNames(tab, 'own,secret');
  await tab.run((_, ann) => ditto.auth.login(ann, 'staff').then(delivered), ann);
  await awaitNames(tab, 'evicted,first,later,photo,unsent');

  // Mistakes get errors, and missing transports a condition.
  const errors = await tab.run(async (_, hasMesh) => {
    const { error, clientInfo } = await ditto.auth.login('stranger', 'staff');
    const invalid = await new Promise((resolve) =>
      ditto.sync.registerSubscription('DELETE FROM notes WHERE true', {}, resolve),
    );
    if (hasMesh) {
      ditto.updateTransportConfig(({ listen }) => Object.assign(listen.http, { isEnabled: true }));
      await until(() => conditions.TCP?.includes('has no web server'));
    } else {
      ditto.updateTransportConfig((config) => config.setAllPeerToPeerEnabled(true));
      await until(() => conditions.MDNS?.startsWith('MDNSFailure') && conditions.BLE.startsWith('NoBLEHardware'));
    }
    const count = ditto.sync.subscriptions.length;
    const waiting = ditto.sync.whenSyncedToServer(1e9).catch((thrown) => thrown.code);
    await ditto.close();
    return [error.code, clientInfo, invalid.code, count, await waiting, subscription.isCancelled, ditto.sync.isActive];
  }, isNative);
  assert.deepEqual(errors, [
    'authentication/failed-to-authenticate',
    '{"hello":"stranger"}',
    'query/unsupported',
    1,
    'store/closed',
    true,
    false,
  ]);
}
