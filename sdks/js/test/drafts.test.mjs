// The draft that all frameworks share, through Vue, whose composables need no page.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTask } from 'node:timers/promises';
import { compose, load, openDatabase } from './support/frameworks/bundle.mjs';
import { until } from './support/harness.mjs';

const { ref, watch } = load('vue');
const MANUAL = { autoSave: false };

test('a draft', async (t) => {
  const ditto = await openDatabase(t);
  const { store } = ditto;
  await store.execute(
    "ALTER SYSTEM SET schema = 'COLLECTION orders (note STRING, guests COUNTER, lines LIST (dish STRING), photo ATTACHMENT)'",
  );

  /** Gives the test a new order and its draft. */
  const scenario = (name, options, run) =>
    t.test(name, async (t) => {
      const order = { _id: name, note: '', guests: 2, lines: [{ _id: 'a', dish: 'pie' }] };
      await store.execute('INSERT INTO orders DOCUMENTS (:order)', { order });
      const id = ref(name);
      const failures = [];
      const onError = (_error, unsaved) => failures.push(unsaved);
      const draft = compose(t, ditto, (vue) => vue.useDraft('orders', id, { ...options, onError }));
      await until(() => draft.data);
      const execute = (statement) => store.execute(`${statement} WHERE _id = :name`, { name });
      const read = async () => (await execute('SELECT * FROM orders')).items[0]?.value;
      await run({ draft, id, failures, execute, read });
    });

  await scenario('never steps back or counts twice while saves are in flight', {}, async ({ draft, execute, read }) => {
    const lengths = [];
    watch(
      () => draft.data.note.length,
      (length) => lengths.push(length),
      { flush: 'sync' },
    );
    for (let i = 0; i < 60; i++) {
      draft.data.note += 'x';
      draft.data.guests++;
      await (i % 3 === 0 ? execute('UPDATE orders SET guests = guests + 100') : nextTask());
    }
    assert.deepEqual(await Promise.all([draft.save(), draft.save()]), [true, true]);
    assert.equal((await read()).guests, 2062);
    await until(() => draft.data.guests === 2062);
    assert.deepEqual(
      lengths,
      Array.from({ length: 60 }, (_, i) => i + 1),
    );
  });

  await scenario('merges a list, and keeps its elements editable', MANUAL, async ({ draft, execute, read }) => {
    const pie = draft.data.lines[0];
    draft.data.lines.unshift({ _id: 'b', dish: 'soup' });
    await execute("UPDATE orders SET note = 'theirs', lines = array_append(lines, {'_id': 'c', 'dish': 'tea'})");
    await until(() => draft.data.note === 'theirs');
    await draft.save();
    await until(() => draft.data.lines.length === 3);
    const { lines } = draft.data;
    [lines[1], lines[2]] = [lines[2], lines[1]];
    pie.dish = 'tart';
    await draft.save();
    assert.deepEqual(
      (await read()).lines.map(({ dish }) => dish),
      ['soup', 'tea', 'tart'],
    );
  });

  await scenario('saves only what was there when save was called', MANUAL, async ({ draft, read }) => {
    draft.set('note', 'saved');
    const saving = draft.save();
    draft.set('note', 'discarded');
    draft.discard();
    draft.set('guests', 9);
    await saving;
    const { note, guests } = await read();
    assert.deepEqual([note, guests, draft.data.guests, draft.isDirty], ['saved', 2, 9, true]);
  });

  await scenario('saves a value that is stored already', MANUAL, async ({ draft, execute }) => {
    draft.set('note', 'same');
    await execute("UPDATE orders SET note = 'same'");
    assert.equal(await draft.save(), true);
  });

  await scenario('ignores an assignment that changes nothing', {}, ({ draft }) => {
    draft.data.guests = 2;
    assert.equal(draft.isSaving, false);
  });

  await scenario('copies its document once for all assignments of an event', MANUAL, async ({ draft }) => {
    let inspections = 0;
    class Probe {
      get [Symbol.toStringTag]() {
        inspections++;
        return 'Probe';
      }
    }
    draft.set('probe', new Probe());
    inspections = 0;
    for (let n = 0; n < 100; n++) {
      draft.data.lines.push({ _id: `${n}` });
      draft.data.lines[n].dish = 'tea';
    }
    assert.deepEqual([draft.isDirty, draft.data.lines.length], [true, 101]);
    assert.ok(inspections < 20, `${inspections} inspections`);
  });

  await scenario('discards an assignment of the same event', MANUAL, ({ draft }) => {
    draft.data.note = 'typed';
    draft.discard();
    assert.equal(draft.data.note, '');
  });

  await scenario('saves what is pushed to the result of ??=', MANUAL, async ({ draft, read }) => {
    for (const ids of [['x'], ['y', 'z']]) {
      delete draft.data.lines;
      for (const _id of ids) {
        // biome-ignore lint/suspicious/noAssignInExpressions: apps use this idiom
        (draft.data.lines ??= []).push({ _id });
      }
      await draft.save();
      assert.deepEqual(
        (await read()).lines.map(({ _id }) => _id),
        ids,
      );
    }
  });

  await scenario("rejects the idioms of React's setState", {}, ({ draft }) => {
    assert.throws(() => draft.set({ note: 'x' }), /call edit/);
    assert.throws(() => draft.set('guests', (guests) => guests + 1), /call edit/);
    assert.throws(() => draft.edit((order) => ({ ...order, note: 'x' })), /change its argument/);
  });

  await scenario('saves an attachment and a removal', {}, async ({ draft, read }) => {
    draft.data.photo = await store.newAttachment(new Uint8Array(3));
    delete draft.data.note;
    await draft.save();
    const { photo, note } = await read();
    assert.deepEqual([photo.len, note], [3, undefined]);
  });

  await scenario('keeps the edits of a failed save for the next', {}, async ({ draft, failures, read }) => {
    draft.edit((order) => Object.assign(order, { note: 7, guests: 3 }));
    assert.equal(await draft.save(), false);
    assert.match(draft.error.message, /note/);
    assert.deepEqual(failures, [{ note: 7, guests: 3 }]);
    draft.set('note', 'seven');
    await until(() => !draft.isDirty);
    assert.deepEqual([(await read()).guests, draft.error], [3, undefined]);
  });

  await scenario(
    'keeps an edit of a removed element until discard',
    MANUAL,
    async ({ draft, failures, execute, read }) => {
      draft.data.lines[0].dish = 'tart';
      draft.data.note = 'typed';
      await execute("UPDATE orders SET lines = array_delete(lines, 'a')");
      assert.equal(await draft.save(), false);
      assert.match(draft.error.message, /lines.a was removed/);
      assert.deepEqual([(await read()).note, failures], ['typed', [{ lines: [{ _id: 'a', dish: 'tart' }] }]]);
      draft.data.guests++;
      assert.equal(await draft.save(), true);
      assert.deepEqual(draft.unapplied, [
        { path: ['lines', 'a'], reason: 'removed', edited: { _id: 'a', dish: 'tart' } },
      ]);
      draft.discard();
      assert.deepEqual(draft.unapplied, []);
    },
  );

  await scenario('keeps a value that its user never saw as a sibling', MANUAL, async ({ draft, execute }) => {
    draft.set('note', 'mine');
    await execute("UPDATE orders SET note = 'theirs'");
    await until(() => draft.stored.note === 'theirs');
    assert.equal(await draft.save(), true);
    const { notes } = (await execute('SELECT siblings(note) AS notes FROM orders')).items[0].value;
    assert.deepEqual(
      notes.map(({ value }) => value),
      ['mine', 'theirs'],
    );
  });

  for (const removal of ['DELETE', 'EVICT']) {
    await scenario(`keeps its edits after ${removal}`, MANUAL, async ({ draft, execute, read }) => {
      draft.set('note', 'typed');
      await execute(`${removal} FROM orders`);
      await until(() => draft.isMissing);
      assert.deepEqual([await draft.save(), draft.data.note, await read()], [false, 'typed', undefined]);
      assert.equal(draft.error.code, 'store/document-not-found');
      assert.doesNotMatch(draft.error.message, /APPLY/);
      draft.discard();
      assert.throws(() => draft.set('note', 'more'), /no document/);
    });
  }

  const departures = {
    unmounting: ({ draft }) => draft.unmount(),
    'a change of the id': ({ id }) => Object.assign(id, { value: 'other' }),
  };
  for (const [name, leave] of Object.entries(departures)) {
    await scenario(`completes its saves after ${name}`, {}, async ({ draft, id, read }) => {
      draft.set('note', 'a');
      await nextTask();
      draft.set('note', 'ab');
      leave({ draft, id });
      await until(async () => (await read()).note === 'ab');
    });

    await scenario(`logs the edits that it discards after ${name}`, MANUAL, async ({ draft, id, failures }) => {
      const { mock } = t.mock.method(load('@ibid/sdk').Logger, 'warning', () => {});
      draft.set('guests', 3);
      draft.save();
      draft.set('note', 'typed');
      leave({ draft, id });
      await until(() => mock.calls.some((call) => call.arguments[0].includes('left without saving note.')));
      mock.restore();
      assert.deepEqual(failures, []);
    });
  }

  await t.test('starts from an initial row, and treats any name as a field', async (t) => {
    const initial = { _id: { shop: 1, n: 2 }, home: { city: 'Oslo' } };
    await store.execute('ALTER SYSTEM RESET schema');
    await store.execute('INSERT INTO `my-people` DOCUMENTS (:initial)', { initial });
    const draft = compose(t, ditto, (vue) => vue.useDraft('my-people', initial._id, { initial }));
    draft.data.constructor = draft.data.home;
    draft.data.home.city = 'Rome';
    assert.equal(await draft.save(), true);
    await until(() => draft.stored.home.city === 'Rome');
    assert.deepEqual([draft.stored.constructor.city, initial.home.city], ['Oslo', 'Oslo']);
  });
});

test('closing finishes the requested saves', async (t) => {
  const ditto = await openDatabase(t);
  await ditto.store.execute("INSERT INTO orders DOCUMENTS ({'_id': 1, 'note': ''})");
  const draft = compose(t, ditto, (vue) => vue.useDraft('orders', 1));
  await until(() => draft.data);
  draft.set('note', 'in flight');
  await Promise.resolve();
  draft.data.note = 'waiting';

  await ditto.close();

  const reopened = await openDatabase(t, undefined, ditto.absolutePersistenceDirectory);
  const { items } = await reopened.store.execute('SELECT note FROM orders');
  assert.deepEqual([items[0].value.note, draft.error], ['waiting', undefined]);
});
