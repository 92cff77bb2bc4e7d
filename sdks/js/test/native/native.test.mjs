// Needs IBID_NATIVE_PACKAGE, the path of the packed @ibid/native.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { buildSync } from 'esbuild';
import { FIXTURES, readFixture, readOrders, writeFolder } from '../support/fixtures.mjs';
import { launch, project, temporaryFolder } from '../support/harness.mjs';
import { close, deleteStore, hasNote, open, writeNote } from '../support/storage.mjs';

test('a folder of 0.3.0 opens whole on the native library, and the Wasm then rejects it', async (t) => {
  const runtime = await launch(t, 'node');
  const [tab, wasm] = [await runtime.tab(), await runtime.tab({ host: 'wasm' })];
  const answers = JSON.parse(readFileSync(join(FIXTURES, '0.3.0/answers.json')));
  for (const key of [undefined, 1]) {
    const directory = key ? 'node-encrypted' : 'node-plain';
    await writeFolder(runtime, tab, directory, readFixture(`0.3.0/${directory}`));
    await assert.rejects(tab.run(open, { directory, key: 2 }), { code: /^encryption\// });
    for (const step of [open, writeNote, close, open]) await tab.run(step, { directory, key });
    assert.deepEqual(await tab.run(readOrders), answers[directory]);
    assert.ok(await tab.run(hasNote));
    await tab.run(close);
    await assert.rejects(wasm.run(open, { directory, key }), {
      code: 'store/format',
      message: /install @ibid\/native/,
    });
    await tab.run(deleteStore, { directory });
    assert.ok(!existsSync(join(runtime.directory, directory)));
  }
});

test('instances share a folder, a child process ends, and the process exits after closing', () => {
  const script = `
    import { Ditto, DittoConfig } from '@ibid/sdk';
    import { execFile } from 'node:child_process';
    import { promisify } from 'node:util';
    const open = () => Ditto.open(new DittoConfig('shop', { mode: 'smallPeersOnly' }, process.argv[1]));
    const [first, second] = await Promise.all([open(), open()]);
    await first.store.execute("INSERT INTO cars DOCUMENTS ({'_id': 1})");
    await first.close();
    await promisify(execFile)('true');
    console.log((await second.store.execute('SELECT * FROM cars')).items.length);
    await second.close();`;
  const words = ['--input-type=module', '-e', script, temporaryFolder()];
  assert.equal(execFileSync(process.execPath, words, { cwd: project(), encoding: 'utf8' }), '1\n');
});

const PRINT_FAILURE = `
  const { Ditto, DittoConfig } = require('@ibid/sdk');
  Ditto.open(new DittoConfig('shop', { mode: 'smallPeersOnly' })).catch(({ code, message }) => console.log(code, message));`;

const editManifest = (fields) => (modules) => {
  const file = join(modules, '@ibid/native/package.json');
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file)), ...fields }));
};
const remove = (path) => (modules) => rmSync(join(modules, path), { recursive: true });

for (const [name, damage, expected] of [
  ['of another version', editManifest({ version: '99.0.0' }), /^unsupported .* version 99.0.0, .* same release/],
  ['for another platform', editManifest({ cpu: ['arm64'] }), /^unsupported .* linux-arm64, and this is linux-x64/],
  ['without its library', remove('@ibid/native/libibid.so'), /^unsupported .*libibid.so is missing/],
  ["without Koffi's module", remove('@koromix'), /^unsupported Loading @ibid.native failed: .*Koffi/],
]) {
  test(`a package ${name} fails with the cause, and opens nothing on the Wasm`, () => {
    const cwd = temporaryFolder();
    const modules = join(cwd, 'node_modules');
    cpSync(join(project(), 'node_modules'), modules, { recursive: true });
    damage(modules);
    assert.match(execFileSync(process.execPath, ['-e', PRINT_FAILURE], { cwd, encoding: 'utf8' }), expected);
    assert.deepEqual(readdirSync(cwd), ['node_modules']);
  });
}

test('a CommonJS bundle that contains the SDK fails with the remedy', () => {
  const cwd = temporaryFolder();
  const stdin = { contents: PRINT_FAILURE, resolveDir: project() };
  buildSync({ stdin, bundle: true, platform: 'node', logLevel: 'error', outfile: join(cwd, 'app.cjs') });
  assert.match(execFileSync(process.execPath, ['app.cjs'], { cwd, encoding: 'utf8' }), /must leave @ibid.sdk external/);
});
