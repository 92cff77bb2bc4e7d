// The packed Wasm against the JVM of a real server.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { allRuntimes, launch } from './support/harness.mjs';
import { openNotes } from './support/notes.mjs';
import { startServer } from './support/server.mjs';

const DOCUMENTS = 300;
const NESTINGS = [
  ['(', ')'],
  ['[', ']'],
  ["{'a':", '}'],
  ['NOT ', ''],
  ['1 + ', ''],
  ['lower(', ')'],
  ['1 IN (', ')'],
  ['CASE WHEN ', ' THEN 1 END'],
  ['ANY v IN [1] SATISFIES ', ' END'],
  ["TRIM(BOTH 'x' FROM ", ')'],
];

test('the Wasm agrees with the server', async (t) => {
  const server = await startServer(t);
  for (const name of allRuntimes) {
    await t.test(name, async (t) => {
      const tab = await (await launch(t, name)).tab();
      await openNotes(tab, { url: server.url, token: name });
      await t.test('generated values keep every bit both ways', () => syncValues(server, tab, name));
      await t.test('deep statements end in a result or a limit', () => runDeepStatements(server, tab));
    });
  }
});

async function syncValues(server, tab, owner) {
  await tab.run(insertValues, { owner, count: DOCUMENTS });
  const query = `SELECT serialize_json([v, -v.float, v.float % 0.1, v.float * v.integer, upper(v.text), lower(v.text)]) AS json
    FROM notes WHERE _id.owner = '${owner}' ORDER BY v.float, v.text, _id.name`;
  const onServer = await server.execute(query);
  assert.equal(onServer.length, DOCUMENTS);
  assert.deepEqual(await tab.run((_, query) => rows(query), query), onServer);

  await server.execute('UPDATE notes SET copied = v WHERE _id.owner = :owner', { owner });
  const [sent, returned] = await tab.run(async () => {
    await until(async () => (await rows('SELECT _id FROM notes WHERE copied IS MISSING')).length === 0);
    const exactly = (value) =>
      value !== null && typeof value === 'object'
        ? [
            value instanceof Uint8Array,
            ...Object.keys(value)
              .sort()
              .map((key) => [key, exactly(value[key])]),
          ]
        : `${typeof value} ${Object.is(value, -0) ? '-0' : value}`;
    const copies = await rows('SELECT copied FROM notes ORDER BY _id.name');
    return [values.map(exactly), copies.map((row) => exactly(row.copied))];
  });
  assert.deepEqual(returned, sent);
}

/** Runs in the tab, and leaves what it has inserted in `values`. */
async function insertValues(_, { owner, count }) {
  let state = 1n;
  const bits = () => {
    state = BigInt.asIntN(64, state * 6364136223846793005n + 1442695040888963407n);
    return state;
  };
  const below = (bound) => Number(BigInt.asUintN(32, bits() >> 32n)) % bound;
  const pick = (choices) => choices[below(choices.length)];
  const some = (most, create) => Array.from({ length: below(most + 1) }, create);
  const float = () => {
    const [any] = new Float64Array(BigInt64Array.of(bits()).buffer);
    const edge = pick([0.1, -0, 0.5, 2 ** -24, 2 ** 53 + 2, 2e23, Number.MIN_VALUE, Number.MAX_VALUE]);
    return pick([Number.isFinite(any) ? any : edge, edge, Math.fround(below(1e6) / 7), below(1e6) / 100]);
  };
  const integer = () => {
    const big = pick([bits(), bits() >> BigInt(below(64)), 2n ** 63n - 1n, -(2n ** 63n)]);
    return Number.isSafeInteger(Number(big)) ? Number(big) : big;
  };
  const text = () => some(pick([3, 9, 900]), () => pick([...'aZ "\\\0éßİ中😀𐐀\ufeff'])).join('');
  const bytes = () => Uint8Array.from(some(40, () => below(256)));
  const nested = () =>
    pick([float, integer, text, bytes, () => pick([null, true]), () => some(3, nested), () => ({ a: nested() })])();

  globalThis.values = Array.from({ length: count }, () => ({
    float: float(),
    integer: integer(),
    text: text(),
    bytes: bytes(),
    nested: some(3, nested),
  }));
  const notes = values.map((v, name) => ({ _id: { owner, name }, v }));
  await until(() => ditto.auth.status.isAuthenticated);
  const { commitID } = await ditto.store.execute('INSERT INTO notes DOCUMENTS (:notes)', { notes });
  await ditto.sync.whenSyncedToServer(commitID);
}

/** A stack overflow would end the worker, and the statement would fail with the code `internal`. */
async function runDeepStatements(server, tab) {
  await tab.run(({ Logger }) => {
    Logger.minimumLogLevel = 'Error';
  });
  const expressions = [120, 250, 990, 20_000].flatMap((depth) => {
    const tower = ([open, close]) => `${open.repeat(depth)}1${close.repeat(depth)}`;
    return [
      ...NESTINGS.map(tower),
      `deserialize_json('${tower(['[', ']'])}')`,
      ...[
        ['(', ')'],
        ['(?:', '|a)*'],
        ['a?', ''],
      ].map((level) => `regexp_like('1', '${tower(level)}')`),
    ];
  });
  for (const expression of expressions) {
    const query = `SELECT json_type(${expression}) AS type FROM system:dual`;
    const expected = await server.execute(query).catch(() => 'rejected');
    const actual = await tab.run(
      (_, query) => rows(query).catch((error) => (error.code === 'internal' ? error.message : 'rejected')),
      query,
    );
    assert.deepEqual(actual, expected, `${expression.slice(0, 40)}, of ${expression.length} characters`);
  }
}
