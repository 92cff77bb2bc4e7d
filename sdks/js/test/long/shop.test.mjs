import assert from 'node:assert/strict';
import { test } from 'node:test';
import { launch, runtimes, until } from '../support/harness.mjs';
import {
  addPhoto,
  awaitNames,
  notesOnServer,
  openNotes,
  photoHashInTab,
  photoHashOnServer,
} from '../support/notes.mjs';
import { startServer } from '../support/server.mjs';

const namesOn = async (server, owner) => (await notesOnServer(server, owner)).map(({ _id }) => _id.name).join();

/** Waits until the undelivered work has exactly these reasons. */
function awaitUndelivered(tab, expected) {
  return tab.run(async (_, expected) => {
    const list = async () =>
      (await rows('SELECT reason FROM system:undelivered ORDER BY reason')).map(({ reason }) => reason).join();
    await until(async () => (await list()) === expected);
  }, expected);
}

async function changeUser(_, next) {
  await ditto.auth.logout();
  globalThis.token = next;
  ditto.sync.start();
  await until(() => ditto.auth.status.isAuthenticated);
}

for (const name of runtimes) {
  test(`an encrypted till in ${name} loses nothing through a bad day`, async (t) => {
    const server = await startServer(t);
    const link = await server.link(t);
    const runtime = await launch(t, name);
    const restart = async (token) => {
      await runtime.kill();
      const tab = await runtime.tab();
      await openNotes(tab, { url: link.url, key: 1, token });
      return tab;
    };
    let till = await restart('ann:20');
    await till.run(() => add('ann', 'morning').then(delivered));

    // Ann writes a note that she may not, and evicts it with a photo that has not left the till.
    await till.run(() => rows("ALTER SYSTEM SET forbidden_writes = 'WARN'"));
    await till.run(() => add('ben', 'refused').then(names));
    await awaitUndelivered(till, 'permissionDenied');
    link.down();
    const evicted = await addPhoto(till, 'ann', 1_500, 'evicted');
    await till.run(() => rows('EVICT FROM notes WHERE true'));
    till = await restart('ann:20');

    // The till is killed during the upload, and Ben takes over.
    Object.assign(link, { bytes: 0, bytesPerSecond: 100_000, breakAfterBytes: 300_000 }).up();
    await until(() => link.bytes > 400_000);
    link.down();
    till = await restart(null);
    await till.run(() => ditto.auth.logout());
    link.up();
    await till.run(changeUser, 'ben:20');
    await till.run(async () => ditto.sync.whenSyncedToServer(await add('ben', 'noon')));
    await awaitNames(till, 'noon');
    await till.run(() => until(() => asked.some((seconds) => seconds > 0)));

    // The server loses Ben's photo by a restore, and gets it back.
    await awaitUndelivered(till, 'otherUser');
    const backup = await server.backUp();
    const lost = await addPhoto(till, 'ben', 400, 'lost');
    await awaitUndelivered(till, 'otherUser');
    link.down();
    const restored = await startServer(t, { backup });
    await restored.releaseHold();
    Object.assign(link, { port: restored.port }).up();
    assert.deepEqual(await until(() => photoHashOnServer(restored, 'ben', 'lost').catch(() => null)), lost);

    // Ben is revoked, and sells once more.
    await till.run(() => delete globalThis.token);
    await restored.call('/api/v5/auth/revocations', { filter: "userID = 'ben'", reason: 'has left' });
    await till.run(() => until(() => !ditto.auth.status.isAuthenticated));
    await till.run(() => add('ben', 'revoked').then(names));

    // Ann gets her photo back. Her refused note and Ben's last one are kept.
    till = await restart(null);
    await till.run(changeUser, 'ann:20');
    await awaitUndelivered(till, 'otherUser,permissionDenied');
    assert.deepEqual(await photoHashOnServer(restored, 'ann', 'evicted'), evicted);
    await awaitNames(till, 'evicted,morning');
    assert.deepEqual(await photoHashInTab(till, 'evicted'), evicted);
    assert.equal(await namesOn(restored, 'ben'), 'lost,noon');
  });
}
