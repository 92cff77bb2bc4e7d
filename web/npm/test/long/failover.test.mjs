import assert from 'node:assert/strict';
import { test } from 'node:test';
import { browsers, launch, until } from '../support/harness.mjs';
import {
  assertSum,
  awaitObserved,
  awaitProgress,
  countWhileLeadersClose,
  freeze,
  incrementIn,
  openCounter,
  startCounting,
} from '../support/tabs.mjs';

/** Opens tabs until the test ends. The first one leads. */
async function openTabs(t, runtime, count) {
  const database = crypto.randomUUID();
  const tabs = [];
  t.after(() => Promise.all(tabs.filter((tab) => !tab.page.isClosed()).map((tab) => tab.close())));
  while (tabs.length < count) {
    tabs.push(await openCounter(await runtime.tab(), database));
  }
  return tabs;
}

/** The renderer of a tab, which only a trace names. */
async function processOf(tab) {
  await tab.page.tracing.start({ categories: ['-*', 'blink.user_timing'] });
  const name = await tab.run(() => performance.mark(crypto.randomUUID()).name);
  const { traceEvents } = JSON.parse(Buffer.from(await tab.page.tracing.stop()));
  return traceEvents.find((event) => event.name === name).pid;
}

async function whileStopped(tab, action) {
  const pid = await processOf(tab);
  process.kill(pid, 'SIGSTOP');
  try {
    await action();
  } finally {
    process.kill(pid, 'SIGCONT');
  }
}

for (const name of browsers) {
  test(`${name}: three tabs count to the right sum while 20 leaders are closed`, async (t) => {
    t.diagnostic(`${await countWhileLeadersClose(await launch(t, name), 20)} writes`);
  });

  test(`${name}: a leader navigates away, and comes back as a follower`, async (t) => {
    const runtime = await launch(t, name);
    const leader = await openCounter(await runtime.tab(), 'history');
    const follower = await openCounter(await runtime.tab(), 'history');
    await startCounting(follower, 'tab2');
    await leader.page.goto(`${leader.page.url()}?elsewhere`);
    await awaitProgress(follower);
    const sum = await assertSum([follower]);
    await leader.page.goBack();
    const isRestored = await leader.run(() => 'ditto' in globalThis);
    t.diagnostic(isRestored ? 'restored from the cache' : 'loaded again');
    if (!isRestored) {
      await openCounter(leader, 'history');
    }
    assert.equal(await incrementIn(leader), sum + 1);
    await awaitObserved(leader, sum + 1);
  });
}

test('faults of tabs in Chromium', { skip: !browsers.includes('chromium') }, async (t) => {
  const runtime = await launch(t, 'chromium');

  await t.test('the process of the leader is killed', async (t) => {
    const [leader, follower] = await openTabs(t, runtime, 2);
    await startCounting(follower, 'tab2');
    process.kill(await processOf(leader), 'SIGKILL');
    await awaitProgress(follower);
    await assertSum([follower]);
  });

  await t.test('a worker that throws or ends is replaced', async (t) => {
    const [tab] = await openTabs(t, runtime, 1);
    await startCounting(tab, 'tab1');
    for (const [fault, message] of [
      ["throw new Error('planted')", 'crashed: planted'],
      ['close()', 'its worker has ended'],
    ]) {
      // The worker may end before it answers.
      tab.page
        .workers()
        .at(-1)
        .evaluate(`setTimeout(() => { ${fault} })`)
        .catch(() => {});
      await until(() => tab.log.some((line) => line.includes(message)));
      await awaitProgress(tab);
    }
    await assertSum([tab]);
  });

  await t.test("a leader that calls close lets another tab's transactions finish", async (t) => {
    const [leader, follower] = await openTabs(t, runtime, 2);
    await follower.run(() => {
      globalThis.committed = (async () => {
        let n = 0;
        for (; !globalThis.isStopped; n++) {
          await ditto.store.transaction((transaction) => transaction.execute('UPDATE counters SET n = n + 1'));
        }
        return n;
      })();
    });
    await leader.run(() => until(() => observed > 3).then(() => ditto.close()));
    const committed = await follower.run(() => {
      globalThis.isStopped = true;
      return globalThis.committed;
    });
    assert.equal(await follower.run(() => read()), committed);
  });

  await t.test('a tab thaws without a network', async (t) => {
    const [tab] = await openTabs(t, runtime, 1);
    await tab.page.setOfflineMode(true);
    const thaw = await freeze(tab);
    await thaw();
    assert.equal(await incrementIn(tab), 1);
  });

  await t.test('the leader freezes in the middle of a long task', async (t) => {
    const [leader, follower] = await openTabs(t, runtime, 2);
    leader.page
      .workers()[0]
      .evaluate("setTimeout(() => { console.log('busy'); for (;;); })")
      .catch(() => {});
    await until(() => leader.log.includes('busy'));
    const thaw = await freeze(leader);
    assert.equal(await incrementIn(follower), 1);
    await thaw();
    assert.equal(await incrementIn(leader), 2);
  });

  await t.test('a page that is paused in a debugger takes over, and serves other tabs', async (t) => {
    const [first, leader] = await openTabs(t, runtime, 2);
    const database = await first.run(() => ditto.config.databaseID);
    const devtools = await leader.page.createCDPSession();
    await devtools.send('Debugger.enable');
    const paused = new Promise((resolve) => devtools.once('Debugger.paused', resolve));
    const resumed = leader.page.evaluate('debugger');
    await paused;
    await first.close();
    const follower = await openCounter(await runtime.tab(), database);
    assert.equal(await incrementIn(follower), 1);
    await devtools.send('Debugger.resume');
    await resumed;
    await awaitObserved(leader, 1);
  });

  await t.test('a stopped follower is not elected', async (t) => {
    const [leader, stopped, third] = await openTabs(t, runtime, 3);
    await whileStopped(stopped, async () => {
      await leader.close();
      assert.equal(await incrementIn(third), 1);
    });
    assert.equal(await incrementIn(stopped), 2);
  });

  await t.test('calls fail clearly while the leader is stopped, and work again afterwards', async (t) => {
    const [leader, follower] = await openTabs(t, runtime, 2);
    const stopped = { code: 'store/persistence-directory-locked', message: /has stopped.*close that tab/ };
    await whileStopped(leader, async () => {
      await assert.rejects(
        follower.run(() => until(() => read().then(() => false))),
        stopped,
      );
      await assert.rejects(incrementIn(follower), stopped);
    });
    assert.equal(await incrementIn(leader), 1);
    await awaitObserved(follower, 1);
    assert.equal(await incrementIn(follower), 2);
  });
});
