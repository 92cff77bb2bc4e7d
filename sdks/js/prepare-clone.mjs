// npm packs the root of a repository that it installs from a git URL. So this script builds the package, and makes the root look like it.
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';

const BUILT = 'sdks/js/target/npm';
const files = ['dist', 'licenses', 'types'];

const build = spawnSync('./ibid', ['package', '--npm', '--out', '.ibid/npm'], { stdio: 'inherit' });
if (build.status !== 0) {
  const remedy = build.error ? `It builds only on Linux or macOS (${build.error.message})` : 'Fix the error above';
  console.error(`error: Ibid's npm package was not built. ${remedy}, or install the .tgz of a release`);
  process.exit(1);
}
for (const folder of files) {
  cpSync(`${BUILT}/${folder}`, folder, { recursive: true });
}
const manifest = JSON.parse(readFileSync(`${BUILT}/package.json`, 'utf8'));
writeFileSync('package.json', `${JSON.stringify({ ...manifest, files }, null, 2)}\n`);
