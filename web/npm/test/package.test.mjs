import assert from 'node:assert/strict';
import { test } from 'node:test';
import { launch, runtimes } from './support/harness.mjs';

for (const name of runtimes) {
  test(`${name}: opens and closes`, async (t) => {
    const tab = await (await launch(t, name)).tab();
    const isClosed = await tab.run(async ({ Ditto }) => {
      const ditto = await Ditto.open();
      await ditto.close();
      return ditto.isClosed;
    });
    assert.equal(isClosed, true);
  });
}
