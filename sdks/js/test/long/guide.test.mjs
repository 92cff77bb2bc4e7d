import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createWebhook } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { createServer } from 'vite';
import { browsers, launch } from '../support/harness.mjs';
import { awaitTexts, copyExample, repository, runTool, submit } from '../support/react-project.mjs';
import { listen, startServer } from '../support/server.mjs';

const page = (path) => readFileSync(join(repository, path), 'utf8');
const guide = page('docs/guide/web.md');
const frameworks = page('docs/guide/frameworks.md');
const block = (text, language, number = 1) => text.split(`\`\`\`${language}\n`)[number].split('```')[0];

/** Does what that of Vite's template does. */
const MAIN = `import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import App from './App';
createRoot(document.querySelector('main')!).render(<StrictMode><App /></StrictMode>);`;

/** Continues the guide's database in Node. */
const NODE_APP = `const observer = ditto.store.registerObserver('SELECT * FROM notes', ({ items }) => console.log(\`\${items.length} notes\`));

const photo = await ditto.store.newAttachment(new Blob(['pixels']), { name: 'cat.jpg' });
const written = await ditto.store.execute('INSERT INTO notes DOCUMENTS (:note)', { note: { _id: { team: 'red', id: 'cat' }, text: 'A cat', photo } });
await ditto.sync.whenSyncedToServer(written.commitID);

const { items } = await ditto.store.execute("SELECT photo FROM notes WHERE _id.id = 'cat'");
const fetched = await ditto.store.fetchAttachment(items[0].value.photo);
console.log(\`\${fetched.metadata.name} has \${(await fetched.data()).length} bytes\`);

observer.cancel();
await ditto.close();
`;

const PICTURE = 'R0lGODlhAQABAAAAACH5BAEKAAEALAAAAAABAAEAAAICTAEAOw==';

/** Grants what examples/logins grants to team red. */
async function admitTeamRed(request, response) {
  const { token } = await json(request);
  const ownTeam = ["_id.team == 'red'"];
  const rules = { everything: false, queriesByCollection: { notes: ownTeam, photos: ownTeam } };
  const permissions = { read: rules, write: rules };
  response.end(JSON.stringify({ authenticated: true, userID: token, expirationSeconds: 3600, permissions }));
}

test('the code of the guide syncs two browsers and Node, and then a photo between two users', {
  skip: browsers.length === 0,
}, async (t) => {
  const link = await (await startServer(t, { database: 'notes' })).link(t);
  const database = block(guide, 'ts')
    .replace(/http:[^']+/, link.url)
    .replace('PASTE_TOKEN', 'dev');
  const root = copyExample();
  rmSync(join(root, 'src'), { recursive: true });
  mkdirSync(join(root, 'src'));
  const files = {
    'src/style.css': '',
    'src/database.ts': database,
    'src/App.tsx': block(guide, 'tsx'),
    'src/Photos.tsx': block(frameworks, 'tsx'),
    'src/main.tsx': MAIN,
    'node.js': database + NODE_APP,
  };
  for (const [name, code] of Object.entries(files)) {
    writeFileSync(join(root, name), code);
  }
  runTool(root, ['tsc']);
  const vite = await createServer({
    root,
    configFile: false,
    logLevel: 'warn',
    server: { host: '127.0.0.1', port: 0, hmr: false, watch: null },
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

  const webhook = `team=http://127.0.0.1:${await listen(t, createWebhook(admitTeamRed))}/login`;
  const { url } = await startServer(t, { database: 'notes', args: ['--auth-webhook', webhook] });
  writeFileSync(
    join(root, 'src/database.ts'),
    block(guide, 'ts', 2)
      .replace(/http:[^']+/, url)
      .replace("'staff'", "'team'"),
  );
  const app = block(guide, 'tsx').replace('<Notes />', '<Notes /><Photos />');
  writeFileSync(join(root, 'src/App.tsx'), `import { Photos } from './Photos';\n${app}`);
  writeFileSync(join(root, 'photo.gif'), PICTURE, 'base64');
  runTool(root, ['tsc']);
  vite.moduleGraph.invalidateAll();
  for (const [user, tab] of Object.entries({ ann, ben })) {
    tab.page.once('dialog', (dialog) => dialog.accept(user));
    await tab.reload();
  }
  await submit(ann, 'for the team');
  await awaitTexts(ben, 'li', 'for the team');
  await (await ann.page.waitForSelector('input[type=file]')).uploadFile(join(root, 'photo.gif'));
  await ben.page.waitForFunction(() => document.querySelector('img')?.naturalWidth === 1, { polling: 50 });
});
