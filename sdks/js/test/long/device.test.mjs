import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { allRuntimes, browsers, isNative, launch, until } from '../support/harness.mjs';
import { addPhoto, awaitNames, notesOnServer, openNotes } from '../support/notes.mjs';
import { startServer } from '../support/server.mjs';
import { freeze } from '../support/tabs.mjs';

test('a device and its server', async (t) => {
  const server = await startServer(t);
  for (const name of allRuntimes) {
    await t.test(name, async (t) => {
      const tab = await (await launch(t, name)).tab();
      await t.test('the operator sees it, queries it and gets its log', () => operate(server, tab, name));
      await t.test('it explains why it cannot log in', (t) => failLogins(t, server, tab));
      await t.test('it fetches a large attachment over a breaking link', (t) => fetchPhoto(t, server, tab, name));
      await t.test('its handler approves connections', () => approve(server, tab, `${name}-guard`));
    });
  }
});

async function operate(server, tab, name) {
  await openNotes(tab, { url: server.url, token: name });
  await tab.run(async (_, name) => {
    ditto.deviceName = name;
    ditto.smallPeerInfo.metadata = { shop: 7 };
    await until(() => ditto.presence.graph.localPeer.isConnectedToDittoServer);
  }, name);
  const ofDevice = 'WHERE device_name = :name AND metadata.shop = 7';
  const report = async () => (await server.execute(`SELECT * FROM __small_peer_info ${ofDevice}`, { name }))[0];
  const { _id, ditto_sdk_language, ditto_sdk_platform } = await until(report);
  assert.equal(ditto_sdk_language, 'JavaScript');
  if (!isNative) {
    assert.match(
      ditto_sdk_platform,
      { node: /^Node/, chromium: /^Chrome/, firefox: /^Firefox/, webkit: /^WebKit on Linux/ }[name],
    );
  }

  async function ask(query) {
    const body = { statement: `SYNC CONTEXT (PEERS WHERE peerKeyString = :_id) ${query}`, args: { _id } };
    return JSON.parse(await server.call('/api/v5/sync/remote_execute', body)).result[0];
  }
  assert.deepEqual((await ask('SELECT query FROM system:sync_subscriptions')).items, [
    { query: 'SELECT * FROM `notes`' },
  ]);
  const { error } = await ask('EXECUTE FUNCTION system_request_support_bundle()');
  assert.match(JSON.stringify(error), isNative ? /^{}$/ : /no support bundles/);
  await tab.run(() => rows('ALTER SYSTEM SET enable_remote_query = false'));
  assert.match(JSON.stringify((await ask('SELECT * FROM notes')).error), /enable_remote_query/);

  await server.execute(`UPDATE __small_peer_info SET log_requests.device_logs.requested_at = 'now' ${ofDevice}`, {
    name,
  });
  const { id } = await until(async () => (await report()).log_requests.device_logs.logs);
  const archive = await until(() => server.call(`/api/v5/attachments/${id}`).catch(() => undefined));
  assert.match(JSON.parse(String(gunzipSync(archive)).split('\n')[0]).target, /^io.ibid/);
}

async function failLogins(t, server, tab) {
  const link = await server.link(t);
  const logIn = async ({ isAuthenticationLoginError }, cause) => {
    const { error } = await ditto.auth.login('stranger', 'staff');
    await until(async () => (await rows('SELECT * FROM system:sync_diagnosis')).some((row) => row.cause === cause));
    return [isAuthenticationLoginError(error), error.failureCode, error.clientInfoJson];
  };
  link.down();
  await openNotes(tab, { url: link.url, token: 'stranger', directory: 'stranger' });
  assert.deepEqual(await tab.run(logIn, 'server_unreachable'), [true, 'retryable_or_unknown', null]);
  link.up();
  assert.deepEqual(await tab.run(logIn, 'login_rejected'), [true, 'credentials_rejected', '{"hello":"stranger"}']);
  const [{ remedy }] = await tab.run(() => rows("SELECT * FROM system:sync_diagnosis WHERE cause = 'login_rejected'"));
  assert.match(remedy, /auth.login/);
}

