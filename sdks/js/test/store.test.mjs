// The store's API. It is the same code in every runtime, so it runs in this process; test/long/store.test.mjs has what only a browser shows.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { project, temporaryFolder, until } from './support/harness.mjs';

const entry = join(await project(), 'store-entry.mjs');
writeFileSync(entry, "export * from '@ibid/sdk';");
const { Differ, Ditto, DittoConfig } = await import(pathToFileURL(entry));
const config = new DittoConfig('shop', { mode: 'smallPeersOnly' }, temporaryFolder());
const ditto = await Ditto.open(config);
const { store } = ditto;
after(() => ditto.close());

const values = (result) => result.items.map((item) => item.value);
const rows = async (query, args) => values(await store.execute(query, args));
const count = async (collection, on = store) =>
  values(await on.execute(`SELECT COUNT(*) AS n FROM ${collection}`))[0].n;
const insert = (collection, doc, on = store) => on.execute(`INSERT INTO ${collection} DOCUMENTS (:doc)`, { doc });

async function stored(doc) {
  const [id] = (await insert('things', doc)).mutatedDocumentIDs();
  return (await store.execute('SELECT * FROM things WHERE _id = :id', { id })).items[0];
}

test('values come back as they were written', async () => {
  const doc = {
    _id: { shop: 2n ** 60n, till: 1 },
    integers: [0, -1, 2 ** 53 - 1, 1 - 2 ** 53, 2n ** 53n, -(2n ** 53n), 2n ** 63n - 1n, -(2n ** 63n)],
    floats: [-0, 0.1, 1.5, 2 ** -24, 2 ** 53, 2 ** 64, Number.MIN_VALUE, Number.MAX_VALUE],
    strings: ['', '\0', '\ufeffmark', 'straße 😀'.repeat(30)],
    bytes: Uint8Array.of(0, 128, 255),
    names: JSON.parse('{"__proto__": {"a": 1}, "constructor": 2, "toJSON": 3, "": null}'),
  };
  assert.deepEqual((await stored(doc)).value, doc);
});

test('arguments keep their value on both sides of each size of a CBOR head', async () => {
  const sizes = [23, 24, 255, 256, 257, 65_535, 65_536];
  const integers = [...sizes, 2 ** 32 - 1, 2 ** 32].flatMap((size) => [size, -1 - size]);
  const echo = async (value) => (await rows('SELECT :value AS echoed FROM system:dual', { value }))[0].echoed;
  assert.deepEqual(await echo(integers), integers);
  assert.deepEqual(await echo(integers.map(BigInt)), integers);
  for (const size of sizes) {
    const list = Array.from({ length: size }, (_, index) => index / 2);
    const value = ['a'.repeat(size), 'é'.padStart(size), Uint8Array.from(list), list, { ...list }];
    assert.deepEqual(await echo(value), value);
  }
});

test('toJSON may omit its field, or return a Date', async () => {
  const doc = { _id: 'json', omitted: { toJSON() {} }, date: { toJSON: () => new Date(0) } };
  assert.deepEqual((await stored(doc)).value, { _id: 'json', date: '1970-01-01T00:00:00.000Z' });
});

test('other values are converted as in JSON', async () => {
  const shared = { a: 1 };
  const list = [undefined, new Date(0), 5n, new Map([['a', 1]]), shared, shared];
  const item = await stored({ _id: 1, absent: undefined, list, bytes: Buffer.from('abc').subarray(1), big: 2n ** 62n });
  assert.equal(item.isMaterialized, false);
  assert.equal(
    item.jsonString(),
    '{"_id":1,"big":4611686018427387904,"bytes":"YmM=","list":[null,"1970-01-01T00:00:00.000Z",5,{"a":1},{"a":1},{"a":1}]}',
  );
});

test('a negated zero works where an integer is needed', async () => {
  await insert('stock', { _id: 0 });
  await store.execute('UPDATE stock APPLY n INCREMENT BY :by WHERE _id = :by', { by: -0 });
  assert.deepEqual(await rows('SELECT * FROM stock LIMIT 1 OFFSET :by', { by: -0 }), [{ _id: 0, n: 0 }]);
});

test('an invalid argument is named', async () => {
  const cycle = [];
  cycle.push(cycle);
  const deep = JSON.parse('['.repeat(5000) + ']'.repeat(5000));
  const exotic = [() => {}, Symbol(), new Set(), Promise.resolve(), new Float32Array(1), new Date(Number.NaN)];
  for (const bad of [cycle, deep, '\ud800', { '\udc00': 1 }, 2n ** 63n, new Map([[{}, 1]]), ...exotic]) {
    await assert.rejects(insert('things', { list: [1, bad] }), {
      code: 'query/arguments-invalid',
      message: /:doc\.list\[1]/,
    });
  }
  await assert.rejects(insert('things', undefined), { message: /doc/ });
  await assert.rejects(store.execute('SELECT * FROM things', [1]), { code: 'query/arguments-invalid' });
  await assert.rejects(store.execute(), { code: 'query/invalid' });
  assert.throws(() => store.registerObserver('SELECT * FROM things', {}, () => {}), /second argument/);
});

