import assert from 'node:assert/strict';
import { test } from 'node:test';
import { browsers, launch } from './support/harness.mjs';
import {
  assertSum,
  awaitProgress,
  countWhileLeadersClose,
  freeze,
  leaderOf,
  openCounter,
  startCounting,
} from './support/tabs.mjs';

// Every test here also shows that the package needs neither eval nor the MIME type of Wasm.
const headers = (path) => ({
  'content-security-policy': "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'",
  ...(path.endsWith('.wasm') && { 'content-type': 'text/plain' }),
});

for (const name of browsers) {
  test(`tabs in ${name}`, async (t) => {
    const runtime = await launch(t, name, { headers });

    await t.test('three tabs count to the right sum when their leader is closed', () =>
      countWhileLeadersClose(runtime, 1),
    );

    await t.test("a new leader gets the priority of a follower's subscription", async () => {
      const leader = await openCounter(await runtime.tab(), 'priorities');
      const follower = await openCounter(await runtime.tab(), 'priorities');
      const awaitPriority = () => {
        const query = "SELECT * FROM system:sync_subscriptions WHERE priority = 'high'";
        return until(async () => (await ditto.store.execute(query)).items.length === 1);
      };
      await follower.run(() => void ditto.sync.registerSubscription('SELECT * FROM orders', {}, { priority: 'High' }));
      await leader.run(awaitPriority);
      await leader.close();
      await leaderOf([follower]);
      await follower.run(awaitPriority);
      await follower.close();
    });

    await t.test('a frozen tab blocks nobody, and works on when it thaws', { skip: name !== 'chromium' }, async () => {
      const first = await openCounter(await runtime.tab(), 'freezing');
      const second = await openCounter(await runtime.tab(), 'freezing');
      await startCounting(first, 'tab1');
      await startCounting(second, 'tab2');
      for (const role of ['leader', 'follower']) {
        assert.equal((await leaderOf([first, second])) === first, role === 'leader');
        const thaw = await freeze(first);
        await leaderOf([second]);
        await awaitProgress(second);
        await thaw();
        await awaitProgress(first);
      }
      await assertSum([first, second]);
    });

    await t.test('instances in one page share a database if their configurations agree', async () => {
      const tab = await runtime.tab();
      const outcome = await tab.run(async ({ Ditto, DittoConfig, DittoEncryptionKey }) => {
        const key = (byte) => DittoEncryptionKey.raw(new Uint8Array(32).fill(byte));
        const base = { databaseID: 'a', connect: { mode: 'smallPeersOnly' }, persistenceDirectory: 'twice' };
        const open = (changes) => Ditto.open(new DittoConfig({ ...base, encryptionKey: key(1), ...changes }));
        const [first, second] = await Promise.all([open(), open({ persistenceDirectory: './twice/' })]);
        const conflicts = [
          { encryptionKey: key(2) },
          { encryptionKey: undefined },
          { databaseID: 'b' },
          { connect: { mode: 'server', url: location.origin } },
        ];
        const codes = await Promise.all(conflicts.map((changes) => open(changes).catch((error) => error.code)));
        await Promise.all([first.store.execute("INSERT INTO notes DOCUMENTS ({'_id': 1})"), first.close()]);
        return { codes, notes: (await second.store.execute('SELECT * FROM notes')).items.length };
      });
      const locked = 'store/persistence-directory-locked';
      assert.deepEqual(outcome, {
        codes: ['encryption/key-invalid', 'encryption/key-required', locked, locked],
        notes: 1,
      });
    });

    await t.test('an instance with other system parameters takes over, and the earlier one is told', async () => {
      const tab = await runtime.tab();
      const outcome = await tab.run(async ({ Ditto, DittoConfig }) => {
        const base = { databaseID: 'takeover', connect: { mode: 'smallPeersOnly' } };
        const old = await Ditto.open(new DittoConfig(base));
        old.observeTakeover(() => old.store.execute("INSERT INTO drafts DOCUMENTS ({'_id': 1})"));
        const next = await Ditto.open(
          new DittoConfig({ ...base, systemParameters: { dql_request_timeout_seconds: 90 } }),
        );
        return { isClosed: old.isClosed, drafts: (await next.store.execute('SELECT * FROM drafts')).items.length };
      });
      assert.deepEqual(outcome, { isClosed: true, drafts: 1 });
    });
  });
}
