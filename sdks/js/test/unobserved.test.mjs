// Unhandled rejections would fail a test of this process, and each runtime reports them in its own way.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { allRuntimes, launch } from './support/harness.mjs';

async function runTransactions({ Ditto, DittoConfig }) {
  const { store } = await Ditto.open(new DittoConfig('shop', { mode: 'smallPeersOnly' }));
  const read = (tx) => tx.execute('SELECT * FROM t');
  const fail = (tx) => tx.execute('SELEKT');
  const uses = {
    dropped: fail,
    derived: (tx) => fail(tx).then(() => 1),
    chained: (tx) => read(tx).then(() => fail(tx)),
    combined: (tx) => Promise.all([read(tx), fail(tx)]),
    inFunction: async (tx) => void (await fail(tx)),
    caught: (tx) => fail(tx).catch(() => {}),
    settled: (tx) => Promise.allSettled([fail(tx)]),
    async caughtLate(tx) {
      const failing = fail(tx);
      await read(tx);
      await read(tx);
      await failing.catch(() => {});
    },
  };
  const codes = new Set();
  for (const [name, use] of Object.entries(uses)) {
    for (const waits of [false, true]) {
      await store
        .transaction(async (tx) => {
          await tx.execute('INSERT INTO t DOCUMENTS ({"name": :name})', { name });
          use(tx);
          await (waits && read(tx));
        })
        .catch((error) => codes.add(error.code));
    }
  }
  const { items } = await store.execute('SELECT name, COUNT(*) AS n FROM t GROUP BY name');
  return { codes: [...codes], committed: Object.fromEntries(items.map(({ value }) => [value.name, value.n])) };
}

for (const name of allRuntimes) {
  test(`${name}: an unhandled rejection of a statement fails its transaction`, async (t) => {
    const tab = await (await launch(t, name)).tab();
    assert.deepEqual(await tab.run(runTransactions), {
      codes: ['query/invalid'],
      committed: { caught: 2, settled: 2, caughtLate: 2 },
    });
  });
}
