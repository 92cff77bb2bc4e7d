// The same form in React (under StrictMode), Vue and Svelte.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bundleForm, compose, load, openDatabase } from './support/frameworks/bundle.mjs';
import { browsers, launch, until } from './support/harness.mjs';

const FRAMEWORKS = ['react', 'vue', 'svelte'];
const PROPS = { id: 'a', query: 'SELECT * FROM tasks ORDER BY rank LIMIT :limit', limit: 2, enabled: true };

test('a server renders with and without a database, and registers nothing', async (t) => {
  const ditto = await openDatabase(t);
  for (const framework of FRAMEWORKS) {
    const { renderOnServer } = load(await bundleForm(framework, 'server'));
    assert.match(await renderOnServer(null, PROPS), /connecting/);
    assert.match(await renderOnServer(ditto, PROPS), /<output>connecting/);
    assert.deepEqual([...ditto.store.observers, ...ditto.sync.subscriptions], []);
  }
});

test('a query in Vue', async (t) => {
  const { ref } = load('vue');
  const ditto = await openDatabase(t);
  await ditto.store.execute("INSERT INTO tasks DOCUMENTS ({'rank': 1}), ({'rank': 2})");

  await t.test('follows the refs within its arguments and options', async (t) => {
    const [limit, enabled] = [ref(1), ref(false)];
    const rows = compose(t, ditto, (vue) => vue.useQuery(PROPS.query, { limit }, { enabled }));
    assert.equal(rows.isLoading, false);
    enabled.value = true;
    await until(() => rows.data.length === 1);
    limit.value = 2;
    await until(() => rows.data.length === 2);
  });

  await t.test('does not store the internals of a ref', () =>
    assert.rejects(ditto.store.execute('UPDATE tasks SET rank = :rank', { rank: ref(3) }), /:rank is a ref/),
  );

  await t.test('logs a misplaced option and a failure', async (t) => {
    const { mock } = t.mock.method(load('@ibid/sdk').Logger, 'warning', () => {});
    const rows = compose(t, ditto, (vue) => vue.useQuery('SELEKT', { enabled: false }));
    await until(() => rows.error);
    assert.match(mock.calls.map((call) => call.arguments).join(), /ignores enabled.*SELEKT/);
  });
});

async function mountForm({ Ditto }, { file, props }) {
  globalThis.ditto ??= await Ditto.open();
  const tasks = ['a', 'b', 'c'].map((_id, rank) => ({ _id, rank, title: `${_id}d`, note: '' }));
  await ditto.store.execute('INSERT INTO tasks DOCUMENTS (:tasks) ON ID CONFLICT DO UPDATE', { tasks });
  const target = document.createElement('main');
  document.body.replaceChildren(target);
  const show = ({ _id }) => {
    rendered.add(_id);
    return _id;
  };
  Object.assign(globalThis, {
    rendered: new Set(),
    shown: (selector, text) =>
      until(
        () =>
          [...document.querySelectorAll(selector)]
            .map((each) => (each.localName === 'input' ? each.value : each.textContent))
            .join() === text,
      ),
    saved: (title) =>
      until(
        async () => (await ditto.store.execute('SELECT * FROM tasks WHERE title = :title', { title })).items.length,
      ),
    async changeElsewhere(title, note) {
      await ditto.store.execute("UPDATE tasks SET title = :title, note = :note WHERE _id = 'a'", { title, note });
      await shown('p', note);
    },
  });
  globalThis.form = (await import(file)).start(target, ditto, { ...props, show });
  await shown('li', 'a,b');
}

async function assertStableRows(tab) {
  const renders = await tab.run(async () => {
    rendered.clear();
    form.update({ limit: 3 });
    await shown('li', 'a,b,c');
    const whenGrown = [...rendered];
    rendered.clear();
    await ditto.store.execute("UPDATE tasks SET rank = 9 WHERE _id = 'b'");
    await shown('li', 'a,c,b');
    return [whenGrown, [...rendered]];
  });
  assert.deepEqual(renders, [['c'], ['b']]);
}

async function unmountForm() {
  form.stop();
  await until(() => ditto.store.observers.length + ditto.sync.subscriptions.length === 0);
}

