import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { test } from 'node:test';
import { browsers, launch, serve, temporaryFolder, until } from '../support/harness.mjs';
import { awaitTexts, repository, submit } from '../support/react-project.mjs';
import { Server, startServer } from '../support/server.mjs';
import { newApp, run, TEMPLATES } from '../support/web-templates.mjs';

const READ_ONLY = {
  read: { everything: true, queriesByCollection: {} },
  write: { everything: false, queriesByCollection: {} },
};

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

for (const template of TEMPLATES) {
  test(`the template ${template}`, { skip: browsers.length === 0 }, async (t) => checkApp(t, await newApp(template)));
}

/** The steps share a server, and each continues with the tasks of the previous one. */
async function checkApp(t, root) {
  await t.test('its own tests pass', () => run(root, ['npm', 'test']));

  const args = ['--schema', join(root, 'schema.dql')];
  const server = await startServer(t, { database: 'tasks', args, permissions: READ_ONLY });
  const terminal = startTerminal(t, server.url);
  const sync = await server.link(t);
  const build = (env) => run(root, ['node_modules/.bin/vite', 'build'], env);
  build({ VITE_SERVER: sync.url, VITE_TOKEN: 'dev' });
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
      await awaitTexts(tab, '.title', bread, milk);
      await tab.page.click('li:last-child input');
      await awaitTexts(tab, '[role=status]', 'Offline · 2 not synced');
      await tab.page.waitForSelector('summary');

      sync.up();
      pages.up();
      await terminal.shows(`[x] ${milk}`);
      await terminal.shows(`[ ] ${bread}`);
      await awaitTexts(tab, '[role=status]', 'Online');
      await awaitTexts(tab, '.pending, summary');

      await tab.page.click('.remove');
      await awaitTexts(tab, '.title', milk);
      await tab.page.click('.remove');
      await until(async () => (await server.execute('SELECT * FROM tasks WHERE deleted = false')).length === 0);
    });
  }

  const browser = await launch(t, browsers[0]);
  const tab = await browser.tab('about:blank');

  await t.test('a first visit is connecting and loading, and never offline or empty', async () => {
    await server.execute("INSERT INTO tasks DOCUMENTS ({'_id': 'tea', 'title': 'Tea'})");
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

  await t.test('Chromium can install the app', { skip: browser.name !== 'chromium' }, async () => {
    const session = await tab.page.createCDPSession();
    assert.deepEqual(await session.send('Page.getInstallabilityErrors'), { installabilityErrors: [] });
  });

  await t.test('a rename merges with a tick, and two renames are both offered', async () => {
    await awaitTexts(tab, '.title', 'Tea');
    await rename(tab, 'Discarded', 'Escape');
    await awaitTexts(tab, '.title, [aria-label=Title]', 'Tea');
    await rename(tab, ' ');
    await awaitTexts(tab, '.title, [aria-label=Title]', 'Tea');

    // A reload sets the hybrid clocks ahead by their lease. The later rename is sure to win only after that time.
    const [{ titles }] = await server.execute("SELECT siblings(title) AS titles FROM tasks WHERE _id = 'tea'");
    await until(() => new Date() > new Date(titles[0].time));

    sync.down();
    await rename(tab, 'Green tea');
    await awaitTexts(tab, '[role=status]', 'Offline · 1 not synced');
    await server.execute("UPDATE tasks SET done = true, title = 'Black tea' WHERE _id = 'tea'");
    sync.up();
    await awaitTexts(tab, 'li:has(:checked) bdi', 'Black tea', 'Green tea');

    await tab.page.click('.conflict button:last-child');
    await awaitTexts(tab, 'li bdi', 'Black tea');
  });

  await t.test('typing beside a remote edit keeps each character, the caret and the other field', async () => {
    const storedTea = async () => (await server.execute("SELECT title, done FROM tasks WHERE _id = 'tea'"))[0];
    await awaitTexts(tab, '[role=status]', 'Online');
    await tab.page.click('.title');
    const input = await tab.page.waitForSelector('[aria-label=Title]:focus');
    await input.evaluate((field) => field.setSelectionRange(6, 6));

    await tab.page.keyboard.type('and ');
    await Promise.all([
      tab.page.keyboard.type('very ', { delay: 30 }),
      server.execute("UPDATE tasks SET done = false, title = 'Chai' WHERE _id = 'tea'"),
    ]);
    await tab.page.waitForSelector('[aria-label="Done: Chai"]:not(:checked)');
    await tab.page.keyboard.type('<b> ');

    const title = 'Black and very <b> tea';
    assert.deepEqual(await input.evaluate((field) => [field.value, field.selectionStart]), [title, 19]);
    await tab.page.keyboard.press('Enter');
    await awaitTexts(tab, '.title:focus, [aria-label=Title]', title);
    await until(async () => (await storedTea()).title !== 'Chai');
    assert.deepEqual(await storedTea(), { title, done: false });
    await awaitTexts(tab, '.conflict bdi', 'Chai');
    await tab.page.click('.conflict button:last-child');
    await awaitTexts(tab, '.conflict');
    await rename(tab, 'Black tea');
  });

  await t.test('the list follows each keystroke of a search, also offline', async (t) => {
    await awaitTexts(tab, '.title', 'Black tea');
    sync.down();
    t.after(() => sync.up());
    await submit(tab, 'Crème brûlée');
    await submit(tab, 'Café crème');
    const box = await tab.page.waitForSelector('[type=search]');

    await box.type('cre');
    await awaitTexts(tab, '.title', 'Café crème', 'Crème brûlée');
    await box.type('me bru');
    await awaitTexts(tab, '.title', 'Crème brûlée');
    await box.type('x');
    await awaitTexts(tab, '.title, main > .hint', 'No task matches.');
    await submit(tab, 'Bread');
    await awaitTexts(tab, '.title', 'Black tea', 'Bread', 'Café crème', 'Crème brûlée');
  });

  await t.test('a growing list keeps its rows and its scroll position', async () => {
    const tasks = Array.from({ length: 120 }, (_, n) => ({ title: `Task ${n}`, deleted: false, createdAt: n }));
    await server.execute('INSERT INTO tasks DOCUMENTS (:tasks)', { tasks });
    await tab.page.waitForSelector('.more');
    await awaitTexts(tab, '[role=status], li:last-child .title', 'Online', 'Task 74');
    const row = await tab.page.$('li:last-child');
    await row.evaluate((element) => element.scrollIntoView());
    const place = () => row.evaluate((element) => [element.isConnected, element.getBoundingClientRect().top, scrollY]);
    const before = await place();

    await tab.page.click('.more');
    await awaitTexts(tab, 'li:last-child .title', 'Task 24');

    assert.ok(before[2] > 1000, 'the page has scrolled');
    assert.deepEqual(await place(), before);
  });

  await t.test('a new task is shown although the page is full', async () => {
    await server.execute("DELETE FROM tasks WHERE _id = 'tea'");
    await submit(tab, 'Jam');
    await awaitTexts(tab, 'li:first-child .title', 'Jam');
    await awaitTexts(tab, '[role=status]', 'Online');
  });

  await t.test('typed text outlasts the removal of its task', async () => {
    const isListed = async (title) =>
      (await server.execute('SELECT * FROM tasks WHERE title = :title AND deleted = false', { title })).length > 0;
    await until(() => isListed('Jam'));
    await rename(tab, 'Plum', 'Space');
    await server.execute("UPDATE tasks SET deleted = true WHERE title = 'Jam'");
    await tab.page.waitForSelector('li [role=alert]');
    await tab.page.keyboard.type('jam\n');
    await until(() => isListed('Plum jam'));
    await awaitTexts(tab, 'li:first-child .title, [aria-label=Title]', 'Plum jam');

    await rename(tab, 'Discarded', 'Space');
    await server.execute("UPDATE tasks SET deleted = true WHERE title = 'Plum jam'");
    await tab.page.waitForSelector('li [role=alert]');
    await tab.page.keyboard.press('Escape');
    await awaitTexts(tab, 'li:first-child .title', 'Bread');

    await rename(tab, 'Rye', 'End');
    await server.execute("DELETE FROM tasks WHERE title = 'Bread'");
    await awaitTexts(tab, 'li:last-child .title', 'Task 22');
    await tab.page.keyboard.press('Enter');
    await tab.page.waitForSelector('li [role=alert]');
    assert.equal(await tab.page.$eval('[aria-label=Title]', (input) => input.value), 'Rye');
    await (await tab.page.$('[aria-label=Title]')).press('Escape');
    await awaitTexts(tab, 'li:first-child .title', 'Café crème');

    await rename(tab, 'Latte', 'End');
    await server.execute("DELETE FROM tasks WHERE title = 'Café crème'");
    await (await tab.page.waitForSelector('li [role=alert] button')).click();
    await until(() => isListed('Latte'));
    await awaitTexts(tab, 'li:first-child .title, [aria-label=Title]', 'Latte');
  });

  const removals = {
    'a flag': ['UPDATE tasks SET deleted = true', '.conflict button', 'Mocha', 'Latte'],
    'a DELETE': ['DELETE FROM tasks', 'aside button', 'Ristretto', 'Mocha'],
  };
  for (const [name, [removal, button, title, former]] of Object.entries(removals)) {
    await t.test(`an offline rename outlasts ${name}`, async () => {
      await awaitTexts(tab, '[role=status]', 'Online');
      sync.down();
      await rename(tab, title);
      await awaitTexts(tab, '[role=status], [aria-label=Title]', 'Offline · 1 not synced');
      await server.execute(`${removal} WHERE title = :former`, { former });
      sync.up();
      await (await tab.page.waitForSelector(button)).click();
      await awaitTexts(tab, 'li:first-child .title, .conflict, aside', title);
    });
  }

  await t.test('a double click removes one task, which can be undone', async () => {
    await awaitTexts(tab, 'li:nth-child(-n+2) .title', 'Ristretto', 'Crème brûlée');
    await tab.page.click('.remove', { count: 2, delay: 150 });
    await awaitTexts(tab, 'li:nth-child(-n+2) .title', 'Crème brûlée');
    await tab.page.click('.removed button');
    await awaitTexts(tab, 'li:nth-child(-n+2) .title', 'Ristretto', 'Crème brûlée');
  });

  await t.test('the browser asks before it drops typed text', async () => {
    const asksFirst = () => tab.page.evaluate(() => !dispatchEvent(new Event('beforeunload', { cancelable: true })));
    for (const [open, close] of [
      [() => tab.page.type('form input', 'x'), 'Backspace'],
      [() => rename(tab, 'Typed', 'End'), 'Escape'],
    ]) {
      await open();
      await until(asksFirst);
      await tab.page.keyboard.press(close);
      await until(async () => !(await asksFirst()));
    }
  });

  await t.test('refused work is shown until the user discards it', async (t) => {
    const link = await server.link(t);
    link.down();
    build({ VITE_SERVER: link.url, VITE_PROVIDER: 'staff', VITE_TOKEN: 'ann' });
    const tab = await browser.tab(`${await serve(t, { root })}/dist/`);
    await awaitTexts(tab, '[role=status]', 'Offline');

    // Before its first login, the device knows no permissions.
    await submit(tab, 'Cake');
    link.up();
    await awaitTexts(tab, 'aside p', '“Cake” is only on this device: your login may not write it.');
    await tab.page.click('aside button');
    await awaitTexts(tab, '[role=status], aside', 'Online');
  });

  await t.test('a wrong token does not pass for being offline', async (t) => {
    build({ VITE_SERVER: server.url, VITE_TOKEN: 'wrong' });
    const tab = await browser.tab(`${await serve(t, { root })}/dist/`);
    await awaitTexts(tab, '[role=status]', 'Login rejected');
  });
}