test('the deepest argument and statement leave the engine running', async () => {
  const list = JSON.parse('['.repeat(254) + ']'.repeat(254));
  assert.deepEqual((await stored({ list })).value.list, list);
  await assert.rejects(store.execute(`SELECT ${'('.repeat(9999)}1${')'.repeat(9999)} FROM things`), {
    code: 'query/invalid',
  });
});

test('statements that are not awaited keep their order and their arguments', async () => {
  const doc = { _id: 0 };
  const counts = [];
  for (; doc._id < 5; doc._id++) {
    insert('ordered', doc);
    counts.push(count('ordered'));
  }
  assert.deepEqual(await Promise.all(counts), [1, 2, 3, 4, 5]);
});

test('indexes, plans, parameters and evictions', async () => {
  const first = await insert('cars', { _id: 'a', color: 'red', seats: 2 });
  store.execute('CREATE INDEX by_color ON cars (color)');
  const plan = await store.execute("EXPLAIN SELECT * FROM cars WHERE color = 'red'");
  assert.match(plan.items[0].jsonString(), /by_color/);
  assert.equal(plan.commitID, undefined);
  await store.execute('ADVISE AND PROVISION SELECT * FROM cars WHERE seats = 2');
  assert.equal(await count('system:indexes'), 2);
  await store.execute('ALTER SYSTEM SET tombstone_ttl_hours = :hours', { hours: 9 });
  assert.deepEqual(await rows('SHOW tombstone_ttl_hours'), [{ tombstone_ttl_hours: 9 }]);
  const evicted = await store.execute('EVICT FROM cars WHERE true');
  assert.deepEqual(evicted.mutatedDocumentIDs(), ['a']);
  assert.ok(evicted.commitID > first.commitID);
  assert.equal(await count('system:active_requests'), 1);
});

test('a result of many parts is whole, and a statement keeps to its memory', async () => {
  const doc = Array.from({ length: 1100 }, (_, _id) => ({ _id, text: `${_id}`.padEnd(1500) }));
  assert.deepEqual(await rows('INSERT INTO large DOCUMENTS (:doc) RETURNING *', { doc }), doc);
  assert.deepEqual(await rows('SELECT * FROM large ORDER BY _id'), doc);
  const seen = [];
  const observer = store.registerObserver('SELECT * FROM large ORDER BY _id', (result) => seen.push(result));
  await until(() => seen.length === 1);
  await store.execute('DELETE FROM large WHERE _id = 0');
  await until(() => seen.length === 2);
  observer.cancel();
  assert.deepEqual(seen.map(values), [doc, doc.slice(1)]);
  assert.equal(seen[1].items[0], seen[0].items[1]);
  await store.execute('ALTER SYSTEM SET dql_statement_memory_mb = 1');
  await assert.rejects(store.execute('SELECT text, COUNT(*) FROM large GROUP BY text'), /dql_statement_memory_mb/);
  await store.execute('ALTER SYSTEM RESET ALL');
});

function applyDiff(old, next, { insertions, deletions, updates, moves }) {
  const list = old.filter((_, at) => !deletions.includes(at) && !moves.some(({ from }) => from === at));
  const arrivals = [...insertions.map((to) => [to, next[to]]), ...moves.map(({ from, to }) => [to, old[from]])];
  for (const [to, value] of arrivals.sort(([a], [b]) => a - b)) {
    list.splice(to, 0, value);
  }
  return list.map((value, at) => (updates.includes(at) ? next[at] : value));
}

test('observers and differs follow random changes', async () => {
  const views = [
    '* FROM live ORDER BY n, _id',
    'n FROM live ORDER BY _id LIMIT 5',
    'n, COUNT(*) AS c FROM live GROUP BY n ORDER BY c, n',
  ].map((text) => {
    const view = { query: `SELECT ${text}`, list: [], differ: new Differ() };
    view.observer = store.registerObserver(view.query, (result) => {
      view.list = applyDiff(view.list, values(result), view.differ.diff(result.items));
    });
    return view;
  });
  let seed = 1;
  const random = (bound) => {
    seed = (seed * 48271) % 2147483647;
    return seed % bound;
  };
  for (let round = 0; round < 25; round++) {
    for (let i = 0; i < 4; i++) {
      store.execute('INSERT INTO live DOCUMENTS (:doc) ON ID CONFLICT DO UPDATE', {
        doc: { _id: random(15), n: random(6) },
      });
    }
    store.execute('DELETE FROM live WHERE _id = :id', { id: random(15) });
    for (const view of views) {
      const expected = JSON.stringify(await rows(view.query));
      await until(() => JSON.stringify(view.list) === expected);
    }
  }
  for (const view of views) {
    view.observer.cancel();
  }
  assert.deepEqual(store.observers, []);
});