async function testForm(t, tab, browser) {
  const textAndCaret = () => tab.page.$eval('input', (input) => [input.value, input.selectionStart]);

  await t.test('a list renders only its new and changed rows', () => assertStableRows(tab));

  await t.test('typing keeps its characters and the caret beside a change of the same field', async () => {
    await tab.run(async () => {
      await shown('input', 'ad');
      document.querySelector('input').focus();
      document.querySelector('input').setSelectionRange(1, 1);
    });
    await tab.page.keyboard.type('hello');
    await tab.run(() => saved('ahellod').then(() => changeElsewhere('theirs', 'first')));
    await tab.page.keyboard.type(' world');
    await tab.run(() => saved('ahello worldd').then(() => shown('p', 'first')));
    assert.deepEqual(await textAndCaret(), ['ahello worldd', 12]);
  });

  await t.test('a composition survives such a change', { skip: browser !== 'chromium' }, async () => {
    const session = await tab.page.createCDPSession();
    await session.send('Input.imeSetComposition', { text: 'に', selectionStart: 1, selectionEnd: 1 });
    await tab.run(() => changeElsewhere('theirs', 'second'));
    await session.send('Input.insertText', { text: '日本' });
    await tab.run(() => saved('ahello world日本d'));
    assert.deepEqual(await textAndCaret(), ['ahello world日本d', 14]);
  });

  await t.test('the field follows the database once it has lost the focus', () =>
    tab.run(async () => {
      await changeElsewhere('last', 'third');
      document.querySelector('input').blur();
      await shown('input', 'last');
    }),
  );

  await t.test('the browser asks before it leaves the page while a save waits', async () => {
    await tab.run(async () => {
      globalThis.asksFirst = () => !dispatchEvent(new Event('beforeunload', { cancelable: true }));
      await until(() => !asksFirst());
      await new Promise((onLocked) => {
        ditto.store.transaction(() => new Promise((unlock) => onLocked(Object.assign(globalThis, { unlock }))));
      });
    });
    await tab.page.type('input', '?');
    assert.equal(await tab.run(() => asksFirst()), true);
    await tab.run(async () => {
      unlock();
      await until(() => !asksFirst());
    });
  });

  await t.test('the form follows its id, its options and the status', async () => {
    await tab.page.type('input', '!');
    await tab.run(async () => {
      form.update({ id: 'b', enabled: false });
      await Promise.all([shown('input', 'bd'), shown('li', ''), shown('output', 'offline')]);
    });
  });

  await t.test('unmounting cancels everything', () => tab.run(unmountForm));
}

for (const browser of browsers) {
  test(`forms in ${browser}`, async (t) => {
    const tab = await (await launch(t, browser)).tab();
    const files = {};
    const warnings = [];
    tab.page.on('console', (message) => ['warn', 'error'].includes(message.type()) && warnings.push(message.text()));
    tab.page.on('pageerror', (error) => warnings.push(error.message));
    for (const framework of FRAMEWORKS) {
      await t.test(framework, async (t) => {
        files[framework] = await bundleForm(framework, 'client');
        await tab.run(mountForm, { file: files[framework], props: PROPS });
        await testForm(t, tab, browser);
        assert.deepEqual(
          warnings.splice(0).filter((line) => !line.includes('[ibid]')),
          [],
        );
      });
    }

    await t.test("Svelte shows its inputs' defaults, and saves only edits", async () => {
      const stored = () =>
        tab.run(async () => {
          await form.draft.save();
          const query = "SELECT done, size, effort, steps, starred, summary FROM tasks WHERE _id = 'a'";
          return (await ditto.store.execute(query)).items[0].value;
        });
      await tab.run(() => ditto.store.execute("UPDATE tasks SET steps = [{'ok': null}]").then(() => {}));
      await tab.run(mountForm, { file: files.svelte, props: { ...PROPS, hasOptionalFields: true } });
      await tab.run(() => shown('samp', 'S'));
      assert.deepEqual(await stored(), { steps: [{ ok: null }] });

      await tab.run(() => ditto.store.execute("UPDATE tasks SET size = 'M'").then(() => shown('option:checked', 'M')));
      await tab.page.click('[type=checkbox]');
      await tab.page.click('button');
      assert.deepEqual(await stored(), {
        steps: [{ ok: null }],
        size: 'M',
        done: true,
        starred: true,
        summary: 'done',
      });
      await tab.run(unmountForm);
    });

    await t.test('React suspends, keeps rows in a transition, and throws to a boundary', async () => {
      await tab.run(mountForm, { file: files.react, props: { ...PROPS, suspends: true } });
      await assertStableRows(tab);
      assert.equal(await tab.run(() => ditto.store.observers.length), 1);
      await tab.run(async () => {
        form.update({ query: 'SELEKT' });
        await shown('main', 'query/invalid');
      });
      await tab.run(unmountForm);
      await tab.run(async (_sdk, file) => {
        (await import(file)).start(document.querySelector('main'), ditto, { query: 'SELEKT 2', suspends: true });
        await shown('main', 'query/invalid');
      }, files.react);
    });
  });
}
