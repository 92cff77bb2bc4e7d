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
      await awaitTexts(tab, 'li label', milk);
      await awaitTexts(tab, '[role=status]', 'Online');
      await until(() => tab.page.evaluate(() => navigator.serviceWorker.controller !== null));

      sync.down();
      pages.down();
      await submit(tab, bread);
      await awaitTexts(tab, 'li:has(.pending) label', bread);
      await tab.reload();
      await awaitTexts(tab, 'li label', milk, bread);
      await tab.page.click('li input');
      await awaitTexts(tab, '[role=status]', 'Offline · 2 not synced');
      await awaitTexts(tab, 'summary', 'Why does it not sync?');

      sync.up();
      pages.up();
      await terminal.shows(`[x] ${milk}`);
      await terminal.shows(`[ ] ${bread}`);
      await awaitTexts(tab, '[role=status]', 'Online');
      await awaitTexts(tab, '.pending, summary');

      await tab.page.click('li button');
      await awaitTexts(tab, 'li label', bread);
      await tab.page.click('li button');
      await until(async () => (await server.execute('SELECT * FROM tasks WHERE deleted = false')).length === 0);
    });
  }

  await t.test('a wrong token does not pass for being offline', async (t) => {
    runTool(root, ['vite', 'build'], { VITE_SERVER: server.url, VITE_TOKEN: 'wrong' });
    const tab = await (await launch(t, browsers[0])).tab(`${origin}/dist/`);
    await awaitTexts(tab, '[role=status]', 'Login rejected');
  });
});
