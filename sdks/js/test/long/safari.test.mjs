// Chromium stands in for Safari here, since WebKitGTK has no usable OPFS. Each stand-in changes the one behaviour in which WebKit differs.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { browsers, launch, until } from '../support/harness.mjs';
import { deployableSite } from '../support/project.mjs';
import { hasNote, open, writeNote } from '../support/storage.mjs';
import { awaitObserved, incrementIn, openCounter, startCounting } from '../support/tabs.mjs';

/** Runs in the worker. A private window fails in this way for ever, and a lost network process for a while. */
function failStorage(times) {
  const getDirectory = navigator.storage.getDirectory.bind(navigator.storage);
  let failures = 0;
  navigator.storage.getDirectory = () =>
    failures++ < times ? Promise.reject(new DOMException('planted', 'UnknownError')) : getDirectory();
}

/** Runs in the worker. `truncate` leaves a hole, and once `isFull`, a write into a hole fails. */
function useSparseFiles() {
  const { prototype } = FileSystemSyncAccessHandle;
  const { write, truncate } = prototype;
  const BLOCK = 4096;
  prototype.write = function (bytes, { at }) {
    this.blocks ??= new Set();
    for (let block = Math.floor(at / BLOCK); block * BLOCK < at + bytes.length; block++) {
      if (globalThis.isFull && !this.blocks.has(block)) throw new DOMException('planted', 'InvalidStateError');
      this.blocks.add(block);
    }
    return write.call(this, bytes, { at });
  };
  prototype.truncate = function (length) {
    this.blocks = new Set([...(this.blocks ?? [])].filter((block) => block * BLOCK < length));
    truncate.call(this, length);
  };
}

/** Runs in the worker, and defines `loseConnection`. */
function exposeConnections() {
  const { open } = IDBFactory.prototype;
  IDBFactory.prototype.open = function (...args) {
    const request = open.apply(this, args);
    request.addEventListener('success', () => {
      globalThis.loseConnection = () => request.result.dispatchEvent(new Event('close'));
    });
    return request;
  };
}

/** Runs in the page, and defines `show`. */
function pretendIphone() {
  Object.defineProperty(navigator, 'userAgent', { value: 'Mozilla/5.0 (iPhone; CPU iPhone OS 18_4 like Mac OS X)' });
  globalThis.show = (state) => {
    Object.defineProperty(document, 'visibilityState', { value: state, configurable: true });
    document.dispatchEvent(new Event('visibilitychange'));
  };
  show('visible');
}

const kind = async () => (await ditto.storage.status()).kind;
const awaitNoLocks = (tab) => tab.run(() => until(async () => (await navigator.locks.query()).held.length === 0));

test('stand-ins for Safari', { skip: !browsers.includes('chromium') }, async (t) => {
  const runtime = await launch(t, 'chromium');

  /** `plant` makes all later workers run a function first. */
  async function visitSite(t, ...first) {
    const { origin, edit } = await deployableSite(t);
    const plant = (standIn, argument) => edit('ibid-worker.js', (code) => `(${standIn})(${argument});${code}`);
    plant(...first);
    const tab = await runtime.tab(origin);
    t.after(() => tab.close());
    return { tab, plant };
  }

  await t.test('a hidden tab on iOS holds no files, and works when it is called or shown', async () => {
    const tab = await runtime.tab();
    await tab.run(pretendIphone);
    await openCounter(tab, 'ios');
    await tab.run(() => show('hidden'));
    await awaitNoLocks(tab);
    assert.equal(await incrementIn(tab), 1);
    await awaitNoLocks(tab);
    const other = await openCounter(await runtime.tab(), 'ios');
    await incrementIn(other);
    await other.close();
    await tab.run(() => show('visible'));
    await awaitObserved(tab, 2);

    await startCounting(tab, 'busy');
    await tab.run(() => show('hidden'));
    await awaitNoLocks(tab);
    await tab.run(() => show('visible'));
    const written = await tab.run(() => stopCounting());
    assert.equal(await tab.run(() => read()), 2 + written);
    await tab.close();
  });

  await t.test('a private window runs in memory', async (t) => {
    const { tab } = await visitSite(t, failStorage, Infinity);
    await tab.run(open);
    assert.equal(await tab.run(kind), 'memory');
  });

  await t.test('a site that has had storage never runs in memory', async (t) => {
    const { tab, plant } = await visitSite(t, failStorage, 2);
    await tab.run(open);
    assert.equal(await tab.run(kind), 'opfs');
    await tab.run(writeNote);
    plant(failStorage, Infinity);
    await tab.reload();
    await assert.rejects(tab.run(open), { code: 'store/backend', message: /planted/ });
    plant(failStorage, 5);
    await tab.run(open);
    assert.ok(await tab.run(hasNote));
  });

  await t.test('after the loss of the network process, calls fail until the stored database is back', async (t) => {
    const { tab, plant } = await visitSite(t, exposeConnections);
    await tab.run(open);
    await tab.run(writeNote);
    plant(failStorage, Infinity);
    const [worker] = tab.page.workers();
    await until(() => worker.evaluate(() => globalThis.loseConnection?.()));
    await until(() => tab.log.some((line) => line.includes('closed its connection')));
    await assert.rejects(tab.run(kind), { code: 'store/backend' });
    plant(failStorage, 0);
    assert.ok(await until(() => tab.run(hasNote).catch(() => false)));
    assert.doesNotMatch(tab.log.join(), /was cleared|memory/);
  });

  await t.test('EVICT frees a full disk', async (t) => {
    const { tab } = await visitSite(t, useSparseFiles);
    const insert = (_, batches) =>
      until(async () => {
        const notes = Array.from({ length: 100 }, () => ({ text: crypto.getRandomValues(new Uint8Array(1_000)) }));
        await rows('INSERT INTO notes DOCUMENTS (:notes)', { notes });
        return (await count()) >= 100 * batches;
      });
    await tab.run(open);
    await tab.run(insert, 15);
    await tab.page.workers()[0].evaluate('globalThis.isFull = true');
    await assert.rejects(tab.run(insert, 1_000), { code: 'store/backend', message: /the disk is full.*EVICT/ });
    await tab.run(() => rows('EVICT FROM notes WHERE true'));
    await tab.run(insert, 1);
    assert.equal(await tab.run(() => count()), 100);
  });
});
