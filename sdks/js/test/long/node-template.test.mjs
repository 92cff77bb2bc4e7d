import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { until } from '../support/harness.mjs';
import { copyExample, runTool } from '../support/react-project.mjs';
import { startServer } from '../support/server.mjs';

const root = copyExample('node');
const { scripts } = JSON.parse(readFileSync(join(root, 'package.json')));

/** Runs the command of `npm start NAME` until the test ends. */
function startDevice(t, name, env) {
  const child = spawn(process.execPath, [...scripts.start.split(' ').slice(1), name], { cwd: root, env });
  const closed = once(child, 'close');
  t.after(() => child.kill('SIGKILL') && closed);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text) => {
      output += text;
    });
  }
  return {
    type: (line) => child.stdin.write(`${line}\n`),
    shows: (text) => until(() => output.includes(text)).catch(() => assert.fail(`"${text}" is not in: ${output}`)),
    async end() {
      child.stdin.end();
      assert.deepEqual(await closed, [0, null], output);
      return output;
    },
  };
}

test('the template node passes its own tests', () => runTool(root, scripts.test.split(' ')));

test('the template node syncs through a server', async (t) => {
  const server = await startServer(t, { database: 'tasks', args: ['--schema', join(root, 'schema.dql')] });
  const developer = { TASKS_SERVER: server.url, TASKS_TOKEN: 'dev' };

  await t.test('a device with a rejected login says so, and keeps its work', async (t) => {
    const ann = startDevice(t, 'ann', { ...developer, TASKS_TOKEN: 'wrong' });
    await ann.shows('rejected');
    ann.type('add Tea');
    assert.match(await ann.end(), /1 not synced/);
  });

  await t.test('two devices share the list, and a title stays text', async (t) => {
    const [ann, bob] = ['ann', 'bob'].map((name) => startDevice(t, name, developer));
    ann.type('done 1');
    await bob.shows('1 [x] Tea');
    bob.type("rename 1 Bob's\x1b[2J");
    await ann.shows("1 [x] Bob's [2J");
    await startDevice(t, 'ann', developer).shows('npm start bob');
  });

  await t.test('a user who may not write sees the refused task, and discards it', async (t) => {
    const beforeLogin = startDevice(t, 'kim', { ...developer, TASKS_TOKEN: 'wrong' });
    beforeLogin.type('add Cake');
    beforeLogin.type('add Pie');
    await beforeLogin.end();

    const kim = startDevice(t, 'kim', { ...developer, TASKS_PROVIDER: 'staff', TASKS_TOKEN: 'kim' });
    await kim.shows('Refused (permissionDenied): Cake');
    await kim.shows('Refused (permissionDenied): Pie');
    kim.type('discard');
    const output = await kim.end();
    assert.doesNotMatch(output, /not synced/);
    assert.equal(output.match(/Refused .*Cake/g).length, 1);
  });
});
