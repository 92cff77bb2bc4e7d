import assert from 'node:assert/strict';
import { test } from 'node:test';
import { allBrowsers, browsers, launch } from '../support/harness.mjs';
import { addPhoto, awaitCondition, awaitNames, openNotes, photoHashOnServer } from '../support/notes.mjs';
import { startServer } from '../support/server.mjs';

async function openTab(runtime) {
  const tab = await runtime.tab();
  await tab.run(async ({ Ditto, DittoConfig }) => {
    globalThis.store = (await Ditto.open(new DittoConfig('shop', { mode: 'smallPeersOnly' }))).store;
  });
  return tab;
}

async function beforeTakeover() {
  globalThis.calls = [];
  store.registerObserverWithSignalNext('SELECT * FROM c', ({ items }, next) =>
    calls.push({ size: items.length, next }),
  );
  await until(() => calls.length === 1);
  await store.execute("INSERT INTO c DOCUMENTS ({'_id': 'before'})");
  const begun = Promise.withResolvers();
  globalThis.gate = Promise.withResolvers();
  const transaction = store.transaction(async (tx) => {
    await tx.execute("INSERT INTO c DOCUMENTS ({'_id': 'inside'})");
    begun.resolve();
    await gate.promise;
  });
  globalThis.outcome = transaction.catch((error) => error.code);
  await begun.promise;
  globalThis.behind = store.execute("INSERT INTO c DOCUMENTS ({'_id': 'behind'})");
}

async function afterTakeover() {
  await behind;
  gate.resolve();
  const code = await outcome;
  const unsignalledCalls = calls.length;
  await until(() => {
    calls.at(-1).next();
    return calls.at(-1).size === 2;
  });
  const ids = (await store.execute('SELECT * FROM c ORDER BY _id')).items.map((item) => item.value._id);
  const scopes = (await store.execute('SHOW user_collection_sync_scopes')).items[0].value.user_collection_sync_scopes;
  return { code, unsignalledCalls, ids, scopes };
}

for (const name of browsers) {
  test(`${name}: a new leader has the parameters and observers, and rejects the open transaction`, async (t) => {
    const runtime = await launch(t, name);
    const leader = await openTab(runtime);
    await leader.run(() => store.execute("ALTER SYSTEM SET user_collection_sync_scopes = {'c': 'LocalPeerOnly'}"));
    const follower = await openTab(runtime);
    await follower.run(beforeTakeover);
    await leader.close();
    assert.deepEqual(await follower.run(afterTakeover), {
      code: 'store/transaction-timeout',
      unsignalledCalls: 1,
      ids: ['before', 'behind'],
      scopes: { c: 'LocalPeerOnly' },
    });
  });
}

for (const name of allBrowsers) {
  test(`${name}: a transaction that awaits a write of the store ends with an error`, async (t) => {
    const tab = await openTab(await launch(t, name));
    const [direct, late] = await tab.run(async () => {
      await store.execute('ALTER SYSTEM SET transaction_idle_timeout_seconds = 20');
      const write = () => store.execute('INSERT INTO c DOCUMENTS ({})');
      const failureOf = (before) =>
        store
          .transaction(async (tx) => {
            await before(tx);
            await write();
          })
          .catch((error) => error.code);
      return [await failureOf((tx) => tx.execute('SELECT * FROM c')), await failureOf(() => fetch('/'))];
    });
    assert.equal(direct, 'query/execution');
    // Firefox has async stack traces only under a debugger.
    assert.match(late, name === 'firefox' ? /execution|transaction-timeout/ : /execution/);
  });

  test(`${name}: a write from a transaction of another database waits for the lock`, async (t) => {
    const tab = await openTab(await launch(t, name));
    const ids = await tab.run(async ({ Ditto, DittoConfig }) => {
      const other = await Ditto.open(new DittoConfig('other', { mode: 'smallPeersOnly' }));
      return other.store.transaction(async () => {
        const { promise: locked, resolve: onLocked } = Promise.withResolvers();
        // A nested write would fail after 3 s.
        store.transaction(() => new Promise((resolve) => onLocked(setTimeout(resolve, 5_000))));
        await locked;
        return (await store.execute("INSERT INTO c DOCUMENTS ({'_id': 1})")).mutatedDocumentIDs();
      });
    });
    assert.deepEqual(ids, [1]);
  });
}

test('a transaction fetches one attachment and creates another, which reaches the server', async (t) => {
  const server = await startServer(t);
  const runtime = await launch(t, 'node');
  const [author, editor] = [await runtime.tab(), await runtime.tab()];
  await openNotes(author, { url: server.url, token: 'ann', directory: 'author' });
  await awaitCondition(author, 'OK');
  await addPhoto(author, 'ann', 20_000);
  await author.run(() => delivered());
  await openNotes(editor, { url: server.url, token: 'ann', directory: 'editor' });
  await awaitNames(editor, 'photo');
  const hash = await editor.run(() =>
    ditto.store.transaction(async (tx) => {
      const { items } = await tx.execute('SELECT photo FROM notes');
      const cropped = (await (await ditto.store.fetchAttachment(items[0].value.photo)).data()).slice(0, 500_000);
      await tx.execute('UPDATE notes SET photo = :photo', { photo: await ditto.store.newAttachment(cropped) });
      return [...new Uint8Array(await crypto.subtle.digest('SHA-256', cropped))];
    }),
  );
  await editor.run(() => delivered());
  assert.deepEqual(await photoHashOnServer(server, 'ann'), hash);
});
