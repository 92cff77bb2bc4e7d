import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { brotliCompressSync } from 'node:zlib';
import { build, createServer } from 'vite';
import { browsers, launch, until } from '../support/harness.mjs';
import { project, readmeExample, serve, temporaryFolder } from '../support/project.mjs';
import { incrementIn, openCounter } from '../support/tabs.mjs';

const DIST = 'node_modules/@ibid/sdk/dist';

/** A project whose page runs the README's example, with the package imported from `specifier`. */
function exampleApp(specifier = '@ibid/sdk') {
  const root = temporaryFolder();
  cpSync(project(), root, { recursive: true });
  writeFileSync(join(root, 'index.html'), '<!doctype html><script type="module" src="./main.js"></script>');
  writeFileSync(join(root, 'main.js'), readmeExample().replace('@ibid/sdk', specifier));
  return root;
}

/** The same project, after a bundler has moved the package's script away from its other files. */
function appWithScriptIn(folder) {
  const root = exampleApp(`./${folder}/sdk.js`);
  cpSync(join(root, DIST, 'index.js'), join(root, folder, 'sdk.js'));
  return root;
}

test("a browser's download does not grow by a quarter without a decision", () => {
  const releasedBytes = 1_183_585; // of 0.5.0
  const decidedBytes = 290_424 + 20_000; // no optimizer of our own, and the safe defaults
  const bytes = ['index.js', 'ibid-worker.js', 'ibid.wasm']
    .map((file) => brotliCompressSync(readFileSync(join(project(), DIST, file))).length)
    .reduce((sum, size) => sum + size);
  assert(
    bytes - decidedBytes < releasedBytes * 1.25,
    `the download has ${bytes} bytes. Undo its growth, or record a decision in docs/internals/decisions/build.md`,
  );
});

for (const name of browsers) {
  test(`hosting the package for ${name}`, async (t) => {
    const runtime = await launch(t, name);

    async function assertExampleRuns(url) {
      const tab = await runtime.tab(url);
      assert.equal(await until(() => tab.log.find((line) => /^Uncaught|Buy milk/.test(line))), 'Buy milk');
      await tab.close();
    }

    async function assertRunsInVite(t, config) {
      const server = await createServer({ ...config, logLevel: 'warn', server: { host: '127.0.0.1', port: 0 } });
      t.after(() => server.close());
      await server.listen();
      await assertExampleRuns(server.resolvedUrls.local[0]);
    }

    await t.test("Vite's development server", (t) => assertRunsInVite(t, { root: exampleApp() }));

    await t.test('a script that is alone in any cache, as Vite 6 and 7 leave it', (t) =>
      assertRunsInVite(t, { root: appWithScriptIn('node_modules/.cache/vite/deps'), base: '/app/' }),
    );

    await t.test('a script that is alone in the default cache, as Vite 5 leaves it', async (t) => {
      await assertExampleRuns(await serve(t, { root: appWithScriptIn('node_modules/.vite/deps') }));
    });

    await t.test('URLs of assets that have no origin, as Next.js writes them', async (t) => {
      const root = exampleApp('./bundle.js');
      const script = readFileSync(join(root, DIST, 'index.js'), 'utf8');
      const bundle = script.replace(/new URL\("\.(.[\w.-]+)", ?import\.meta\.url\)/g, `({ href: '/${DIST}$1' })`);
      writeFileSync(join(root, 'bundle.js'), bundle);
      await assertExampleRuns(await serve(t, { root }));
    });

    await t.test("Vite's build, below a path", async (t) => {
      const root = exampleApp();
      await build({ root, base: '/dist/', logLevel: 'warn' });
      await assertExampleRuns(`${await serve(t, { root })}/dist/`);
    });

    await t.test('another origin', async (t) => {
      const other = await serve(t, { headers: { 'access-control-allow-origin': '*' } });
      await assertExampleRuns(await serve(t, { root: exampleApp(`${other}/${DIST}/index.js`) }));
    });

    await t.test("the page's own thread fetches the Wasm only if its type prevents streaming", async (t) => {
      for (const [type, fetchesOfPage] of [
        ['application/wasm', 0],
        ['application/octet-stream', 1],
      ]) {
        const headers = (path) => (path.endsWith('.wasm') ? { 'content-type': type } : {});
        const tab = await openCounter(await runtime.tab(await serve(t, { headers })), 'streaming');
        assert.equal(await incrementIn(tab), 1);
        const fetched = await tab.run(() => performance.getEntriesByType('resource').map(({ name }) => name));
        assert.equal(fetched.filter((url) => url.endsWith('.wasm')).length, fetchesOfPage, type);
        await tab.close();
      }
    });

    await t.test('a policy that forbids the engine is named', async (t) => {
      for (const [policy, message] of [
        ["script-src 'self'", /wasm-unsafe-eval/],
        ["worker-src 'none'", /worker-src/],
      ]) {
        const tab = await runtime.tab(await serve(t, { headers: { 'content-security-policy': policy } }));
        await assert.rejects(openCounter(tab, 'policy'), { code: 'unsupported', message });
        await tab.close();
      }
    });

    await t.test('an insecure page runs in memory, and is told so', async () => {
      const tab = await openCounter(
        await runtime.tab(runtime.origin.replace('127.0.0.1', 'insecure.test')),
        'insecure',
      );
      assert.equal(await incrementIn(tab), 1);
      await until(() => tab.log.some((line) => line.includes('memory')));
    });

    await t.test('a browser without Wasm GC is told so', async () => {
      const opening = (await runtime.tab()).run(({ Ditto }) => {
        WebAssembly.validate = () => false;
        return Ditto.open();
      });
      await assert.rejects(opening, { code: 'unsupported', message: /garbage collection/ });
    });
  });
}
