import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { launch, runtimes } from '../support/harness.mjs';
import { addPhoto, notesOnServer, openNotes, photoHashInTab, photoHashOnServer } from '../support/notes.mjs';
import { startServer } from '../support/server.mjs';

const LINKS = {
  slow: { bytesPerSecond: 2_000 },
  breaking: { bytesPerSecond: 2_500, breakAfterMs: 10_000 },
};

/** Adds 102 notes. The first and the photo each take longer than the keepalive. Returns the photo's hash. */
async function addBacklog(tab, user, prefix) {
  const notes = Array.from({ length: 101 }, (_, i) => ({
    _id: { owner: user, name: prefix + i },
    text: randomBytes(i === 0 ? 30_000 : 150).toString('base64'),
  }));
  await tab.run(
    (_, notes) => ditto.store.execute('INSERT INTO notes DOCUMENTS (:notes)', { notes }).then(names),
    notes,
  );
  return addPhoto(tab, user, 70, prefix);
}

async function exchange(t, server, tab, user, conditions) {
  await openNotes(tab, { url: server.url, directory: `${user}-office`, token: user });
  const down = await addBacklog(tab, user, 'down');
  await tab.run(() => delivered());

  const link = Object.assign(await server.link(t), conditions);
  await openNotes(tab, { url: link.url, directory: user, token: user });
  const up = await addBacklog(tab, user, 'up');
  assert.deepEqual(await photoHashInTab(tab, 'down'), down);
  await tab.run(() => until(async () => (await rows('SELECT _id FROM notes')).length === 204).then(delivered));
  assert.equal((await notesOnServer(server, user)).length, 204);
  assert.deepEqual(await photoHashOnServer(server, user, 'up'), up);
  t.diagnostic(`${link.bytes} bytes in ${link.connections} connections`);
}

test('a backlog and a photo cross a bad link in both directions', { concurrency: true }, async (t) => {
  const server = await startServer(t);
  const running = [];
  for (const name of runtimes) {
    const runtime = await launch(t, name);
    for (const [kind, conditions] of Object.entries(LINKS)) {
      const tab = await runtime.tab();
      running.push(t.test(`${name}: ${kind}`, (t) => exchange(t, server, tab, `${name}-${kind}`, conditions)));
    }
  }
  await Promise.all(running);
});
