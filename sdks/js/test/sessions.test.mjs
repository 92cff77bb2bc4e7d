// The bounds and the retries between a page and the leader, with a fake engine.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { build } from 'esbuild';
import { sources, temporaryFolder } from './support/project.mjs';

const outfile = join(temporaryFolder(), 'internals.mjs');
const modules = ['cbor', 'client/calls', 'client/client', 'store/requests', 'worker/sessions'];
const contents = modules.map((name) => `export * from './src/${name}.ts';`).join('');
await build({
  stdin: { contents, resolveDir: sources },
  outfile,
  bundle: true,
  format: 'esm',
  define: { PACKAGE_VERSION: '"0"' },
});
const { Client, decode, PendingCalls, Sessions, WriteRequests } = await import(outfile);

const ignore = () => {};

function leader(t) {
  const engine = { call: t.mock.fn(), disconnect: t.mock.fn() };
  const sessions = new Sessions(engine);
  const ids = [];
  const attach = () => sessions.attach('a', (message) => message.type === 'attached' && ids.push(message.session));
  attach();
  const send = (session, command) => sessions.receive('a', { session, commands: [command] });
  return { engine, ids, attach, send };
}

test('the leader ignores the commands of an earlier session', (t) => {
  const { engine, ids, attach, send } = leader(t);
  attach();
  send(ids[0], { type: 'call', id: 2 });
  send(ids[1], { type: 'call', id: 1 });
  assert.deepEqual(
    engine.call.mock.calls.map((call) => call.arguments[1]),
    [1],
  );
});

test('a slow page keeps its session, and one that reads nothing loses it', (t) => {
  let now = 0;
  t.mock.method(performance, 'now', () => now);
  const { engine, ids, send } = leader(t);
  const emitLater = () => {
    now += 31_000;
    engine.onAnswer('a', { id: 1, kind: 'event', body: new Uint8Array(20 << 20) });
  };
  emitLater();
  emitLater();
  send(ids[0], { type: 'ack', bytes: 1 << 20 });
  emitLater();
  assert.equal(engine.disconnect.mock.callCount(), 0);
  emitLater();
  assert.equal(engine.disconnect.mock.callCount(), 1);
  assert.equal(ids.length, 2);
});

test('each copy of a write has the time of the first, and all but the first are marked', async (t) => {
  let now = 7;
  t.mock.method(Date, 'now', () => now);
  const calls = new PendingCalls(ignore);
  const request = (method, args) => new Promise((resolve) => calls.add('request', method, args, resolve, ignore));
  const writes = new WriteRequests({ request });
  const copies = [];
  const attach = () => calls.attach('s', ({ commands }) => copies.push(...commands.map(({ args }) => decode(args))));
  for (let i = 0; i < 2; i++) {
    writes.send('store.execute', {});
    now++;
    attach();
    await new Promise(setImmediate);
  }
  assert.deepEqual(
    copies.map(({ sentAt, isRetry }) => `${sentAt} ${isRetry}`),
    ['7 false', '8 false', '7 true', '8 true'],
  );
});

test('a page has at most 250,000 calls', () => {
  const calls = new PendingCalls(ignore);
  const add = () => calls.add('request', 'store.execute', {}, ignore, ignore);
  const [first] = Array.from({ length: 250_000 }, add);
  assert.throws(add, { code: 'validation/size-limit-exceeded' });
  calls.cancel(first);
  add();
});

test('each successor of a silent leader gets more time, until the request fails', async () => {
  const limits = [];
  const platform = {
    startWorker({ maxSilenceSeconds }, receive) {
      limits.push(maxSilenceSeconds);
      setImmediate(() => receive({ type: 'deposed', silentSeconds: maxSilenceSeconds }));
      return { post: ignore, terminate: ignore };
    },
  };
  const client = new Client(platform, { directory: 'shop' }, Promise.resolve());
  await assert.rejects(client.request('store.execute'), /no tab for 90 s.*once or not at all/);
  await client.close();
  assert.deepEqual(limits, [10, 30, 90]);
});

test('repeated crashes end the calls that never get an answer', () => {
  const calls = new PendingCalls(ignore);
  const failed = [];
  let crashes = 0;
  const add = (kind, method) => calls.add(kind, method, {}, ignore, () => failed.push([method, crashes]));
  add('request', 'store.execute');
  add('watch', 'sync.subscribe');
  add('watch', 'store.observe');
  const healthy = add('watch', 'store.observe');
  while (crashes++ < 10) {
    calls.attach(`session ${crashes}`, ignore);
    calls.receive({ id: healthy, kind: 'event', body: Uint8Array.of(0) });
    calls.countCrash(new Error('planted'));
  }
  assert.deepEqual(failed, [
    ['store.execute', 3],
    ['store.observe', 8],
  ]);
});
