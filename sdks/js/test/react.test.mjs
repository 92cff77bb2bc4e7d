import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { build } from 'esbuild';
import { testDittoHooks } from './support/ditto-hooks.mjs';
import { allBrowsers, launch } from './support/harness.mjs';
import { project, sources } from './support/project.mjs';
import { copyExample } from './support/react-project.mjs';
import { testRenders } from './support/react-renders.mjs';

await build({
  stdin: {
    contents: `export { Activity, createElement, StrictMode, Suspense, startTransition, useEffect, useState } from 'react';
      export { flushSync } from 'react-dom';
      export { createRoot } from 'react-dom/client'; export * from '@ibid/sdk/react';`,
    resolveDir: project(),
  },
  nodePaths: [join(sources, 'node_modules')],
  bundle: true,
  format: 'esm',
  outfile: join(project(), 'react.js'),
});

/** Defines `render`, which shows a query under StrictMode, and `shown`, which waits for a text. */
async function prepare({ Ditto }) {
  const {
    createElement: h,
    createRoot,
    StrictMode,
    DittoProvider,
    useQuery,
    useSubscription,
  } = await import('/react.js');
  const element = document.createElement('div');
  const root = createRoot(element);
  // biome-ignore lint/correctness/noComponentHookFactories: this function travels to the page, and runs once
  function Cars({ query = 'SELECT * FROM cars WHERE n = :n', n, priority }) {
    const { data, isLoading, error } = useQuery(query, { n });
    const subscription = useSubscription(query, { n }, { priority });
    renders.push(
      error
        ? `${error.code} ${subscription.error?.code}`
        : `${n}: ${isLoading ? 'loading' : data.map((car) => car._id)}`,
    );
    return renders.at(-1);
  }
  const opening = Ditto.open();
  Object.assign(globalThis, {
    renders: [],
    ditto: await opening,
    shown: (text) => until(() => element.textContent === text),
    render(props, ditto = opening) {
      const provider = { ditto, fallback: 'opening', renderError: (error) => error.message };
      root.render(h(StrictMode, null, h(DittoProvider, provider, h(Cars, props))));
    },
  });
}

test('a server imports the package, and renders the fallback without a database', () => {
  const script = `import '@ibid/sdk';
    import { DittoProvider } from '@ibid/sdk/react';
    import { createElement } from 'react';
    import { renderToString } from 'react-dom/server';
    console.log(renderToString(createElement(DittoProvider, { ditto: null, fallback: 'opening' }, 'open')));`;
  const options = { cwd: copyExample(), encoding: 'utf8', timeout: 300_000 };
  assert.equal(execFileSync(process.execPath, ['--input-type=module', '-e', script], options), 'opening\n');
});

test("only React's server components get the directive 'use client', of which Vite warns", () => {
  const installed = join(project(), 'node_modules/@ibid/sdk');
  const { exports } = JSON.parse(readFileSync(join(installed, 'package.json'), 'utf8'));
  for (const entry of [exports['./react'], exports['./react-ditto']]) {
    const read = (condition) => readFileSync(join(installed, entry[condition]), 'utf8');
    assert.match(read('react-server'), /^'use client';\nexport \{ .*DittoProvider.*useQuery.* \} from/);
    assert.doesNotMatch(read('module'), /use client/);
  }
});

for (const name of allBrowsers) {
  test(`React in ${name}`, async (t) => {
    const tab = await (await launch(t, name)).tab();
    await tab.run(prepare);

    await t.test('a query is live, and keeps its one observer while the arguments are equal', async () => {
      const outcome = await tab.run(async () => {
        render({ n: 1 });
        await shown('1: ');
        const [observer] = ditto.store.observers;
        await ditto.store.execute("INSERT INTO cars DOCUMENTS ({'_id': 'a', 'n': 1}), ({'_id': 'b', 'n': 2})");
        await shown('1: a');
        return [observer.isCancelled, ditto.store.observers.length, ditto.sync.subscriptions.length];
      });
      assert.deepEqual(outcome, [false, 1, 1]);
    });

    await t.test('the subscription follows its priority', () =>
      tab.run(async () => {
        render({ n: 1, priority: 'Bulk' });
        const query = "SELECT * FROM system:sync_subscriptions WHERE priority = 'bulk'";
        await until(async () => (await ditto.store.execute(query)).items.length === 1);
      }),
    );

    await t.test('other arguments never show the former rows', async () => {
      const texts = await tab.run(async () => {
        render({ n: 2n });
        await shown('2: b');
        return [...new Set(renders.filter((text) => text.startsWith('2')))];
      });
      assert.deepEqual(texts, ['2: loading', '2: b']);
    });

    await t.test('a bad query or argument is an error, which the next query clears', () =>
      tab.run(async () => {
        render({ query: 'SELEKT' });
        await shown('query/invalid query/invalid');
        render({ n: () => 1 });
        await shown('query/arguments-invalid query/arguments-invalid');
        render({ n: 1 });
        await shown('1: a');
      }),
    );

    await t.test('the provider shows its fallback and its error, and unmounting cancels everything', () =>
      tab.run(async () => {
        const { promise, reject } = Promise.withResolvers();
        render({}, promise);
        await shown('opening');
        reject(new Error('no space'));
        await shown('no space');
        await until(() => ditto.store.observers.length + ditto.sync.subscriptions.length === 0);
      }),
    );

    await t.test("Ditto's hooks", (t) => testDittoHooks(t, tab));
    await t.test("React's ways of rendering", (t) => testRenders(t, tab));
  });
}
