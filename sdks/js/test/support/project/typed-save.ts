// Saves an edited copy of a typed row, after a colleague has changed the document.
import assert from 'node:assert/strict';
import { type AttachmentToken, Ditto, DittoConfig } from '@ibid/sdk';

interface Order {
  _id: string;
  guests: number;
  lines: { _id: string; dish: string }[];
  seats: Record<string, string>;
  note?: string | undefined;
  tip?: number | null;
  due: string | Date;
  price: number;
  photo: AttachmentToken;
}

const ditto = await Ditto.open(new DittoConfig('saving', { mode: 'smallPeersOnly' }));
const { store } = ditto;
await store.execute(`ALTER SYSTEM SET schema = 'COLLECTION orders (guests COUNTER, lines LIST (dish STRING),
    seats MAP OF STRING, note STRING, tip INTEGER, due STRING, price NUMBER, photo ATTACHMENT)'`);
await store.execute(
  `INSERT INTO orders DOCUMENTS ({'_id': 'o1', 'guests': 2, 'lines': [{'_id': 'a', 'dish': 'pie'}],
      'seats': {'a': 'ann', 'b': 'ben'}, 'note': 'window', 'due': '2026-03-15T10:30:45Z',
      'price': 10.0, 'photo': :photo})`,
  { photo: await store.newAttachment(new Uint8Array(1)) },
);

const row = (await store.execute<Order>('SELECT * FROM orders')).items[0].value;
const read: Order = { tip: null, ...row, due: new Date(row.due) };
const edited = structuredClone(read);
edited.guests++;
edited.lines[0].dish = 'tart';
delete edited.seats.b;
edited.note = undefined;
edited.photo = await store.newAttachment(new Uint8Array(2));

await store.execute(`UPDATE orders APPLY guests INCREMENT BY 5
    SET lines = array_append(lines, {'_id': 'b', 'dish': 'tea'}), seats.c = 'cy', tip = 3`);
await store.execute('UPDATE orders APPLY CHANGES FROM :read TO :edited WHERE _id = :id', {
  read,
  edited,
  id: read._id,
});

const saved = await store.execute(
  `SELECT [guests, lines[0].dish, lines[1].dish, seats, coalesce(note, 'none'), tip, due, price / 4,
      photo.len] AS saved FROM orders`,
);
assert.deepEqual(saved.items[0].value, {
  saved: [8, 'tart', 'tea', { a: 'ann', c: 'cy' }, 'none', 3, '2026-03-15T10:30:45Z', 2.5, 2],
});
await ditto.close();
