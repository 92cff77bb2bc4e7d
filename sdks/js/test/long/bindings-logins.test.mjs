// What the frameworks' shared sources do with a server, and when the user changes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compose, load, openDatabase } from '../support/frameworks/bundle.mjs';
import { until } from '../support/harness.mjs';
import { startServer } from '../support/server.mjs';

const { nextTick, ref } = load('vue');

test('the bindings on a shared device', async (t) => {
  const link = await (await startServer(t)).link(t);
  const connect = { mode: 'server', url: link.url };
  const ditto = await openDatabase(t, connect);
  const otherTab = await openDatabase(t, connect, ditto.absolutePersistenceDirectory);
  const logIn = async (token) => assert.equal((await ditto.auth.login(token, 'staff')).error, null);
  const insert = (owner) =>
    ditto.store.execute("INSERT INTO notes DOCUMENTS ({'_id': {'owner': :owner}, 'text': 'old'})", { owner });

  /** Logs a new user in, who then has a note with an unsaved edit. */
  async function startEditing(t, owner, seconds = 3600) {
    await logIn(`${owner}:${seconds}`);
    await insert(owner);
    const failures = [];
    const onError = (_error, unsaved) => failures.push(unsaved);
    const draft = compose(t, ditto, (vue) => vue.useDraft('notes', { owner }, { autoSave: false, onError }));
    await until(() => draft.data);
    draft.set('text', 'typed');
    return { draft, failures };
  }

  await t.test('the status has the connection, and undelivered and refused work', async (t) => {
    const status = compose(t, ditto, (vue) => vue.useSyncStatus());
    compose(t, ditto, (vue) => vue.useSubscription('SELECT * FROM notes'));
    await ditto.auth.setExpirationHandler(() => ditto.auth.login('stranger', 'staff'));
    ditto.sync.start();
    await until(() => status.connection === 'loginRejected');
    await ditto.auth.setExpirationHandler(() => {});
    await logIn('ann');
    await until(() => status.connection === 'online' && status.isComplete && status.userID === 'ann');
    link.down();
    await ditto.store.execute("ALTER SYSTEM SET forbidden_writes = 'WARN'");
    await Promise.all([insert('ann'), insert('forbidden')]);
    await until(() => status.connection === 'offline' && status.undelivered === 2);
    assert.equal(status.isComplete, true);
    link.up();
    await until(() => status.undelivered === 1 && status.refused.length === 1);
    assert.equal(status.refused[0].fields.text, 'old');
    await ditto.store.execute('DELETE FROM system:undelivered WHERE _id = :id', { id: status.refused[0]._id });
    await until(() => status.undelivered === 0 && status.refused.length === 0);
  });

  await t.test('former rows outlast neither a logout nor the next login', async (t) => {
    const args = ref({ limit: 1 });
    const notes = compose(t, ditto, (vue) =>
      vue.useQuery('SELECT * FROM notes LIMIT :limit', args, { keepPreviousData: true }),
    );
    const rowsAfterGrowing = async () => {
      args.value.limit++;
      await nextTick();
      return notes.data.length;
    };
    await until(() => notes.data.length === 1);
    assert.equal(await rowsAfterGrowing(), 1);
    const logout = ditto.auth.logout();
    assert.deepEqual([notes.data.length, await rowsAfterGrowing()], [0, 0]);
    await logout;
    await until(() => !notes.isLoading);
    await logIn('ben');
    assert.deepEqual([notes.data.length, await rowsAfterGrowing()], [0, 0]);
  });

  const departures = {
    logout: () => ditto.auth.logout(),
    'logout in another tab': () => otherTab.auth.logout(),
    'login of another user': () => logIn('next'),
  };
  for (const [name, leave] of Object.entries(departures)) {
    await t.test(`a ${name} takes unsaved edits from the draft, and reports them`, async (t) => {
      const { draft, failures } = await startEditing(t, name);
      await leave();
      await until(() => failures.length > 0 && !draft.isLoading);
      assert.deepEqual([failures, draft.isDirty], [[{ text: 'typed' }], false]);
      assert.notEqual(draft.data?.text, 'typed');
    });
  }

  const waitingDepartures = {
    // The round trip makes sure that the engine has heard of the saves.
    'a logout in another tab': () => ditto.auth.rememberedUsers().then(() => otherTab.auth.logout()),
    'a logout': () => ditto.auth.logout(),
    'a login of another user': () => logIn('next'),
    'a logout that the next login does not await': () => Promise.all([ditto.auth.logout(), logIn('next')]),
  };
  for (const [name, leave] of Object.entries(waitingDepartures)) {
    await t.test(`${name} finishes the requested saves first`, async (t) => {
      const { draft, failures } = await startEditing(t, name);
      draft.save();
      await Promise.resolve();
      draft.set('text', 'waiting');
      const saving = draft.save();
      await leave();
      assert.deepEqual([await saving, failures], [true, []]);
      await until(() => ditto.auth.status.userID === (name.includes('login') ? 'next' : null));
      await logIn(name);
      const { items } = await ditto.store.execute('SELECT text FROM notes WHERE _id.owner = :name', { name });
      assert.equal(items[0].value.text, 'waiting');
    });
  }

  await t.test('a draft outlasts the expiry and the renewal of its login', async (t) => {
    const { draft } = await startEditing(t, 'eve', 5);
    await until(() => !ditto.auth.status.isAuthenticated);
    await logIn('eve');
    assert.deepEqual([await draft.save(), draft.data.text], [true, 'typed']);
  });

  await t.test('every tab follows a logout and the next login', async (t) => {
    await logIn('bob');
    await until(() => otherTab.auth.userID === 'bob');
    const user = compose(t, otherTab, (vue) => vue.useUser());
    assert.equal(user.userID, 'bob');
    const seen = [];
    const observer = otherTab.auth.observeUser((userID) => seen.push(userID));
    t.after(() => observer.stop());

    await ditto.auth.logout();
    await until(() => user.userID === null);
    await assert.rejects(otherTab.store.execute("INSERT INTO notes DOCUMENTS ({'_id': {'owner': 'bob'}})"), {
      code: 'query/permission-denied',
    });
    await logIn('sam');
    await until(() => user.userID === 'sam');
    await logIn('kim');
    await until(() => user.userID === 'kim');
    assert.deepEqual(seen, ['bob', null, 'sam', 'kim']);
  });

  await t.test('a tab that opens after the expiry has the user, and keeps its edits from the next one', async (t) => {
    await logIn('max:2');
    await insert('max');
    await until(() => !ditto.auth.status.isAuthenticated);
    const lateTab = await openDatabase(t, connect, ditto.absolutePersistenceDirectory);
    assert.deepEqual([ditto.auth.userID, lateTab.auth.userID], ['max', 'max']);
    const onError = () => {};
    const draft = compose(t, lateTab, (vue) => vue.useDraft('notes', { owner: 'max' }, { autoSave: false, onError }));
    await until(() => draft.data);
    draft.set('text', 'typed');

    await logIn('ida');
    await until(() => lateTab.auth.userID === 'ida');
    assert.equal(draft.isDirty, false);
  });
});
