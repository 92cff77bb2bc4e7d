// Builds @ibid/react-native from src/ and react-native/, in the folder that the argument names. ./ibid package --react-native adds the jars.
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const out = resolve(process.argv[2]);
process.chdir(fileURLToPath(new URL('.', import.meta.url)));
const read = (file) => JSON.parse(readFileSync(file, 'utf8'));
const { version } = read('package.json');

/** As in Metro, a file `name.android.ts` takes the place of `name.ts`. */
const androidFiles = {
  name: 'android',
  setup: ({ onResolve }) =>
    onResolve({ filter: /^\..*\.ts$/ }, ({ resolveDir, path }) => {
      const variant = resolve(resolveDir, path.replace(/ts$/, 'android.ts'));
      return existsSync(variant) ? { path: variant } : undefined;
    }),
};

rmSync(out, { recursive: true, force: true });
await build({
  absWorkingDir: process.cwd(),
  entryPoints: { index: 'src/react-native.ts', react: 'src/react.ts', 'react-ditto': 'src/react-ditto.ts' },
  outdir: join(out, 'dist'),
  bundle: true,
  splitting: true,
  format: 'esm',
  target: 'es2022',
  external: ['react', 'react-native'],
  define: { PACKAGE_VERSION: JSON.stringify(version) },
  inject: ['src/react-native/globals.ts'],
  plugins: [androidFiles],
});
execFileSync('node_modules/.bin/tsc', ['--noCheck', '--outDir', join(out, 'types')], { stdio: ['ignore', 2, 2] });
for (const name of ['README.md', 'app.plugin.js', 'android/build.gradle', 'android/src']) {
  cpSync(join('react-native', name), join(out, name), { recursive: true });
}
cpSync('../../LICENSE', join(out, 'LICENSE'));
cpSync('node_modules/cborg/LICENSE', join(out, 'licenses/cborg.txt'));
const { name, ...manifest } = read('react-native/package.json');
writeFileSync(join(out, 'package.json'), `${JSON.stringify({ name, version, ...manifest }, null, 2)}\n`);
