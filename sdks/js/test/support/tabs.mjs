// Steps for the tests of several tabs. The first tab that opens a database leads it.
import assert from 'node:assert/strict';
import { until } from './harness.mjs';

/** Opens the database in the tab, and defines `ditto`, `increment()`, `read()` and the `observed` count there. */
export async function openCounter(tab, database) {
  await tab.run(async ({ Ditto, DittoConfig }, database) => {
    const ditto = await Ditto.open(new DittoConfig(database, { mode: 'smallPeersOnly' }));
    const query = 'SELECT * FROM counters';
    await ditto.store.execute("INSERT INTO counters DOCUMENTS ({'_id': 1, 'n': 0}) ON ID CONFLICT DO NOTHING");
    Object.assign(globalThis, {
      ditto,
      observed: undefined,
      increment: () => ditto.store.execute('UPDATE counters SET n = n + 1 WHERE _id = 1'),
      read: async () => (await ditto.store.execute(query)).items[0].value.n,
    });
    ditto.store.registerObserver(query, ({ items }) => {
      globalThis.observed = items[0].value.n;
    });
    await until(() => observed !== undefined);
  }, database);
  return tab;
}

export const incrementIn = (tab) => tab.run(() => increment().then(read));

export const awaitObserved = (tab, n) => tab.run((_, n) => until(() => observed === n), n);

/** Keeps several writes in flight. A write counts only if it runs right after its predecessor, and a repeated one counts too much. */
export function startCounting(tab, field) {
  return tab.run(async (_, field) => {
    await ditto.store.execute(`UPDATE counters SET ${field} = 0 WHERE _id = 1`);
    const statement = `UPDATE counters SET n = n + CASE WHEN ${field} = :i THEN 1 ELSE 1000000 END, ${field} = :i + 1 WHERE _id = 1`;
    let isStopped = false;
    globalThis.written = 0;
    const writers = Array.from({ length: 4 }, async () => {
      while (!isStopped) {
        await ditto.store.execute(statement, { i: globalThis.written++ });
      }
    });
    globalThis.stopCounting = async () => {
      isStopped = true;
      await Promise.all(writers);
      return written;
    };
  }, field);
}

export function awaitProgress(tab) {
  return tab.run(() => {
    const goal = written + 10;
    return until(() => written >= goal);
  });
}

export const stopCountingIn = (tab) => tab.run(() => stopCounting());

/** Stops the writers, and checks that each tab reads and observes their sum. */
export async function assertSum(tabs, earlier = 0) {
  const sum = (await Promise.all(tabs.map(stopCountingIn))).reduce((a, b) => a + b, earlier);
  for (const tab of tabs) {
    assert.equal(await tab.run(() => read()), sum);
    await awaitObserved(tab, sum);
  }
  return sum;
}

/** Waits until one of the tabs leads. A page waits for the lock of its own worker, and the leader's term lock has the same id. */
export function leaderOf(tabs) {
  const leads = () =>
    navigator.locks.request('probe', async () => {
      const { held, pending } = await navigator.locks.query();
      const page = held.find((lock) => lock.name === 'probe').clientId;
      const worker = pending
        .find((lock) => lock.clientId === page)
        ?.name.split('/')
        .at(-1);
      return held.some((lock) => lock.name === `ibid/term/${ditto.absolutePersistenceDirectory}/${worker}`);
    });
  return until(async () => {
    for (const tab of tabs) {
      if (await tab.run(leads)) {
        return tab;
      }
    }
  });
}

/** Three tabs count, while their leader is closed and replaced. Returns the sum. */
export async function countWhileLeadersClose(runtime, rounds) {
  const tabs = [];
  let opened = 0;
  let sum = 0;
  for (let round = 0; round < rounds; round++) {
    const counting = tabs.length;
    while (tabs.length < 3) {
      tabs.push(await openCounter(await runtime.tab(), 'closing'));
    }
    await Promise.all(tabs.slice(counting).map((tab) => startCounting(tab, `tab${opened++}`)));
    await Promise.all(tabs.map(awaitProgress));
    const [leader] = tabs.splice(tabs.indexOf(await leaderOf(tabs)), 1);
    sum += await stopCountingIn(leader);
    await leader.close();
    await Promise.all(tabs.map(awaitProgress));
  }
  sum = await assertSum(tabs, sum);
  await Promise.all(tabs.map((tab) => tab.close()));
  return sum;
}

/** Freezes a tab of Chromium, and returns the function that thaws it. */
export async function freeze(tab) {
  const devtools = await tab.page.createCDPSession();
  await devtools.send('Page.setWebLifecycleState', { state: 'frozen' });
  return () => devtools.send('Page.setWebLifecycleState', { state: 'active' });
}
