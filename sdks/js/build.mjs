// Builds the package in target/npm from src/ and the Wasm in ../../hosts/wasm/target/wasm, packs it, and prints the path of the .tgz.
import { execFileSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

process.chdir(fileURLToPath(new URL('.', import.meta.url)));
const wasm = resolve('../../hosts/wasm/target/wasm');
const out = resolve('target/npm');
const { scripts, devDependencies, ...manifest } = JSON.parse(readFileSync('package.json', 'utf8'));
const tarball = resolve(`target/ibid-sdk-${manifest.version}.tgz`);
const define = { PACKAGE_VERSION: JSON.stringify(manifest.version) };

/** For Jest. Node and bundlers can `require` an ES module, and so have one copy of each class. */
const COMMON_JS = {
  format: 'cjs',
  define: { ...define, 'import.meta.url': 'moduleURL' },
  banner: { js: "'use strict';\nconst moduleURL = require('node:url').pathToFileURL(__filename).href;" },
};

/** Returns the files that went into the bundle. */
async function bundle(entry, name, options) {
  const { metafile } = await build({
    entryPoints: [entry],
    outfile: join(out, 'dist', name),
    bundle: true,
    format: 'esm',
    target: 'es2022',
    metafile: true,
    define,
    alias: { 'ibid-wasm-runtime': join(wasm, 'runtime.js') },
    ...options,
  });
  return Object.keys(metafile.inputs);
}

function copyLicences(inputs) {
  mkdirSync(join(out, 'licenses'));
  for (const name of ['BSD-3-Clause.txt', 'MIT.txt']) {
    copyFileSync(join('../../dev/distribution/src/archive/licenses', name), join(out, 'licenses', name));
  }
  const libraries = inputs.flatMap((input) => input.match(/node_modules\/((?:@[^/]+\/)?[^/]+)/)?.[1] ?? []);
  for (const library of new Set(libraries)) {
    const folder = join('node_modules', library);
    const licence = readdirSync(folder).find((name) => /^licen[cs]e/i.test(name));
    copyFileSync(join(folder, licence), join(out, 'licenses', `${library.replace('@', '').replace('/', '-')}.txt`));
  }
}

if (!existsSync(join(wasm, 'ibid.wasm'))) {
  throw new Error(`${wasm} has no ibid.wasm. Run ./ibid package --npm, which compiles it`);
}
rmSync(out, { recursive: true, force: true });
rmSync(tarball, { force: true });
const inputs = await Promise.all([
  bundle('src/index.ts', 'index.js'),
  bundle('src/react.ts', 'react.js', { external: ['react'] }),
  bundle('src/index.ts', 'index.cjs', COMMON_JS),
  bundle('src/react.ts', 'react.cjs', { format: 'cjs', external: ['react'] }),
  // A classic script without imports starts from any URL, and bundlers copy it unchanged.
  bundle('src/worker/browser.ts', 'ibid-worker.js', { format: 'iife', minify: true }),
  bundle('src/worker/node.ts', 'ibid-node-worker.js', { platform: 'node' }),
]);
copyLicences(inputs.flat());
copyFileSync(join(wasm, 'ibid.wasm'), join(out, 'dist/ibid.wasm'));
copyFileSync('README.md', join(out, 'README.md'));
copyFileSync('../../LICENSE', join(out, 'LICENSE'));
writeFileSync(join(out, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
execFileSync('node_modules/.bin/tsc', ['--noCheck'], { stdio: ['ignore', 2, 2] });
// Before 5.8, TypeScript lets CommonJS import no ES module. The reverse always works.
writeFileSync(join(out, 'types/package.json'), '{ "type": "commonjs" }\n');
execFileSync('npm', ['pack', '--loglevel=error', '--no-update-notifier', '--pack-destination=..'], {
  cwd: out,
});
console.log(tarball);
