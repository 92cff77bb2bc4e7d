// Records the fixtures of the version that is built: node test/support/record-fixtures.mjs
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { listApi } from './declarations.mjs';
import { FIXTURES, readFolder, readOrders, writeFirstOrders, writeLastOrders } from './fixtures.mjs';
import { launch, project } from './harness.mjs';
import { openNotes } from './notes.mjs';
import { version } from './project.mjs';
import { startServer } from './server.mjs';
import { close, open } from './storage.mjs';

function save(name, content) {
  const path = join(FIXTURES, version, name);
  mkdirSync(join(path, '..'), { recursive: true });
  writeFileSync(path, content, { flag: 'wx' });
}

test(`the fixtures of ${version} are recorded`, async (t) => {
  save('api.txt', `${listApi(join(project(), 'node_modules/@ibid/sdk/types')).join('\n')}\n`);
  const answers = {};
  for (const name of ['node', 'chromium']) {
    const runtime = await launch(t, name);
    for (const key of [undefined, 1]) {
      const directory = `${name}-${key ? 'encrypted' : 'plain'}`;
      const options = { directory, key };
      const tab = await runtime.tab();
      for (const step of [open, writeFirstOrders, close, open, writeLastOrders]) await tab.run(step, options);
      answers[directory] = await tab.run(readOrders);
      await runtime.kill();
      for (const [file, bytes] of Object.entries(await readFolder(runtime, await runtime.tab(), directory))) {
        save(`${directory}/${file}.gz`, gzipSync(bytes));
      }
    }
  }
  save('answers.json', `${JSON.stringify(answers)}\n`);
});

test(`the hidden copies of ${version} are recorded`, async (t) => {
  const [server, runtime] = [await startServer(t), await launch(t, 'node')];
  const [tab, directory] = [await runtime.tab(), 'node-copies'];
  await openNotes(tab, { url: server.url, directory, token: 'ann' });
  await tab.run(async () => {
    await add('ann', 'delivered').then(delivered);
    ditto.sync.stop();
    await add('ann', 'retained');
    await rows('EVICT FROM notes WHERE true');
    await ditto.close();
  });
  for (const [file, bytes] of Object.entries(await readFolder(runtime, tab, directory))) {
    save(`${directory}/${file}.gz`, gzipSync(bytes));
  }
});
