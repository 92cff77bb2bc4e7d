// The package under the real test runners, without any configuration. environments.test.mjs has a quick stand-in for them.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { browsers, isNative, launch } from '../support/harness.mjs';
import { addNativePackage, project, sources, temporaryFolder } from '../support/project.mjs';
import { repository } from '../support/react-project.mjs';
import { checkReloadedCopy } from '../support/reload.mjs';
import { pathWithIbid } from '../support/server.mjs';

const LIMIT_MS = 300_000;
const root = temporaryFolder();
const PATH = pathWithIbid();

/** Returns when the program has exited by itself. */
function run(program, ...args) {
  const { NODE_TEST_CONTEXT, ...env } = process.env;
  env.PATH = `${join(root, 'node_modules/.bin')}:${PATH}`;
  const { status, stdout, stderr } = spawnSync(program, args, { cwd: root, env, timeout: 2 * LIMIT_MS });
  assert.equal(status, 0, `${stdout}${stderr}`);
}

const write = (name, text) => writeFileSync(join(root, name), text);
const vitest = (...args) => run('vitest', 'run', `--testTimeout=${LIMIT_MS}`, `--hookTimeout=${LIMIT_MS}`, ...args);

cpSync(join(sources, 'test/support/runners'), root, { recursive: true });
cpSync(join(project('wasm'), 'pair.spec.mjs'), join(root, 'pair.spec.mjs'));
run('npm', 'ci');
cpSync(join(project('wasm'), 'node_modules/@ibid'), join(root, 'node_modules/@ibid'), { recursive: true });
if (isNative) addNativePackage(root);

for (const environment of ['node', 'jsdom', 'happy-dom']) {
  test(`Vitest in ${environment}`, () => vitest('vitest.spec.mjs', 'pair.spec.mjs', `--environment=${environment}`));

  const name = environment === 'happy-dom' ? '@happy-dom/jest-environment' : environment;
  test(`Jest in ${environment}`, () => run('jest', 'jest.spec.cjs', `--env=${name}`, `--testTimeout=${LIMIT_MS}`));
}

test('the tests of the guide pass', () => {
  const pages = ['docs/guide/testing.md', 'docs/reference/testing.md'];
  const guide = pages.map((page) => readFileSync(join(repository, page), 'utf8')).join('');
  for (const [, code] of guide.matchAll(/```jsx?\n(.*?)```/gs)) {
    write(/^\/\/ (\S+)/.exec(code)[1], code);
  }
  vitest('.test.');
});

test("Vite's module runner reloads a module that has opened a database", async (t) => {
  const { createServer } = await import(pathToFileURL(join(root, 'node_modules/vite/dist/node/index.js')));
  write(
    'database.js',
    `import { Ditto, DittoConfig } from '@ibid/sdk';
    export const ditto = await Ditto.open(new DittoConfig('hot', { mode: 'smallPeersOnly' }, ${JSON.stringify(temporaryFolder())}));
    await ditto.store.execute("INSERT INTO loads DOCUMENTS ({'n': 1})");`,
  );
  const vite = await createServer({
    root,
    configFile: false,
    server: { middlewareMode: true, ws: false, watch: null },
  });
  t.after(() => vite.close());
  const { runner } = vite.environments.ssr;
  const first = await runner.import('/database.js');
  runner.clearCache();
  const { ditto } = await runner.import('/database.js');
  assert.notEqual(ditto, first.ditto);
  assert.equal((await ditto.store.execute('SELECT * FROM loads')).items.length, 2);
});

for (const name of browsers) {
  test(`a page in ${name} shares its database with a reloaded copy of the package`, async (t) =>
    checkReloadedCopy(await (await launch(t, name)).tab(), '/node_modules/@ibid/sdk/dist/index.js'));
}
