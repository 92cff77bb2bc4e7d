import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { launch, runtimes } from '../support/harness.mjs';
import { awaitNames, notesOnServer, openNotes } from '../support/notes.mjs';
import { startServer } from '../support/server.mjs';

const edit = (tab, change) =>
  tab.run((_, change) => rows(`UPDATE COLLECTION notes (n COUNTER) ${change} WHERE _id.name = 'a'`), change);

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
      if (name !== 'node' && flag === '-a') {
        // Only the server can reveal a profile that has kept its file times. Until then, only new documents are safe.
        link.up();
        await awaitNames(second, 'a,b,c');
      }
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
      assert.doesNotMatch(first.log.join(), /restored or copied/);
    });
  }
});
