// The tests of @ibid/sdk/react-ditto. They share the browser of react.test.mjs.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { build } from 'esbuild';
import { project, sources } from './project.mjs';

const installed = join(project(), 'node_modules/@ibid/sdk');

// The page has loaded the SDK already, so the bundle lies beside it and imports it.
await build({
  stdin: {
    contents: `export { createElement, StrictMode } from 'react'; export { createRoot } from 'react-dom/client'; export * from '@ibid/sdk/react-ditto';`,
    resolveDir: project(),
  },
  nodePaths: [join(sources, 'node_modules')],
  bundle: true,
  format: 'esm',
  external: [join(installed, 'dist/index.js')],
  outfile: join(installed, 'dist/hooks.js'),
});

/** Defines `mount`, which renders a hook under StrictMode, and keeps its latest result in `result`. */
async function prepare({ Ditto, DittoConfig }) {
  const { createElement: h, createRoot, StrictMode, ...hooks } = await import('/node_modules/@ibid/sdk/dist/hooks.js');
  let root;
  // biome-ignore lint/correctness/noComponentHookFactories: this function travels to the page, and runs once
  function Probe({ useHook }) {
    globalThis.result = useHook();
    return null;
  }
  const open = (directory) => Ditto.open(new DittoConfig('demo', { mode: 'smallPeersOnly' }, directory));
  Object.assign(globalThis, {
    hooks,
    both: await Promise.all([open('a'), open('b')]),
    ids: () => result?.items?.map((item) => item.value._id).join(),
    mount(useHook, setup = () => both, Provider = hooks.DittoProvider) {
      root?.unmount();
      Object.assign(globalThis, { result: undefined, states: [] });
      const children = ({ loading, error }) => {
        states.push(error?.message ?? (loading ? 'loading' : 'ready'));
        return h(Probe, { useHook });
      };
      root = createRoot(document.createElement('div'));
      root.render(h(StrictMode, null, h(Provider, { setup }, children)));
    },
  });
}

export async function testDittoHooks(t, tab) {
  await tab.run(prepare);

  await t.test('setup runs once, and useDitto finds each instance by its directory', async () => {
    const outcome = await tab.run(async () => {
      let setups = 0;
      mount(
        () => [hooks.useDitto(), hooks.useDitto('b'), hooks.useDitto('c')],
        () => ++setups && both,
      );
      await until(() => result?.every(({ loading }) => !loading));
      return [setups, [...new Set(states)], result.map(({ ditto }) => both.indexOf(ditto)), result[2].error.message];
    });
    const missing = "The provider's setup has returned no Ditto with the persistence directory c";
    assert.deepEqual(outcome, [1, ['loading', 'ready'], [0, 1, -1], missing]);
  });

  await t.test('useQuery is live, subscribes unless it is local, and can be reset', async () => {
    const outcome = await tab.run(async () => {
      const [{ store, sync }] = both;
      mount(() => hooks.useQuery('SELECT * FROM cars WHERE n = :n', { queryArguments: { n: 1 }, priority: 'High' }));
      await store.execute("INSERT INTO cars DOCUMENTS ({'_id': 'x', 'n': 1}), ({'_id': 'y', 'n': 2})");
      await until(() => ids() === 'x');
      const urgent = "SELECT * FROM system:sync_subscriptions WHERE priority = 'high'";
      await until(async () => (await store.execute(urgent)).items.length === 1);
      const { syncSubscription, reset } = result;
      await reset();
      await until(() => ids() === 'x' && result.syncSubscription === sync.subscriptions[0]);
      const subscribed = [syncSubscription.isCancelled, sync.subscriptions.length, result.isLoading];
      mount(() => hooks.useQuery('SELECT * FROM cars ORDER BY n DESC', { localOnly: true }));
      await until(() => ids() === 'y,x');
      return [...subscribed, sync.subscriptions.length, store.observers.length];
    });
    assert.deepEqual(outcome, [true, 1, false, 0, 1]);
  });

  await t.test('useQuery shows live items if an argument changes with every render, and names it', async () => {
    tab.log.length = 0;
    const outcome = await tab.run(async () => {
      const [{ store, sync }] = both;
      let renders = 0;
      mount(() => hooks.useQuery('SELECT * FROM vans WHERE :now > 0', { queryArguments: { now: ++renders } }));
      await until(() => result?.isLoading === false);
      await store.execute("INSERT INTO vans DOCUMENTS ({'_id': 'v'})");
      await until(() => ids() === 'v');
      await until(async () => {
        const before = renders;
        await new Promise((resolve) => setTimeout(resolve, 300));
        return renders === before;
      });
      return [renders < 200, store.observers.length, sync.subscriptions.length];
    });
    assert.deepEqual(outcome, [true, 1, 1]);
    assert.match(tab.log.join(), /the argument :now changed with every render/);
  });

  await t.test('a rejected subscription, a bad query and a failed setup are errors', () =>
    tab.run(async () => {
      const errors = [];
      const onError = (error) => errors.push(error);
      mount(() => hooks.useQuery('SELECT * FROM cars ORDER BY n', { onError }));
      await until(() => ids() === 'x,y' && result.error && errors.includes(result.error));
      mount(() => hooks.useQuery('SELEKT', { onError }));
      await until(() => result?.error?.code === 'query/invalid' && !result.isLoading);
      mount(
        () => hooks.useQuery('SELECT * FROM cars', { onError }),
        () => Promise.reject(new Error('no space')),
      );
      await until(() => result?.error?.message === 'no space' && states.at(-1) === 'no space');
    }),
  );

  await t.test('useExecuteQuery merges its arguments, and reports a failure without rejecting', async () => {
    const outcome = await tab.run(async () => {
      const params = { queryArguments: { id: 'default', n: 3 }, persistenceDirectory: 'b' };
      mount(() => hooks.useExecuteQuery("INSERT INTO cars DOCUMENTS ({'_id': :id, 'n': :n})", params));
      const [execute] = await until(() => result);
      await execute({ id: 'z' });
      await until(() => result[1].mutatedDocumentIDs?.[0] === 'z');
      const errors = [];
      await execute({ id: 'z' }, (error) => errors.push(error));
      await until(() => result[1].error === errors[0] && !result[1].items);
      result[1].reset();
      await until(() => result[1].error === null && result[1].ditto === both[1]);
      return (await both[1].store.execute('SELECT * FROM cars')).items.map((item) => item.value);
    });
    assert.deepEqual(outcome, [{ _id: 'z', n: 3 }]);
  });

  await t.test('the lazy provider opens only what a hook names, once', async () => {
    const paths = await tab.run(async () => {
      const paths = [];
      mount(
        () => hooks.useQuery('SELECT * FROM cars', { persistenceDirectory: 'b' }),
        async (path) => paths.push(path) && both[1],
        hooks.DittoLazyProvider,
      );
      await until(() => ids() === 'z' && states.at(-1) === 'ready');
      return paths;
    });
    assert.deepEqual(paths, ['b']);
  });
}
