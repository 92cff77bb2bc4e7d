import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { test } from 'node:test';
import { browsers, launch, serve, temporaryFolder, until } from '../support/harness.mjs';
import { awaitTexts, copyExample, repository, runTool, submit } from '../support/react-project.mjs';
import { Server, startServer } from '../support/server.mjs';

/** Starts examples/tasks, with discovery on loopback only. */
function startTerminal(t, url) {
  const { IBID_JAVA: java, IBID_CLASSPATH: classes } = process.env;
  const program = [
    join(repository, 'examples/tasks/Tasks.java'),
    '--data',
    temporaryFolder(),
    '--server',
    url,
    '--token',
    'dev',
  ];
  const env = { IBID_LAN_INTERFACES: 'lo', IBID_BLUETOOTH_ADAPTER: 'none' };
  const child = spawn(
    java,
    ['-XX:TieredStopAtLevel=1', '--enable-native-access=ALL-UNNAMED', '-cp', classes, ...program],
    { env },
  );
  const exited = once(child, 'exit');
  t.after(() => child.kill('SIGKILL') && exited);
  child.stderr.pipe(process.stderr);
  let output = '';
  child.stdout.on('data', (data) => {
    output += data;
  });
  return { type: (line) => child.stdin.write(`${line}\n`), shows: (text) => until(() => output.includes(text)) };
}

async function rename(tab, title, key = 'Enter') {
  await tab.page.click('.title');
  const input = await tab.page.waitForSelector('[aria-label=Title]');
  await input.evaluate((field) => field.select());
  await input.type(title);
  await input.press(key);
}

test('examples/web', { skip: browsers.length === 0 }, async (t) => {
  const server = await startServer(t, { database: 'tasks' });
  const terminal = startTerminal(t, server.url);
  const sync = await server.link(t);
  const root = copyExample();
  runTool(root, ['vite', 'build'], { VITE_SERVER: sync.url, VITE_TOKEN: 'dev' });
  const origin = await serve(t, { root, headers: { 'cache-control': 'no-store' } });
  const pages = await new Server(Number(new URL(origin).port)).link(t);

  for (const name of browsers) {
    await t.test(`${name} loads and works offline, and shares the list with a terminal`, async (t) => {
      const [milk, bread] = [`Milk for ${name}`, `Bread for ${name}`];
      const tab = await (await launch(t, name)).tab(`${pages.url}/dist/`);
      terminal.type(`add ${milk}`);
      await awaitTexts(tab, '.title', milk);
      await awaitTexts(tab, '[role=status]', 'Online');
      await until(() => tab.page.evaluate(() => navigator.serviceWorker.controller !== null));

      sync.down();
      pages.down();
      await submit(tab, bread);
      await awaitTexts(tab, 'li:has(.pending) .title', bread);
      await tab.reload();
      await awaitTexts(tab, '.title', milk, bread);
      await tab.page.click('li input');
      await awaitTexts(tab, '[role=status]', 'Offline · 2 not synced');
      await tab.page.waitForSelector('summary');

      sync.up();
      pages.up();
      await terminal.shows(`[x] ${milk}`);
      await terminal.shows(`[ ] ${bread}`);
      await awaitTexts(tab, '[role=status]', 'Online');
      await awaitTexts(tab, '.pending, summary');

      await tab.page.click('.remove');
      await awaitTexts(tab, '.title', bread);
      await tab.page.click('.remove');
      await until(async () => (await server.execute('SELECT * FROM tasks WHERE deleted = false')).length === 0);
    });
  }

  await t.test('a first visit is connecting and loading, and never offline or empty', async (t) => {
    await server.execute("INSERT INTO tasks DOCUMENTS ({'_id': 'tea', 'title': 'Tea', 'deleted': false})");
    const tab = await (await launch(t, browsers[0])).tab('about:blank');
    await tab.page.evaluateOnNewDocument(() => {
      globalThis.seen = new Set();
      new MutationObserver(() => {
        for (const each of document.querySelectorAll('[role=status], .hint')) globalThis.seen.add(each.textContent);
      }).observe(document, { subtree: true, childList: true, characterData: true });
    });
    await tab.page.goto(`${pages.url}/dist/`);
    await awaitTexts(tab, '.title', 'Tea');
    const seen = await tab.page.evaluate(() => [...globalThis.seen]);
    const expected = ['Opening…', 'Connecting', 'Loading tasks…', 'Online'];
    assert.deepEqual(
      seen.filter((text) => !expected.includes(text)),
      [],
    );
  });

  await t.test('a rename merges with a tick, and two renames are both offered', async (t) => {
    const tab = await (await launch(t, browsers[0])).tab(`${pages.url}/dist/`);
    await awaitTexts(tab, '.title', 'Tea');
    await rename(tab, 'Discarded', 'Escape');
    await awaitTexts(tab, '.title, [aria-label=Title]', 'Tea');

    sync.down();
    await rename(tab, 'Green tea');
    await awaitTexts(tab, '[role=status]', 'Offline · 1 not synced');
    await server.execute("UPDATE tasks SET done = true, title = 'Black tea' WHERE _id = 'tea'");
    sync.up();
    await awaitTexts(tab, 'li:has(:checked) bdi', 'Black tea', 'Green tea');

    await tab.page.click('.conflict button:last-child');
    await awaitTexts(tab, 'li bdi', 'Black tea');
  });

  await t.test('the list follows each keystroke of a search, also offline', async (t) => {
    const tab = await (await launch(t, browsers[0])).tab(`${pages.url}/dist/`);
    await awaitTexts(tab, '.title', 'Black tea');
    sync.down();
    t.after(() => sync.up());
    await submit(tab, 'Crème brûlée');
    await submit(tab, 'Café crème');
    const box = await tab.page.waitForSelector('[type=search]');

    await box.type('cre');
    await awaitTexts(tab, '.title', 'Crème brûlée', 'Café crème');
    await box.type('me bru');
    await awaitTexts(tab, '.title', 'Crème brûlée');
    await box.type('x');
    await awaitTexts(tab, '.title, main > .hint', 'No task matches.');
    await submit(tab, 'Bread');
    await awaitTexts(tab, '.title', 'Crème brûlée', 'Café crème', 'Bread', 'Black tea');
  });

  await t.test('a wrong token does not pass for being offline', async (t) => {
    runTool(root, ['vite', 'build'], { VITE_SERVER: server.url, VITE_TOKEN: 'wrong' });
    const tab = await (await launch(t, browsers[0])).tab(`${origin}/dist/`);
    await awaitTexts(tab, '[role=status]', 'Login rejected');
  });
});
