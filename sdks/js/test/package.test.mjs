import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { listApi } from './support/declarations.mjs';
import { FIXTURES } from './support/fixtures.mjs';
import { launch, onlyWasm } from './support/harness.mjs';
import { project, readmeExample, sources } from './support/project.mjs';

/** Returns when the program has exited by itself. */
const run = (program, ...args) => execFileSync(program, args, { cwd: project(), encoding: 'utf8', timeout: 300_000 });

test("the README's example runs, and its process exits", () => {
  assert.match(run(process.execPath, '--input-type=module', '-e', readmeExample()), /Buy milk/);
});

test('require works, and a process that never closes its database exits after its last call', () => {
  const script = `require('@ibid/sdk').Ditto.openSync().store.execute('SELECT * FROM a').then(() => console.log('answered'))`;
  assert.match(run(process.execPath, '-e', script), /answered/);
});

test('require and import give the same classes', () => {
  const script = "import('@ibid/sdk').then(({ Ditto }) => console.log(Ditto === require('@ibid/sdk').Ditto))";
  assert.match(run(process.execPath, '-e', script), /true/);
});

test('a loader that cannot require an ES module, such as Jest, gets CommonJS', () => {
  const script = "require('@ibid/sdk').Ditto.open().then(() => console.log('opened'))";
  assert.match(run(process.execPath, '--no-experimental-require-module', '-e', script), /opened/);
});

test('the log goes to standard error, and leaves standard output to the program', () => {
  const script = `const { Logger } = require('@ibid/sdk');
    Logger.minimumLogLevel = 'Verbose';
    for (const level of ['Error', 'Warning', 'Info', 'Debug', 'Verbose']) Logger.log(level, 'a line');`;
  const { stdout, stderr } = spawnSync(process.execPath, ['-e', script], { cwd: project(), encoding: 'utf8' });
  assert.equal(stdout, '');
  assert.equal(stderr.match(/a line/g).length, 5);
});

test('an old Node is named', () => {
  const script = `Object.defineProperty(process.versions, 'node', { value: '20.9.0' });
    delete process.getBuiltinModule;
    require('@ibid/sdk').Ditto.open().catch((error) => console.log(error.message))`;
  assert.match(run(process.execPath, '-e', script), /needs Node 26 or newer, and this is 20.9.0/);
});

test('Node 25 is refused', () => {
  const script = `Object.defineProperty(process.versions, 'node', { value: '25.9.0' });
    require('@ibid/sdk').Ditto.open().catch((error) => console.log(error.message))`;
  assert.match(run(process.execPath, '-e', script), /needs Node 26 or newer, and this is 25.9.0/);
});

for (const runtime of ['bun', 'deno']) {
  test(`${runtime} may report an older Node`, () => {
    const script = `Object.defineProperties(process.versions, { node: { value: '24.3.0' }, ${runtime}: { value: '1.0.0' } });
      console.log(require('@ibid/sdk').Ditto.isEnvironmentSupported())`;
    assert.match(run(process.execPath, '-e', script), /true/);
  });
}

test('a Node without WebAssembly is told so', () => {
  const script = "require('@ibid/sdk').Ditto.open().catch((error) => console.log(error.code, error.message))";
  assert.match(run(process.execPath, '--jitless', '-e', script), /unsupported .* needs WebAssembly .*--jitless/);
});

test('the types keep the API of 0.6.0', () => {
  const present = new Set(listApi(join(project(), 'node_modules/@ibid/sdk/types')));
  const released = readFileSync(join(FIXTURES, '0.6.0/api.txt'), 'utf8').trimEnd().split('\n');
  assert.deepEqual(
    released.filter((line) => !present.has(line)),
    [],
  );
});

test('the API reference covers each entry point', () => {
  const read = (file) => JSON.parse(readFileSync(join(sources, file), 'utf8'));
  const types = Object.values(read('package.json').exports).flatMap((entry) => entry.types ?? []);
  const entryPoints = types.map((file) => file.replace('./types/', 'src/').replace('.d.ts', '.ts'));
  assert.deepEqual(read('typedoc.json').entryPoints.sort(), entryPoints.sort());
});

test("the example of the manual's reference runs", () => {
  const reference = readFileSync(join(sources, '../../docs/reference/javascript.md'), 'utf8');
  assert.match(run(process.execPath, '--input-type=module', '-e', /```js\n(.*?)```/s.exec(reference)[1]), /blue/);
});

