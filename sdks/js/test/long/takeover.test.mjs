import assert from 'node:assert/strict';
import { test } from 'node:test';
import { browsers, launch, until } from '../support/harness.mjs';
import { deployableSite, version } from '../support/project.mjs';
import { awaitProgress, freeze, incrementIn, openCounter, startCounting } from '../support/tabs.mjs';

const TAKEN_OVER = { code: 'store/closed' };

/** Returns the site's origin, and the function that gives its package another version. */
async function siteWithReleases(t) {
  const { origin, edit } = await deployableSite(t);
  const deploy = (next) => {
    for (const script of ['index.js', 'ibid-worker.js']) {
      edit(script, (code) => code.replaceAll(`"${version}"`, `"${next}"`));
    }
  };
  return { origin, deploy };
}

for (const name of browsers) {
  test(`releases in ${name}`, async (t) => {
    const runtime = await launch(t, name);
    const openTab = async (t, origin) => {
      const tab = await runtime.tab(origin);
      t.after(() => tab.close());
      return openCounter(tab, 'releases');
    };

    await t.test('another version takes over, after the old tabs have saved their work', async (t) => {
      const { origin, deploy } = await siteWithReleases(t);
      const old = [await openTab(t, origin), await openTab(t, origin)];
      for (const tab of old) {
        await tab.run(() => {
          ditto.observeTakeover(() => new Promise((resolve) => setTimeout(resolve, 100)).then(increment));
          globalThis.resolved = (async () => {
            for (let count = 0; ; count++) {
              if (!(await increment().catch(() => false))) return count;
            }
          })();
        });
      }
      deploy('99.0.0');
      await old[0].run(({ Ditto }) => Ditto.open(ditto.config).then((second) => second.close()));
      const next = await openTab(t, origin);
      let sum = old.length;
      for (const tab of old) {
        sum += await tab.run(() => resolved);
        await assert.rejects(incrementIn(tab), TAKEN_OVER);
      }
      assert.equal(await incrementIn(next), sum + 1);

      deploy('0.3.9');
      assert.equal(await incrementIn(await openTab(t, origin)), sum + 2, 'a rollback takes over too');
      await assert.rejects(incrementIn(next), TAKEN_OVER);
    });

    await t.test('a page that hangs loses the database too, and is told afterwards', async (t) => {
      const { origin, deploy } = await siteWithReleases(t);
      const old = await openTab(t, origin);
      await old.run(() => void ditto.observeTakeover(() => console.log('told')));
      deploy('99.0.0');
      const next = await runtime.tab(origin);
      await old.page.bringToFront();
      const shown = new Promise((resolve) => old.page.once('dialog', resolve));
      const dismissed = old.page.evaluate('alert()');
      const dialog = await shown;
      await openCounter(next, 'releases');
      await startCounting(next, 'next');
      await dialog.dismiss();
      await dismissed;
      await until(() => old.log.includes('told'));
      await old.run(() => until(() => ditto.isClosed));
      await awaitProgress(next);
      await next.close();
    });

    await t.test('a frozen tab is told when it thaws', { skip: name !== 'chromium' }, async (t) => {
      const { origin, deploy } = await siteWithReleases(t);
      const old = await openTab(t, origin);
      await old.run(() => void ditto.observeTakeover(() => console.log('told')));
      const thaw = await freeze(old);
      deploy('99.0.0');
      const next = await openTab(t, origin);
      await thaw();
      await until(() => old.log.includes('told'));
      await assert.rejects(incrementIn(old), TAKEN_OVER);
      assert.equal(await incrementIn(next), 1);
    });
  });
}
