import assert from 'node:assert/strict';
import { test } from 'node:test';
import { browsers, launch } from '../support/harness.mjs';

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
