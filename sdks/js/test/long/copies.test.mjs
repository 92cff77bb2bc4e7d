import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { readFixture, readFolder, writeFolder } from '../support/fixtures.mjs';
import { launch, onlyWasm, runtimes, until } from '../support/harness.mjs';
import { awaitNames, notesOnServer, openNotes } from '../support/notes.mjs';
import { startServer } from '../support/server.mjs';

const edit = (tab, change) =>
  tab.run((_, change) => rows(`UPDATE COLLECTION notes (n COUNTER) ${change} WHERE _id.name = 'a'`), change);

const noteIn = async (tab) => (await tab.run(() => rows("SELECT * FROM notes WHERE _id.name = 'a'")))[0];

test('a copied profile or folder syncs beside its original', async (t) => {
  const server = await startServer(t);
  for (const [name, flag] of runtimes.flatMap((name) => [
    [name, '-R'],
    [name, '-a'],
  ])) {
    await t.test(`${name}: cp ${flag}`, async (t) => {
      const user = name + flag;
      const [original, copy, link] = [await launch(t, name), await launch(t, name), await server.link(t)];
      const start = async (runtime) => {
        const tab = await runtime.tab(original.origin);
        await openNotes(tab, { url: link.url, token: user });
        return tab;
      };
      await (await start(original)).run((_, user) => add(user, 'a', { paid: false }).then(delivered), user);
      await original.kill();
      execFileSync('cp', [flag, `${original.directory}/.`, copy.directory]);

      const first = await start(original);
      await edit(first, 'APPLY n INCREMENT BY 2 SET paid = true');
      await first.run((_, user) => add(user, 'b').then(delivered), user);
      link.down();
      const second = await start(copy);
      await second.run((_, user) => add(user, 'c').then(names), user);
      await edit(second, 'APPLY n INCREMENT BY 1 SET tip = 5');
      link.up();

      for (const tab of [first, second]) await awaitNames(tab, 'a,b,c');
      await first.run((_, user) => add(user, 'd').then(delivered), user);
      await second.run((_, user) => add(user, 'e').then(delivered), user);
      for (const tab of [first, second]) await awaitNames(tab, 'a,b,c,d,e');
      assert.deepEqual((await notesOnServer(server, user))[0], {
        _id: { owner: user, name: 'a' },
        paid: true,
        tip: 5,
        n: 3,
      });
      for (const tab of [first, second]) assert.deepEqual(await noteIn(tab), (await notesOnServer(server, user))[0]);
      assert.doesNotMatch(first.log.join(), /restored or copied/);
    });
  }
});

test(
  'a database that is rolled back in place, and edited offline, keeps both histories',
  onlyWasm('a volume'),
  async (t) => {
    const server = await startServer(t);
    for (const user of runtimes) {
      await t.test(user, async (t) => {
        const [runtime, link] = [await launch(t, user), await server.link(t)];
        const tab = await runtime.tab();
        const options = { url: link.url, token: user, directory: 'data' };
        await openNotes(tab, options);
        await tab.run((_, user) => add(user, 'a', { state: 'open' }), user);
        await edit(tab, 'APPLY n INCREMENT BY 1');
        await tab.run(() => delivered());
        // Node's folder is copied while it is open. A page cannot read open files. The mark of the place stays as it is.
        if (user !== 'node') await tab.run(() => ditto.close());
        const copy = Object.entries(await readFolder(runtime, tab, 'data')).filter(([name]) => !/_place/.test(name));
        if (user !== 'node') await openNotes(tab, options);
        await edit(tab, "APPLY n INCREMENT BY 10 SET state = 'paid'");
        await tab.run(() => delivered().then(() => ditto.close()));

        await writeFolder(runtime, tab, 'data', Object.fromEntries(copy));
        link.down();
        await openNotes(tab, options);
        await edit(tab, "APPLY n INCREMENT BY 100 SET note = 'x'");
        assert.doesNotMatch(tab.log.join(), /restored or copied/);
        link.up();
        await tab.run(() => delivered());

        const merged = { _id: { owner: user, name: 'a' }, state: 'paid', note: 'x', n: 111 };
        await until(async () => (await noteIn(tab)).state === 'paid');
        assert.deepEqual([await noteIn(tab), ...(await notesOnServer(server, user))], [merged, merged]);
      });
    }
  },
);

test('a new server gets the hidden copies that 0.6.0 has stored', onlyWasm('this folder'), async (t) => {
  const [server, runtime] = [await startServer(t), await launch(t, 'node')];
  const [tab, directory] = [await runtime.tab(), 'copies'];
  await writeFolder(runtime, tab, directory, readFixture('0.6.0/node-copies'));

  await openNotes(tab, { url: server.url, directory, token: 'ann' });

  await awaitNames(tab, 'delivered,retained');
  assert.equal((await notesOnServer(server, 'ann')).length, 2);
});
