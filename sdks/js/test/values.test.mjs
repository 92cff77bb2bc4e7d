// Compares what the SDK stores with what JSON.stringify and the parsers of big numbers write, in each position of a value.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { runInNewContext } from 'node:vm';
import jsonBigint from 'json-bigint';
import * as lossless from 'lossless-json';
import { project, temporaryFolder, until } from './support/harness.mjs';

const entry = join(await project(), 'values-entry.mjs');
writeFileSync(entry, "export * from '@ibid/sdk';");
const { Ditto, DittoConfig, Logger } = await import(pathToFileURL(entry));
const ditto = await Ditto.open(new DittoConfig('shop', { mode: 'smallPeersOnly' }, temporaryFolder()));
after(() => ditto.close());

const rows = async (query, args) => (await ditto.store.execute(query, args)).items.map((item) => item.value);
const asJson = (value) => JSON.parse(JSON.stringify(value));
let nextId = 0;

/** Stores the value in each position, finds it by its value, and reads it back. */
async function assertStored(value, expected) {
  const id = nextId++;
  const doc = { _id: id, field: value, list: [value], map: new Map([['entry', value]]) };
  await rows('INSERT INTO things DOCUMENTS (:doc)', { doc });
  const query = `SELECT :value AS bare, field, list[0] AS item, map.entry AS entry FROM things
    WHERE _id = :id AND field ${expected === null ? 'IS NULL' : '= :value'}`;
  assert.deepEqual(await rows(query, { id, value }), [
    { bare: expected, field: expected, item: expected, entry: expected },
  ]);
  if (expected?.constructor === Object) {
    const [{ _id, ...fields }] = await rows('INSERT INTO things DOCUMENTS (:value) RETURNING *', { value });
    assert.deepEqual(fields, expected);
  }
}

class Animal {
  name = 'Rex';
  get loudName() {
    return this.name.toUpperCase();
  }
}

class Dog extends Animal {
  kind = 'dog';
  owner = undefined;
}

class Secret {
  #amount = 5;
  get amount() {
    return this.#amount;
  }
}

const withToJson = (Base, toJSON) => Object.assign(class extends Base {}.prototype, { toJSON }).constructor;

test('a value is stored as JSON.stringify writes it', async () => {
  const sparse = [1];
  sparse[3] = undefined;
  for (const value of [
    new Dog(),
    new (class Empty {})(),
    new (withToJson(Secret, () => '5 EUR'))(),
    new (withToJson(Array, () => 'a,b'))(),
    new (withToJson(Map, () => [['a', 1]]))(),
    new (withToJson(Set, () => [1]))(),
    new (withToJson(Uint8Array, () => 'ff'))(1),
    new (withToJson(Date, () => 7))(),
    new (withToJson(Error, () => ({ code: 7 })))(),
    Object.assign(() => {}, { toJSON: () => 'function' }),
    { a: { toJSON: (key) => key }, b: [{ toJSON: (key) => key }], c: { toJSON() {} }, d: [{ toJSON() {} }] },
    { toJSON: () => new Dog() },
    ...[1.5, 'text', false].map(Object),
    new Date(7),
    new URL('https://example.com/a'),
    sparse,
    { absent: undefined, cleared: null, [Symbol('hidden')]: 1 },
    Object.assign(Object.create(null), { a: Object.create(null) }),
    new Proxy({ list: new Proxy([1], {}), dog: new Proxy(new Dog(), {}) }, {}),
    runInNewContext('({ list: [1, {}], date: new Date(7), boxed: Object(1), instance: new (class { a = 1; })() })'),
    ...['1', '2.5', '"text"', 'null'].map(JSON.rawJSON),
    { rawJSON: '1', isLosslessNumber: true },
    jsonBigint.parse('{"id": 9007199254740993, "total": 12345678901234567.89, "list": [1, {}]}'),
  ]) {
    await assertStored(value, asJson(value));
    ditto.smallPeerInfo.metadata = { value };
    assert.deepEqual(ditto.smallPeerInfo.metadata, { value: asJson(value) });
  }
});

test('the trees of the parsers of big numbers keep their digits', async () => {
  const text = '{"id": 9007199254740993, "price": 19.99, "list": [1, {}]}';
  const expected = { id: 9007199254740993n, price: 19.99, list: [1, {}] };
  await assertStored(lossless.parse(text), expected);
  await assertStored(lossless.parse(text, null, lossless.parseNumberAndBigInt), expected);
  await assertStored(jsonBigint({ useNativeBigInt: true }).parse(text), expected);
  await assertStored(JSON.rawJSON('9007199254740993'), expected.id);

  const lines = [];
  await Logger.setCustomLogCallback((_level, line) => lines.push(line));
  await rows(
    'SELECT :exact AS a, :rounded AS b',
    lossless.parse('{"exact": 1.50e2, "rounded": 0.12345678901234567891}'),
  );
  await until(() => lines.some((line) => line.includes(':rounded has more digits')));
  assert.ok(!lines.some((line) => line.includes(':exact')));
});

test('these differences from JSON.stringify are deliberate', async () => {
  const bytes = Uint8Array.of(1, 2);
  for (const value of [bytes, bytes.buffer, Buffer.from(bytes), runInNewContext('Uint8Array.of(1, 2)')]) {
    await assertStored(value, bytes);
  }
  await assertStored(Object(2n ** 60n), 2n ** 60n);
  await assertStored(-0, -0);
  const map = runInNewContext("new Map([['a', 1], [2, new Map()]])");
  await assertStored(map, { a: 1, 2: {} });
  ditto.smallPeerInfo.metadata = { map };
  assert.deepEqual(ditto.smallPeerInfo.metadata, { map: { a: 1, 2: {} } });
});

test('a view stores only its own bytes, as they are at the call, and a detached one is rejected', async () => {
  const whole = Uint8Array.of(1, 2, 3, 4);
  await assertStored(whole.subarray(1, 3), Uint8Array.of(2, 3));
  const pending = rows('SELECT :whole AS bytes', { whole });
  whole.fill(0);
  assert.deepEqual(await pending, [{ bytes: Uint8Array.of(1, 2, 3, 4) }]);

  whole.buffer.transfer();
  for (const gone of [whole, whole.buffer]) {
    await assert.rejects(rows('SELECT :gone AS bytes', { gone }), {
      code: 'query/arguments-invalid',
      message: /:gone/,
    });
  }
});

test('a value that would lose its content is rejected with its path', async () => {
  const emptied = [
    new Set([1]),
    new WeakMap(),
    new Error('lost'),
    /a/,
    new Secret(),
    Object.create({ inherited: 1 }),
    new URLSearchParams('a=1'),
    new Float32Array(1),
    new DataView(new ArrayBuffer(1)),
    [1].values(),
    new Map([[{}, 1]]),
    new Map().set(1, 'a').set('1', 'b'),
    runInNewContext('new Set([1])'),
  ];
  const others = [
    new Proxy(new Date(0), {}),
    { toJSON: () => assert.fail('not loaded') },
    JSON.rawJSON('9223372036854775808'),
  ];
  for (const value of [...emptied, ...others]) {
    await assert.rejects(rows('SELECT :doc AS doc', { doc: { list: [value] } }), {
      code: 'query/arguments-invalid',
      message: /:doc\.list\[0]/,
    });
  }
  for (const value of emptied) {
    await assert.rejects(ditto.presence.setPeerMetadata({ list: [value] }), {
      code: 'validation/not-json-compatible',
      message: /"list\.0"/,
    });
  }
});
