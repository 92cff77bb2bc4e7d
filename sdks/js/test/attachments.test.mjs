import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { launch, onlyWasm } from './support/harness.mjs';

const CHUNK = 256 * 1024;

async function open({ Ditto }) {
  process.on('worker', (worker) => {
    globalThis.worker = worker;
  });
  globalThis.ditto = await Ditto.open();
  globalThis.store = ditto.store;
}

test('attachments in Node', async (t) => {
  const runtime = await launch(t, 'node', { args: ['--expose-gc'] });
  const tab = await runtime.tab();
  await tab.run(open);
  const file = (name) => join(runtime.directory, name);

  await t.test('a file of any size survives a kill, with its metadata', async () => {
    const sizes = [0, 1, CHUNK - 1, CHUNK, CHUNK + 1, 5 * CHUNK];
    for (const size of sizes) {
      writeFileSync(file(`${size}.in`), randomBytes(size));
      await tab.run(async (_, size) => {
        const photo = await store.newAttachment(`${size}.in`, { copy: `${size}.out` });
        await store.execute('INSERT INTO COLLECTION cars (photo ATTACHMENT) DOCUMENTS (:car)', { car: { photo } });
      }, size);
    }
    await tab.reload();
    await tab.run(open);
    await tab.run(async () => {
      for (const { value } of (await store.execute('SELECT * FROM cars')).items) {
        const photo = await store.fetchAttachment(value.photo);
        await photo.copyToPath(photo.metadata.copy);
      }
    });
    for (const size of sizes) {
      assert.ok(readFileSync(file(`${size}.in`)).equals(readFileSync(file(`${size}.out`))), `${size} bytes`);
    }
  });

  await t.test('each kind of bytes is taken as it is at the call', async () => {
    const contents = await tab.run(() => {
      const bytes = Buffer.from([9, 1, 2, 9]).subarray(1, 3);
      const created = [bytes, new Blob([bytes]), Uint8Array.from(bytes).buffer].map((source) =>
        store.newAttachment(source),
      );
      bytes.fill(0);
      return Promise.all(created.map(async (attachment) => (await (await attachment).data()).join()));
    });
    assert.deepEqual(contents, ['1,2', '1,2', '1,2']);
  });

  await t.test('mistakes have their codes', async () => {
    for (const [code, mistake] of [
      ['store/attachment-file-not-found', () => store.newAttachment('missing.jpg')],
      ['store/attachment-file-not-found', () => store.newAttachment('.')],
      ['validation/type-mismatch', () => store.newAttachment(7)],
      ['validation/type-mismatch', () => store.newAttachment('1.in', { width: 7 })],
      [
        'store/attachment-not-found',
        async () => {
          const photo = await store.newAttachment('1.in');
          photo.close();
          await photo.data();
        },
      ],
      ['io/already-exists', async () => (await store.newAttachment('1.in')).copyToPath('0.in')],
      ['store/attachment-token-invalid', () => store.fetchAttachment(undefined)],
      ['store/attachment-token-invalid', () => store.fetchAttachment({ id: 'x', len: 1 })],
    ]) {
      await assert.rejects(tab.run(mistake), { name: 'DittoError', code }, String(mistake));
    }
  });

  await t.test('an upload starts over when the worker is replaced', onlyWasm('a worker'), async () => {
    const outcome = await tab.run(async (_, chunk) => {
      const bytes = Uint8Array.from({ length: 3 * chunk }, (_, i) => i % 251);
      const reads = [];
      class Interrupting extends Blob {
        slice(start, end) {
          const pause = reads.push(start / chunk) === 2 ? worker.terminate() : Promise.resolve();
          return { arrayBuffer: () => pause.then(() => super.slice(start, end).arrayBuffer()) };
        }
      }
      const attachment = await store.newAttachment(new Interrupting([bytes]));
      return { reads, difference: Buffer.compare(bytes, await attachment.data()) };
    }, CHUNK);
    assert.deepEqual(outcome, { reads: [0, 1, 0, 1, 2, 3], difference: 0 });
  });

  await t.test('a content without a document stays as long as its handle', async () => {
    const kept = await tab.run(async () => {
      const used = async () => (await ditto.storage.status()).attachmentBytes;
      const held = await store.newAttachment(new Uint8Array(400_000).fill(1));
      const before = await used();
      globalThis.absent = await store.newAttachment(new Uint8Array(2_000_000)).then((dropped) => dropped.toJSON());
      await store.execute('ALTER SYSTEM SET attachment_grace_seconds = 1');
      await until(async () => {
        await new Promise((resolve) => setTimeout(resolve, 250)); // a collection is too dear for each poll
        gc();
        return (await used()) <= before;
      });
      return (await held.data()).length;
    });
    assert.equal(kept, 400_000);
  });

  await t.test('a fetch waits until it is stopped, or the database closes', async () => {
    const outcome = await tab.run(async () => {
      await store.execute('INSERT INTO cars DOCUMENTS (:car)', { car: { photo: absent } });
      const fetchers = [store.fetchAttachment(absent), store.fetchAttachment(absent)];
      await store.execute('SELECT * FROM cars');
      fetchers[0].stop();
      const inFlight = store.attachmentFetchers.length;
      await ditto.close();
      return [inFlight, ...(await Promise.allSettled(fetchers)).map(({ reason }) => reason.code)];
    });
    assert.deepEqual(outcome, [1, 'store/failed-to-fetch-attachment', 'store/closed']);
  });
});