test('a differ finds a move among the items that two lists share', async () => {
  const docs = Array.from({ length: 200 }, (_, _id) => ({ _id }));
  await store.execute('INSERT INTO shared DOCUMENTS (:docs)', { docs });
  const { items } = await store.execute('SELECT * FROM shared ORDER BY _id');
  for (const [from, to] of [
    [3, 190],
    [190, 3],
    [20, 10],
  ]) {
    const differ = new Differ();
    differ.diff(items);
    const diff = differ.diff(items.toSpliced(from, 1).toSpliced(to, 0, items[from]));
    assert.deepEqual({ ...diff }, { insertions: [], deletions: [], updates: [], moves: [{ from, to }] });
  }
});

test('signalNext skips to the newest result, which edits of the last one do not reach', async () => {
  insert('slow', { _id: 1 });
  const calls = [];
  const observer = store.registerObserverWithSignalNext('SELECT * FROM slow ORDER BY _id', (result, next) =>
    calls.push({ result, next }),
  );
  const first = await until(() => calls[0]);
  first.result.items[0].value.edited = true;
  await insert('slow', { _id: 2 });
  await insert('slow', { _id: 3 });
  await new Promise((resolve) => store.registerObserver('SELECT * FROM slow', resolve));
  assert.equal(calls.length, 1);
  first.next();
  assert.deepEqual(values((await until(() => calls[1])).result), [{ _id: 1 }, { _id: 2 }, { _id: 3 }]);
  observer.cancel();
});

test('an observer outlives a handler that throws, and follows a system collection', async () => {
  const sizes = [];
  const observer = store.registerObserver("SELECT * FROM system:indexes WHERE collection = 'late'", ({ items }) => {
    if (sizes.push(items.length) === 1) {
      throw new Error('thrown on purpose');
    }
  });
  await until(() => sizes.includes(0));
  await store.execute('CREATE INDEX i ON late (n)');
  await until(() => sizes.includes(1));
  observer.cancel();
});

test('an invalid query cancels its observer', async () => {
  const { promise, resolve } = Promise.withResolvers();
  const observer = store.registerObserver('SELEC 1', () => {}, undefined, resolve);
  assert.equal((await promise).code, 'query/invalid');
  assert.equal(observer.isCancelled, true);
});

test('a transaction is isolated, survives a failed statement, and commits or rolls back', async () => {
  const { result, ended } = await store.transaction(async (tx) => {
    const result = await insert('orders', { _id: 1 }, tx);
    await assert.rejects(insert('orders', [{ _id: 2 }, { _id: 1 }], tx));
    assert.deepEqual([await count('orders', tx), await count('orders'), result.commitID], [1, 0, undefined]);
    return { result, ended: tx };
  });
  assert.equal(typeof result.commitID, 'number');
  await assert.rejects(count('orders', ended), /has ended/);
  assert.equal(await store.transaction((tx) => insert('orders', {}, tx).then(() => 'rollback')), 'rollback');
  await assert.rejects(
    store.transaction((tx) => insert('orders', {}, tx).then(() => assert.fail('own'))),
    /own/,
  );
  await store.transaction(
    async (tx) => {
      await insert('orders', {});
      assert.equal(await count('orders', tx), 1);
      await assert.rejects(insert('orders', {}, tx), { code: 'store/transaction-read-only' });
    },
    { isReadOnly: true },
  );
});

test('concurrent transactions are serial', async () => {
  const append = async (tx) => insert('serial', { _id: await count('serial', tx) }, tx);
  await Promise.all(Array.from({ length: 20 }, () => store.transaction(append)));
  assert.equal(await count('serial'), 20);
});

test('a write that a transaction awaits beside itself fails, and an unrelated one waits', async () => {
  const begun = Promise.withResolvers();
  const deadlocked = store.transaction(async (tx) => {
    await insert('nested', { _id: 'own' }, tx);
    begun.resolve();
    await new Promise(setImmediate);
    await insert('nested', { _id: 'beside' });
  });
  await begun.promise;
  await Promise.all([insert('nested', { _id: 'unrelated' }), assert.rejects(deadlocked, /transaction\.execute/)]);
  assert.deepEqual(await rows('SELECT * FROM nested'), [{ _id: 'unrelated' }]);
});

test('a transaction creates, reads and stores attachments', async () => {
  await store.transaction(async (tx) => {
    for (const size of [3, 600_000]) {
      const photo = await store.newAttachment(new Uint8Array(size));
      assert.equal((await photo.data()).length, size);
      await insert('photos', { _id: size, photo }, tx);
    }
  });
  assert.equal(await count('photos'), 2);
  for (const { _id, photo } of await rows('SELECT * FROM photos')) {
    assert.equal((await (await store.fetchAttachment(photo)).data()).length, _id);
  }
});

test('closing finishes the writes and transactions in flight', async (t) => {
  store.transaction((tx) => insert('last', {}, tx).then(() => insert('last', {}, tx)));
  insert('last', {});
  await ditto.close();
  await assert.rejects(count('last'), { code: 'store/closed' });
  const reopened = await Ditto.open(config);
  t.after(() => reopened.close());
  assert.equal(await count('last', reopened.store), 3);
});
