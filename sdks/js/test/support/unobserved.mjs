/** Uses a failing statement in each way, and returns which of those transactions were committed. A browser gets the text of this function. */
export async function runTransactions({ Ditto, DittoConfig }) {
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
