// What React's own ways of rendering do to the hooks: repeated renders, retries after suspending, and a hidden Activity.
import assert from 'node:assert/strict';

/** Defines `mount`, which renders an element below a provider with a promise, and returns its container and its root. */
async function prepare() {
  const react = await import('/react.js');
  const { createElement: h, createRoot, StrictMode, Suspense, DittoProvider } = react;
  await ditto.store.execute("INSERT INTO invites DOCUMENTS ({'_id': 'a', 'n': 1}), ({'_id': 'b', 'n': 2})");
  const opening = Promise.resolve(ditto);
  Object.assign(globalThis, {
    react,
    provide: (child) =>
      h(StrictMode, null, h(DittoProvider, { ditto: opening }, h(Suspense, { fallback: 'suspended' }, child))),
    mount(tree) {
      const element = document.createElement('div');
      const root = createRoot(element);
      root.render(tree);
      return { root, shows: (text) => until(() => element.textContent === text) };
    },
  });
}

async function renderWithVolatileArgument(_sdk, { hook, isInText }) {
  const { createElement: h } = react;
  let renders = 0;
  // biome-ignore lint/correctness/noComponentHookFactories: this function travels to the page, and runs once
  function Invites({ n }) {
    const now = ++renders;
    const query = `SELECT * FROM invites WHERE n = :n AND ${isInText ? now : ':now'} > 0`;
    return react[hook](query, isInText ? { n } : { n, now }).data.map((row) => row._id);
  }
  const pair = (first) => provide([h(Invites, { key: 1, n: first }), h(Invites, { key: 2, n: 2 })]);
  const { root, shows } = mount(pair(1));
  await shows('ab');
  root.render(pair(2));
  await shows('bb');
  await until(async () => {
    const before = renders;
    await new Promise((resolve) => setTimeout(resolve, 300));
    return renders === before;
  });
  root.unmount();
  return renders;
}

export async function testRenders(t, tab) {
  await tab.run(prepare);

  for (const hook of ['useQuery', 'useSuspenseQuery']) {
    for (const [part, isInText] of [
      ['the argument :now', false],
      ['the text', true],
    ]) {
      await t.test(`${hook} shows rows if ${part} changes with every render, and names it`, async () => {
        tab.log.length = 0;
        const renders = await tab.run(renderWithVolatileArgument, { hook, isInText });
        assert.match(tab.log.join(), new RegExp(`, ${part} changed with every render`));
        assert.ok(renders < 200, `${renders} renders`);
      });
    }
  }

  await t.test('a list that suspends in slices gives each row its own result', async () => {
    const wrongRows = await tab.run(async () => {
      const { createElement: h, startTransition, useSuspenseQuery } = react;
      const wrong = [];
      // biome-ignore lint/correctness/noComponentHookFactories: this function travels to the page, and runs once
      function Row({ n }) {
        for (const end = performance.now() + 3; performance.now() < end;);
        const [row] = useSuspenseQuery("SELECT :n AS n FROM invites WHERE _id = 'a'", { n }).data;
        if (row.n !== n) wrong.push(n);
        return row.n;
      }
      const numbers = [...Array(30).keys()];
      const { root, shows } = mount(provide('empty'));
      await shows('empty');
      startTransition(() => root.render(provide(numbers.map((n) => h(Row, { key: n, n })))));
      await shows(numbers.join(''));
      root.unmount();
      return wrong;
    });
    assert.deepEqual(wrongRows, []);
  });

  for (const hook of ['useQuery', 'useSuspenseQuery']) {
    await t.test(`${hook} never shows former rows for an argument that changes faster than its results`, async () => {
      const wrongRows = await tab.run(async (_sdk, hook) => {
        const wrong = [];
        // biome-ignore lint/correctness/noComponentHookFactories: this function travels to the page, and runs once
        function Row({ n }) {
          const [row] = react[hook]("SELECT :n AS n FROM invites WHERE _id = 'b'", { n }).data;
          if (row && row.n !== n) wrong.push(n);
          return row?.n;
        }
        const { root, shows } = mount(null);
        for (let n = 0; n <= 60; n++) {
          react.flushSync(() => root.render(provide(react.createElement(Row, { n })))); // as a keystroke does
          await new Promise((resolve) => setTimeout(resolve, n % 4));
        }
        await shows('60');
        root.unmount();
        return wrong;
      }, hook);
      assert.deepEqual(wrongRows, []);
    });
  }

  await t.test('an argument that only seemed to change with every render identifies its rows again', async () => {
    const wrongRows = await tab.run(async () => {
      const wrong = [];
      let renders = 0;
      // biome-ignore lint/correctness/noComponentHookFactories: this function travels to the page, and runs once
      function Row({ fixed }) {
        const n = fixed ?? ++renders;
        const [row] = react.useQuery("SELECT :n AS n FROM invites WHERE _id = 'b'", { n }).data;
        if (n === -2 && row && row.n !== n) wrong.push(row.n);
        return row && (row.n < 0 ? row.n : 'rows');
      }
      const { root, shows } = mount(null);
      for (const fixed of [undefined, -1, -2]) {
        root.render(provide(react.createElement(Row, { fixed })));
        await shows(String(fixed ?? 'rows'));
        await new Promise((resolve) => setTimeout(resolve, 150));
        react.flushSync(() => root.render(provide(react.createElement(Row, { fixed }))));
      }
      root.unmount();
      return wrong;
    });
    assert.deepEqual(wrongRows, []);
  });

  await t.test('a hidden Activity keeps the state below a provider with a promise', async () => {
    const states = await tab.run(async () => {
      const { createElement: h, Activity, useEffect, useState } = react;
      const seen = new Set();
      let isActive = false;
      // biome-ignore lint/correctness/noComponentHookFactories: this function travels to the page, and runs once
      function Stateful() {
        const [state] = useState({});
        useEffect(() => {
          seen.add(state);
          isActive = true;
          return () => {
            isActive = false;
          };
        }, [state]);
      }
      const { root } = mount(null);
      for (const mode of ['visible', 'hidden', 'visible']) {
        root.render(h(Activity, { mode }, provide(h(Stateful))));
        await until(() => isActive === (mode === 'visible'));
        await new Promise((resolve) => setTimeout(resolve, 50)); // React renders hidden content when it is idle
      }
      root.unmount();
      return seen.size;
    });
    assert.equal(states, 1);
  });
}