async function approve(server, tab, user) {
  await openNotes(tab, { url: server.url, token: user, directory: user });
  const requests = await tab.run(async (_, user) => {
    const requests = [];
    const denials = [
      () => 'deny',
      () => Promise.reject(new Error('undecided')),
      () => true,
      () => new Promise(() => {}),
    ];
    ditto.sync.stop();
    await add(user, 'guarded');
    ditto.presence.connectionRequestHandler = (request) => (denials[requests.push(request) - 1] ?? denials[0])();
    ditto.sync.start();
    await until(() => requests.length > denials.length);
    await until(async () =>
      (await rows('SELECT * FROM system:sync_diagnosis')).some(({ cause }) => cause === 'connection_denied'),
    );
    return requests;
  }, user);
  assert.deepEqual(await notesOnServer(server, user), []);

  const [peer] = await tab.run(async (_, user) => {
    ditto.presence.connectionRequestHandler = async () => 'allow';
    await delivered();
    ditto.sync.stop();
    ditto.presence.connectionRequestHandler = () => 'deny';
    ditto.presence.connectionRequestHandler = null;
    ditto.sync.start();
    await ditto.sync.whenSyncedToServer(await add(user, 'unguarded'));
    return rows('SELECT * FROM system:peers');
  }, user);
  assert.equal((await notesOnServer(server, user)).length, 2);
  assert.deepEqual([requests[0].peerKey, requests[0].connectionType], [peer._id, 'WebSocket']);
}

async function fetchPhoto(t, server, tab, name) {
  await openNotes(tab, { url: server.url, token: name });
  const hash = await addPhoto(tab, name, 8 * 1024);
  await tab.run(() => delivered());
  const link = await server.link(t);
  link.breakAfterBytes = 3 << 20;
  await openNotes(tab, { url: link.url, token: name, directory: 'second' });
  await awaitNames(tab, 'photo');
  const fetched = await tab.run(async () => {
    const types = new Set();
    const [{ photo }] = await rows('SELECT * FROM notes');
    const attachment = await ditto.store.fetchAttachment(photo, (event) => types.add(event.type));
    return {
      types: [...types],
      hash: [...new Uint8Array(await crypto.subtle.digest('SHA-256', await attachment.data()))],
    };
  });
  assert.deepEqual(fetched, { types: ['Progress', 'Completed'], hash });
  assert.ok(link.breaks >= 2);
}

test('a new attachment is stored again if it was collected while its tab was frozen', {
  skip: !browsers.includes('chromium'),
}, async (t) => {
  const runtime = await launch(t, 'chromium');
  const [sleeper, other] = [await runtime.tab(), await runtime.tab()];
  for (const tab of [sleeper, other]) {
    await tab.run(async ({ Ditto }) => {
      globalThis.ditto = await Ditto.open();
    });
  }
  await sleeper.run(async () => {
    globalThis.photo = await ditto.store.newAttachment(new Uint8Array(1_000_000));
  });

  const thaw = await freeze(sleeper);
  await other.run(async () => {
    await ditto.store.execute('ALTER SYSTEM SET attachment_grace_seconds = 1');
    await until(async () => (await ditto.storage.status()).attachmentBytes === 0);
  });
  await thaw();
  await sleeper.run(() =>
    ditto.store.execute('INSERT INTO cars DOCUMENTS (:car)', { car: { photo } }).then(() => true),
  );

  await sleeper.close();
  const length = await other.run(async () => {
    const { items } = await ditto.store.execute('SELECT * FROM cars');
    return (await (await ditto.store.fetchAttachment(items[0].value.photo)).data()).length;
  });
  assert.equal(length, 1_000_000);
});
