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
  stopCountingIn,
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

const appliedOfTab1 = (tab) =>
  tab.run(async () => (await ditto.store.execute('SELECT tab1 FROM counters')).items[0].value.tab1);

function runEndlessStatement() {
  const never = 'ANY a IN :all SATISFIES ANY b IN :all SATISFIES ANY c IN :all SATISFIES a + b + c + n < 0 END END END';
  return ditto.store.execute(`SELECT * FROM counters WHERE ${never}`, { all: Array(10_000).fill(1) });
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

  test(`${name}: a leader reloads while both tabs write`, async (t) => {
    const runtime = await launch(t, name);
    const tabs = [await openCounter(await runtime.tab(), 'reload'), await openCounter(await runtime.tab(), 'reload')];
    await startCounting(tabs[0], 'tab1');
    await startCounting(tabs[1], 'tab2');
    await awaitProgress(tabs[0]);
    const resolved = await tabs[0].run(() => written - 4);
    await tabs[0].reload();
    await openCounter(tabs[0], 'reload');
    await awaitProgress(tabs[1]);
    const applied = await appliedOfTab1(tabs[0]);
    assert.ok(applied >= resolved);
    await awaitObserved(tabs[0], await assertSum([tabs[1]], applied));
  });

  test(`${name}: a leader that shows an alert serves other tabs`, async (t) => {
    const runtime = await launch(t, name);
    const leader = await openCounter(await runtime.tab(), 'alert');
    const follower = await openCounter(await runtime.tab(), 'alert');
    await startCounting(leader, 'tab1');
    await startCounting(follower, 'tab2');
    await leader.page.bringToFront();
    const shown = new Promise((resolve) => leader.page.once('dialog', resolve));
    const dismissed = leader.page.evaluate('alert()');
    const dialog = await shown;
    await awaitProgress(follower);
    await dialog.dismiss();
    await dismissed;
    await assertSum([leader, follower]);
  });

  test(`${name}: a leader whose page is in an endless loop serves other tabs`, async (t) => {
    const runtime = await launch(t, name);
    const leader = await openCounter(await runtime.tab(), 'loop');
    const follower = await openCounter(await runtime.tab(), 'loop');
    await follower.run(() => {
      globalThis.channel = new BroadcastChannel('loop');
      globalThis.looping = new Promise((resolve) => channel.addEventListener('message', () => resolve()));
    });
    // The call ends with the browser.
    leader.page.evaluate("new BroadcastChannel('loop').postMessage(0); for (;;);").catch(() => {});
    await follower.run(() => looping);
    await startCounting(follower, 'tab2');
    await awaitProgress(follower);
    await follower.run(() => ditto.store.newAttachment(new Uint8Array(20 << 20)));
    await assertSum([follower]);
  });

  test(`${name}: a page that hangs inside a transaction loses it, and other tabs write`, async (t) => {
    const runtime = await launch(t, name);
    const leader = await openCounter(await runtime.tab(), 'hanging');
    const follower = await openCounter(await runtime.tab(), 'hanging');
    await leader.run(() => ditto.store.execute('ALTER SYSTEM SET transaction_idle_timeout_seconds = 0'));
    await leader.page.bringToFront();
    const shown = new Promise((resolve) => leader.page.once('dialog', resolve));
    const outcome = leader.run(() =>
      ditto.store
        .transaction((transaction) => transaction.execute('UPDATE counters SET n = 100').then(() => alert()))
        .catch((error) => error.code),
    );
    const dialog = await shown;
    assert.equal(await incrementIn(follower), 1);
    await dialog.dismiss();
    assert.equal(await outcome, 'store/transaction-timeout');
    await leader.run(() =>
      ditto.store.transaction((transaction) => transaction.execute('UPDATE counters SET n = n + 1')),
    );
    await awaitObserved(follower, 2);
  });

  test(`${name}: a long statement is not restarted`, async (t) => {
    const runtime = await launch(t, name);
    const leader = await openCounter(await runtime.tab(), 'slow');
    const follower = await openCounter(await runtime.tab(), 'slow');
    await follower.run(() => ditto.store.execute('ALTER SYSTEM SET dql_request_timeout_seconds = 35'));
    await assert.rejects(follower.run(runEndlessStatement), { code: 'query/execution' });
    assert.equal(await incrementIn(leader), 1);
    assert.doesNotMatch(leader.log.join(), /restarted/);
  });

  for (const others of [1, 2]) {
    test(`${name}: an endless statement ends with its tab, of ${others + 1}`, async (t) => {
      const runtime = await launch(t, name);
      const tabs = [];
      while (tabs.length < others) {
        tabs.push(await openCounter(await runtime.tab(), 'endless'));
      }
      const culprit = await openCounter(await runtime.tab(), 'endless');
      await Promise.all(tabs.map((tab, i) => startCounting(tab, `tab${i}`)));
      // The call ends with its tab.
      culprit.run(runEndlessStatement).catch(() => {});
      await until(() => culprit.log.some((line) => line.includes('is busy')));
      await culprit.close();
      await Promise.all(tabs.map(awaitProgress));
      await assertSum(tabs);
    });
  }

  test(`${name}: a leader navigates away, and comes back as a follower`, async (t) => {
    const runtime = await launch(t, name);
    const leader = await openCounter(await runtime.tab(), 'history');
    const follower = await openCounter(await runtime.tab(), 'history');
    await startCounting(follower, 'tab2');
    await startCounting(leader, 'tab1');
    await leader.page.goto(`${leader.page.url()}?elsewhere`);
    await awaitProgress(follower);
    const ofFollower = await stopCountingIn(follower);
    await leader.page.goBack();
    const isRestored = await leader.run(() => 'ditto' in globalThis);
    t.diagnostic(isRestored ? 'restored from the cache' : 'loaded again');
    if (!isRestored) {
      await openCounter(leader, 'history');
    }
    const sum = ofFollower + (await (isRestored ? stopCountingIn(leader) : appliedOfTab1(leader)));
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

  await t.test('the page of the leader crashes', async (t) => {
    const [leader, follower] = await openTabs(t, runtime, 2);
    await startCounting(follower, 'tab2');
    const crashed = new Promise((resolve) => leader.page.once('error', resolve));
    // A crashed page does not answer.
    (await leader.page.createCDPSession()).send('Page.crash').catch(() => {});
    await crashed;
    await awaitProgress(follower);
    await assertSum([follower]);
  });

  await t.test('a worker that is paused in a debugger is replaced', async (t) => {
    const [leader, follower] = await openTabs(t, runtime, 2);
    await startCounting(leader, 'tab1');
    await startCounting(follower, 'tab2');
    const devtools = leader.page.workers()[0].client;
    await devtools.send('Debugger.enable');
    const paused = new Promise((resolve) => devtools.once('Debugger.paused', resolve));
    await Promise.all([devtools.send('Debugger.pause'), paused]);
    await awaitProgress(follower);
    await assertSum([leader, follower]);
  });

  await t.test('a long statement may show no progress for a while', async (t) => {
    const [leader, follower] = await openTabs(t, runtime, 2);
    await follower.run(() => ditto.store.execute('ALTER SYSTEM SET dql_request_timeout_seconds = 10'));
    await leader.page.workers()[0].evaluate(() => {
      const { postMessage } = BroadcastChannel.prototype;
      BroadcastChannel.prototype.postMessage = function (message) {
        postMessage.call(this, message);
        if (message.type === 'working') {
          BroadcastChannel.prototype.postMessage = postMessage;
          for (const end = Date.now() + 15_000; Date.now() < end;);
        }
      };
    });
    await assert.rejects(follower.run(runEndlessStatement), { code: 'query/execution' });
    assert.doesNotMatch(leader.log.join(), /restarted/);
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

  await t.test("a leader that calls close lets another tab's upload finish", async (t) => {
    const [leader, follower] = await openTabs(t, runtime, 2);
    await follower.run(async () => {
      const blob = new Blob([new Uint8Array(20 << 20)]);
      globalThis.offsets = [];
      blob.slice = (start, end) => offsets.push(start) && Blob.prototype.slice.call(blob, start, end);
      globalThis.stored = ditto.store.newAttachment(blob);
      await until(() => offsets.length > 1);
    });
    await leader.run(() => ditto.close());
    assert.equal(await follower.run(() => stored.then(() => offsets.lastIndexOf(0))), 0);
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
    assert.doesNotMatch(leader.log.join(), /restarted/);
  });
});
