// Vitest runs this file; see vitest.test.mjs.
import { syncedFleet } from '@ibid/sdk/vitest';
import { expect, onTestFinished, test, vi } from 'vitest';

const permissions = {
  sets: [{ name: 'shops', query: 'SELECT _id.shop FROM staff WHERE _id.user = :user' }],
  read: { queriesByCollection: { orders: ['_id.shop IN {{shops}}', '_id.shop IN {{groups}}'] } },
  write: { queriesByCollection: { orders: ['_id.shop IN {{shops}}'] } },
};
const options = { permissions, schema: 'COLLECTION orders (dish STRING)', subscriptions: ['SELECT * FROM orders'] };
const ORDER = "INSERT INTO orders DOCUMENTS ({'_id': {'shop': 'north', 'id': :dish}, 'dish': :dish})";
const DISHES = 'SELECT dish FROM orders';

const rows = async ({ store }, query) => (await store.execute(query)).items.map((item) => item.value);

test('a fleet applies the permissions across cut links', async () => {
  const { device, logIn, connect, disconnect, awaitSync, executeOnServer } = await syncedFleet(options);
  await executeOnServer("INSERT INTO staff DOCUMENTS ({'_id': {'shop': 'north', 'user': 'ann'}})");
  const [ann, tablet] = [await device('ann'), await device('eve')];
  await expect(tablet.store.execute(ORDER, { dish: 'tea' })).rejects.toThrow(/permission/i);
  await expect(executeOnServer(ORDER, { dish: 1 })).rejects.toThrow(/STRING/);

  await disconnect(ann);
  await ann.store.execute(ORDER, { dish: 'soup' });
  await awaitSync();
  expect(await executeOnServer(DISHES)).toEqual([]);
  await expect(logIn(ann, 'bob')).rejects.toThrow(/connect\(device\)/);

  await connect(ann);
  await awaitSync();
  expect(await executeOnServer(DISHES)).toEqual([{ dish: 'soup' }]);
  expect(await rows(tablet, DISHES)).toEqual([]);

  await logIn(tablet, { sub: 'cat', groups: ['north'] });
  await awaitSync();
  expect(await rows(tablet, DISHES)).toEqual([{ dish: 'soup' }]);

  await disconnect(ann);
  await ann.store.execute(ORDER, { dish: 'cake' });
  await executeOnServer("DELETE FROM staff WHERE _id.user = 'ann'");
  await connect(ann);
  await awaitSync();
  expect(await rows(ann, 'SELECT reason FROM system:undelivered')).toEqual([{ reason: 'permissionDenied' }]);
});

test('a fleet without the command says what is missing', async () => {
  vi.stubEnv('PATH', import.meta.dirname);
  onTestFinished(() => vi.unstubAllEnvs());
  await expect(syncedFleet()).rejects.toThrow(/ibid on the PATH/);
});
