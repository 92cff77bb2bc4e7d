// Unhandled rejections would fail a test of this process, and each runtime reports them in its own way.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { allRuntimes, launch } from './support/harness.mjs';
import { runTransactions } from './support/unobserved.mjs';

for (const name of allRuntimes) {
  test(`${name}: an unhandled rejection of a statement fails its transaction`, async (t) => {
    const tab = await (await launch(t, name)).tab();
    assert.deepEqual(await tab.run(runTransactions), {
      codes: ['query/invalid'],
      committed: { caught: 2, settled: 2, caughtLate: 2 },
    });
  });
}
