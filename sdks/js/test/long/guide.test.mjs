import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { createServer } from 'vite';
import { browsers, launch } from '../support/harness.mjs';
import { awaitTexts, copyExample, repository, runTool, submit } from '../support/react-project.mjs';
import { startServer } from '../support/server.mjs';

const guide = readFileSync(join(repository, 'docs/guide/web.md'), 'utf8');
const block = (language) => guide.split(`\`\`\`${language}\n`)[1].split('```')[0];

/** Does what that of Vite's template does. */
const MAIN = `import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import App from './App';
createRoot(document.querySelector('main')!).render(<StrictMode><App /></StrictMode>);`;

test('the code of the guide syncs two browsers and Node', { skip: browsers.length === 0 }, async (t) => {
  const link = await (await startServer(t, { database: 'notes' })).link(t);
  const database = block('ts')
    .replace(/http:[^']+/, link.url)
    .replace('open-sesame', 'dev');
  const root = copyExample();
  rmSync(join(root, 'src/TaskRow.tsx'));
  const files = {
    'src/database.ts': database,
    'src/App.tsx': block('tsx'),
    'src/main.tsx': MAIN,
    'node.js': database + block('js'),
  };
  for (const [name, code] of Object.entries(files)) {
    writeFileSync(join(root, name), code);
  }
  runTool(root, ['tsc']);
  const vite = await createServer({
    root,
    configFile: false,
    logLevel: 'warn',
    server: { host: '127.0.0.1', port: 0 },
  });
  t.after(() => vite.close());
  await vite.listen();
  const open = async (name) => (await launch(t, name)).tab(vite.resolvedUrls.local[0]);
  const [ann, ben] = [await open(browsers[0]), await open(browsers.at(-1))];

  await submit(ann, 'online');
  await awaitTexts(ben, 'li', 'online');
  link.down();
  await submit(ben, 'offline');
  await awaitTexts(ben, 'li', 'online', 'offline');
  await ben.reload();
  await awaitTexts(ben, 'li', 'online', 'offline');
  link.up();
  await awaitTexts(ann, 'li', 'online', 'offline');

  const { stdout } = await promisify(execFile)(process.execPath, ['node.js'], { cwd: root, timeout: 300_000 });
  assert.match(stdout, /cat.jpg has 6 bytes/);
  await awaitTexts(ann, 'li', 'online', 'offline', 'A cat');
});