test('the types have no generic typed array, which TypeScript before 5.7 rejects', () => {
  const reached = run(join(sources, 'node_modules/.bin/tsc'), '--listFilesOnly', 'ditto-app.ts');
  for (const file of reached.match(/.*@ibid.*/g)) {
    assert.doesNotMatch(readFileSync(file, 'utf8'), /[^`]Uint8Array</, file);
  }
});

test('the package has the licences of what it bundles, and no path of the build', () => {
  const installed = join(project(), 'node_modules/@ibid/sdk');
  assert.ok(readdirSync(installed).includes('LICENSE'));
  assert.ok(readdirSync(join(installed, 'licenses')).includes('noble-curves.txt'));
  for (const file of readdirSync(join(installed, 'dist'))) {
    assert.ok(!readFileSync(join(installed, 'dist', file)).includes(sources), file);
  }
});

test('the types resolve for a bundler without the types of Node, and for Node without those of browsers', () => {
  writeFileSync(join(project(), 'app.ts'), `${readmeExample()}\n// @ts-expect-error\nditto.store.execute(1);`);
  const tsc = (...args) =>
    run(join(sources, 'node_modules/.bin/tsc'), '--noEmit', '--strict', ...args, 'app.ts', 'ditto-app.ts');
  assert.equal(tsc('--module', 'esnext', '--moduleResolution', 'bundler', '--lib', 'es2022,dom'), '');
  const nodeTypes = ['--types', 'node', '--typeRoots', join(sources, 'node_modules/@types')];
  assert.equal(tsc('--module', 'nodenext', '--lib', 'es2022', ...nodeTypes), '');
  writeFileSync(join(project(), 'app.cts'), "export { Ditto } from '@ibid/sdk';");
  assert.equal(tsc('--module', 'node16', '--skipLibCheck', 'app.cts'), '');
});

test('opening and closing in Node', async (t) => {
  const tab = await (await launch(t, 'node')).tab();

  await t.test('init reports a file that is not Wasm, and can be called again', async () => {
    await assert.rejects(
      tab.run(({ init }) => init({ webAssemblyModule: new Response('<html>') })),
      /is not WebAssembly/,
    );
    await tab.run(({ init }) => init());
  });

  await t.test('a bad configuration is named', async () => {
    const open = (...args) => tab.run(({ Ditto, DittoConfig }, args) => Ditto.open(new DittoConfig(...args)), args);
    await assert.rejects(open(null, { mode: 'smallPeersOnly' }), /config.databaseID/);
    await assert.rejects(open('a', { mode: 'cloud' }), /config.connect.mode .* "cloud"/);
    await assert.rejects(open('a', { mode: 'server' }), /config.connect.url/);
    await assert.rejects(open('a/b', { mode: 'smallPeersOnly' }), /invalid database id "a\/b"/);
  });

  await t.test('close finishes the calls in flight, rejects later ones, and is awaited by the next open', async () => {
    const outcome = await tab.run(async ({ Ditto }) => {
      await Ditto.openSync().close();
      const first = Ditto.openSync();
      first.store.execute("INSERT INTO notes DOCUMENTS ({'_id': 1})");
      first.close();
      const second = await Ditto.open();
      const late = await first.store.execute('SELECT * FROM notes').catch((error) => error.code);
      return { late, notes: (await second.store.execute('SELECT * FROM notes')).items.length };
    });
    assert.deepEqual(outcome, { late: 'store/closed', notes: 1 });
  });

  await t.test(
    'a worker thread that ends is replaced, and its writes are applied once',
    onlyWasm('a worker'),
    async () => {
      const n = await tab.run(async ({ Ditto, DittoConfig }) => {
        const worker = new Promise((resolve) => process.once('worker', resolve));
        const { store } = await Ditto.open(new DittoConfig('crash', { mode: 'smallPeersOnly' }));
        await store.execute("INSERT INTO counters DOCUMENTS ({'_id': 1, 'n': 0})");
        const writes = Array.from({ length: 200 }, () => store.execute('UPDATE counters SET n = n + 1'));
        await writes[0];
        await (await worker).terminate();
        await Promise.all(writes);
        return (await store.execute('SELECT * FROM counters')).items[0].value.n;
      });
      assert.equal(n, 200);
    },
  );
});
