// Writes and reads through the types that `ibid types` has generated from the schema in its argument.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Ditto, DittoConfig } from '@ibid/sdk';
import type { Collections, Work } from './schema.js';

const ditto = await Ditto.open(new DittoConfig('typed', { mode: 'smallPeersOnly' }));
await ditto.store.execute('ALTER SYSTEM SET schema = :text', { text: readFileSync(process.argv[2], 'utf8') });

async function save<C extends keyof Collections>(collection: C, document: Collections[C]): Promise<Collections[C]> {
  await ditto.store.execute(`INSERT INTO ${collection} DOCUMENTS (:document) ON ID CONFLICT DO UPDATE`, { document });
  return (await ditto.store.execute<Collections[C]>(`SELECT * FROM ${collection}`)).items[0].value;
}

const work: Work = {
  _id: { co: 'acme' },
  status: 'open',
  serial: 2n ** 62n,
  price: null,
  minutes: 30,
  hash: new Uint8Array([1, 255]),
  rooms: { hall: { area: 2.5 } },
  grid: [[1, 2n ** 53n]],
};
assert.deepEqual(await save('work', work), work);

const names = { _id: 1, 'a\'b"c': 'quotes', 名前: 'name', constructor: 'own' };
assert.deepEqual(await save('names', names), names);

const photo = await ditto.store.newAttachment(new Uint8Array([7]), { name: 'valve' });
const token = (await save('work', { ...work, items: [{ _id: 'a', ok: true, photo }] })).items?.[0].photo;
assert.ok(token);
assert.equal((await ditto.store.fetchAttachment(token)).metadata.name, 'valve');

// @ts-expect-error: the name is misspelt
await assert.rejects(save('work', { ...work, stauts: 'open' }), /stauts/);
// @ts-expect-error: the field is REQUIRED
await assert.rejects(save('work', { ...work, status: null }), /REQUIRED/);
await ditto.close();
