// A user's project with the packed package, and a web server for it.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { delimiter, extname, join } from 'node:path';

const TYPES = {
  '.css': 'text/css',
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript',
  '.mjs': 'text/javascript',
  '.svg': 'image/svg+xml',
  '.wasm': 'application/wasm',
};

export const sources = join(import.meta.dirname, '../..');
export const { version } = JSON.parse(readFileSync(join(sources, 'package.json'), 'utf8'));
export const tarball = join(sources, `target/ibid-sdk-${version}.tgz`);

/** The packed `@ibid/native`, from IBID_NATIVE_PACKAGE. With it, Node runs on the native library unless a test asks for the Wasm. */
const nativeTarball = process.env.IBID_NATIVE_PACKAGE;
export const isNative = Boolean(nativeTarball);

const scratch = mkdtempSync(join(tmpdir(), 'ibid-web-'));
process.on('exit', () => rmSync(scratch, { recursive: true, force: true, maxRetries: 10 }));
const projects = {};

/** A new folder that is deleted when the process exits. */
export function temporaryFolder() {
  return mkdtempSync(join(scratch, 't'));
}

/** The folder of a new project in which npm has installed the package. The tests of one file share it. */
export function project(host = isNative ? 'native' : 'wasm') {
  if (!projects[host]) {
    const cwd = temporaryFolder();
    cpSync(join(import.meta.dirname, 'project'), cwd, { recursive: true });
    const quiet = [
      '--offline',
      '--no-audit',
      '--no-update-notifier',
      '--legacy-peer-deps',
      `--cache=${temporaryFolder()}`,
    ];
    execFileSync('npm', ['install', ...quiet, tarball], { cwd });
    if (host === 'native') addNativePackage(cwd);
    projects[host] = cwd;
  }
  return projects[host];
}

/** Installs `@ibid/native` without a registry. */
export function addNativePackage(root) {
  const folder = join(root, 'node_modules/@ibid/native');
  mkdirSync(folder, { recursive: true });
  execFileSync('tar', ['-xzf', nativeTarball, '--strip-components=1', '-C', folder]);
  for (const name of ['koffi', '@koromix']) {
    cpSync(join(sources, 'node_modules', name), join(root, 'node_modules', name), { recursive: true });
  }
}

/** Serves the folder `root` until the test `t` ends, and returns the origin. `headers` may be a function of the path. */
export async function serve(t, { root = project(), headers = {} } = {}) {
  const server = createServer(async (request, response) => {
    const path = new URL(request.url, 'http://localhost').pathname.replace(/\/$/, '/index.html');
    const body = await readFile(join(root, path)).catch(() => undefined);
    response.writeHead(body || path === '/favicon.ico' ? 200 : 404, {
      'content-type': TYPES[extname(path)] ?? 'application/octet-stream',
      ...(typeof headers === 'function' ? headers(path) : headers),
    });
    response.end(body);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${server.address().port}`;
}

/** Serves a copy of the project. `edit` replaces a script of the package with a function of its original. */
export async function deployableSite(t) {
  const root = temporaryFolder();
  cpSync(project(), root, { recursive: true });
  const edit = (script, change) => {
    const path = join('node_modules/@ibid/sdk/dist', script);
    writeFileSync(join(root, path), change(readFileSync(join(project(), path), 'utf8')));
  };
  return { origin: await serve(t, { root }), edit };
}

export function findProgram(...names) {
  const folders = process.env.PATH.split(delimiter);
  const found = names.flatMap((name) => folders.map((folder) => join(folder, name))).find(existsSync);
  if (!found) {
    throw new Error(`${names[0]} is not on the PATH`);
  }
  return found;
}

/** The script in the installed README. It prints "Buy milk". */
export function readmeExample() {
  return readFileSync(join(project(), 'node_modules/@ibid/sdk/README.md'), 'utf8').match(/```js\n(.*?)```/s)[1];
}
