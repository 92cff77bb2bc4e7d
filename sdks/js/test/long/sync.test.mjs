import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import http from 'node:http';
import { test } from 'node:test';
import { allRuntimes, browsers, isNative, launch, serve, temporaryFolder, until } from '../support/harness.mjs';
import {
  addOnServer,
  addPhoto,
  awaitCondition,
  awaitNames,
  notesOnServer,
  openNotes,
  photoHashOnServer,
} from '../support/notes.mjs';
import { listen, Server, startIbid, startServer } from '../support/server.mjs';

const noise = (length) => randomBytes(length).toString('base64').slice(0, length);

/** Returns the message of the error, or null. */
function tryLogin(tab, url, database = 'demo') {
  return tab.run(
    async ({ Authenticator, Ditto, DittoConfig }, [url, database]) => {
      const ditto = await Ditto.open(new DittoConfig(database, { mode: 'server', url }));
      const { error } = await ditto.auth.login('dev', Authenticator.DEVELOPMENT_PROVIDER);
      await ditto.close();
      return error?.message ?? null;
    },
    [url, database],
  );
}

/** Each gets a new tab, directory and user, and a link of its own. */
const everywhere = {
  async 'the calls of the quickstarts work in their order'({ tab, server, options }) {
    const outcome = await tab.run(async ({ Authenticator, Ditto, DittoConfig, init }, { url, directory }) => {
      await init();
      const ditto = await Ditto.open(new DittoConfig('demo', { mode: 'server', url }, directory));
      ditto.updateTransportConfig((config) => {
        config.peerToPeer.lan.isEnabled = true;
        config.connect.websocketURLs = [url.replace('http', 'ws')];
      });
      const early = await (async () => ditto.startSync())().catch((thrown) => thrown.code);
      const logIn = () => ditto.auth.login('dev', Authenticator.DEVELOPMENT_PROVIDER);
      await ditto.auth.setExpirationHandler(logIn);
      const { error } = await logIn();
      ditto.sync.start();
      ditto.sync.registerSubscription('SELECT * FROM tasks');
      ditto.stopSync();
      ditto.startSync();
      const written = await ditto.store.execute('INSERT INTO tasks DOCUMENTS (:task)', { task: { _id: directory } });
      await ditto.sync.whenSyncedToServer(written.commitID);
      await ditto.close();
      return [early, error];
    }, options);
    assert.deepEqual(outcome, ['authentication/expiration-handler-missing', null]);
    assert.equal((await server.execute('SELECT * FROM tasks WHERE _id = :id', { id: options.directory })).length, 1);
  },

  async 'a wrong URL, database or certificate is named'({ t, tab, server, untrusted }) {
    await assert.rejects(tryLogin(tab, 'localhost:1'), /invalid server URL "localhost:1"/);
    assert.match(await tryLogin(tab, server.url, 'other'), /no database "other"/);
    assert.match(await tryLogin(tab, untrusted.url), /certificate/);
    const site = http.createServer((request, response) => {
      const status = request.url.startsWith('/moved') ? 308 : 200;
      response.writeHead(status, { 'Access-Control-Allow-Origin': '*', Location: '/' }).end('<html>');
    });
    const url = `http://127.0.0.1:${await listen(t, site)}`;
    assert.match(await tryLogin(tab, url), /a body that is not JSON/);
    assert.match(await tryLogin(tab, `${url}/moved`), /redirects are not followed/);
  },

  async 'a proxy that drops upgrades is named'({ t, tab, server, options }) {
    const proxy = http.createServer((request, response) => {
      const { method, headers } = request;
      request.pipe(
        http.request(server.url + request.url, { method, headers }, (from) =>
          from.pipe(response.writeHead(from.statusCode, from.headers)),
        ),
      );
    });
    proxy.on('upgrade', (_, socket) => socket.destroy());
    await openNotes(tab, { ...options, url: server.urlAt(await listen(t, proxy)) });
    await awaitCondition(tab, isNative ? 'closed by the remote peer' : 'A proxy must pass on upgrades');
  },

  async 'a login that gets no response does not delay closing'({ t, tab, options }) {
    await openNotes(tab, { ...options, url: `http://127.0.0.1:${await listen(t, http.createServer())}` });
    const code = await tab.run(async () => {
      const login = ditto.auth.login(token, 'staff');
      await ditto.close();
      return (await login).error.code;
    });
    assert.equal(code, 'store/closed');
  },

  async 'a login is renewed, and one that has expired is replaced'({ tab, server, user, options }) {
    await openNotes(tab, { ...options, token: `${user}:6` });
    await tab.run(async (_, user) => {
      await until(() => asked.filter((seconds) => seconds > 0).length >= 2);
      globalThis.token = null;
      await until(() => !ditto.auth.status.isAuthenticated && conditions.WebSocket !== 'OK');
      const commit = await add(user, 'meanwhile');
      globalThis.token = user;
      await ditto.sync.whenSyncedToServer(commit);
    }, user);
    assert.equal((await notesOnServer(server, user)).length, 1);
  },

  async 'a handler that fetches its token during a logout does not log in again'({ tab, user, options }) {
    await openNotes(tab, { ...options, token: null });
    const outcome = await tab.run(async (_, token) => {
      // The first call of the handler ends only during the second.
      const { promise: renewing, resolve: onRenewal } = Promise.withResolvers();
      ditto.auth.setExpirationHandler((_, seconds) =>
        seconds > 0 ? new Promise(onRenewal) : ditto.auth.login(token, 'staff').then(() => renewing),
      );
      await renewing;
      await ditto.auth.logout();
      const ofHandler = await ditto.auth.login(token, 'staff');
      const ofUser = await ditto.auth.login(token, 'staff');
      return [ofHandler.error?.code, ofUser.error];
    }, `${user}:10`);
    assert.deepEqual(outcome, ['authentication/failed-to-authenticate', null]);
  },

  async 'a revoked login ends, also after a reload'({ tab, server, user, options }) {
    await openNotes(tab, options);
    await awaitCondition(tab, 'OK');
    await tab.run(() => delete globalThis.token);
    await server.call('/api/v5/auth/revocations', { filter: 'userID = :user', args: { user }, reason: 'has left' });
    await tab.run(() => until(() => !ditto.auth.status.isAuthenticated));
    await tab.reload();
    assert.equal((await openNotes(tab, { ...options, token: `${user}-next` })).isAuthenticated, false);
    await awaitCondition(tab, 'OK');
  },

  async 'an upload may be larger than the send queue'({ tab, server, user, options }) {
    await openNotes(tab, options);
    const hash = await addPhoto(tab, user, 20_000);
    await tab.run(() => delivered());
    assert.deepEqual(await photoHashOnServer(server, user), hash);
  },

  async 'a link that keeps breaking carries everything'({ tab, server, link, user, options }) {
    for (let i = 0; i < 60; i++) {
      await addOnServer(server, user, `down-${i}`, { text: noise(15_000) });
    }
    link.breakAfterBytes = 300_000;
    await openNotes(tab, options);
    const hash = await addPhoto(tab, user, 1_000);
    await tab.run(() => until(async () => (await rows('SELECT _id FROM notes')).length === 61).then(delivered));
    assert.deepEqual(await photoHashOnServer(server, user), hash);
    assert.ok(link.breaks >= 3);
  },

  async 'a slow link carries documents that take longer than the keepalive'({ tab, server, link, user, options }) {
    await openNotes(tab, options);
    await addOnServer(server, user, 'fast', { text: noise(200_000) });
    await awaitNames(tab, 'fast');
    link.bytesPerSecond = 3_000;
    await addOnServer(server, user, 'down', { text: noise(60_000) });
    await tab.run((_, [user, text]) => add(user, 'up', { text }).then(delivered), [user, noise(60_000)]);
    await awaitNames(tab, 'down,fast,up');
  },

  async 'a guest syncs with the HTTP listener of a peer'({ tab, peer, user }) {
    await addOnServer(peer, user, 'of the peer');
    await tab.run(
      async ({ Ditto, DittoConfig }, [url, user]) => {
        const ditto = await Ditto.open(new DittoConfig('demo', { mode: 'smallPeersOnly' }, user));
        ditto.setOfflineOnlyLicenseToken('any');
        ditto.sync.registerSubscription('SELECT * FROM notes WHERE _id.owner = :user', { user });
        ditto.sync.start();
        ditto.updateTransportConfig((config) => config.connect.websocketURLs.push(url));
        await until(async () => (await ditto.store.execute('SELECT * FROM notes')).items.length === 1);
      },
      [peer.url, user],
    );
  },
};

const inBrowsers = {
  async 'a wrong origin is named'({ t, runtime, server }) {
    const origin = await serve(t, {});
    const tab = await runtime.tab(origin);
    assert.match(await tryLogin(tab, server.url), new RegExp(`start it with --cors-origin ${origin}`));
    await tab.close();
  },
};

const withOpfs = {
  async 'a new leader renews the login, and downloads nothing again'({ runtime, tab, server, link, user, options }) {
    const others = [await runtime.tab(), await runtime.tab()];
    await openNotes(tab, { ...options, token: `${user}:10`, query: 'SELECT * FROM notes WHERE tab = 9' });
    for (const [i, other] of others.entries()) {
      await addOnServer(server, user, `old${i}`, { tab: i, text: noise(200_000) });
      await openNotes(other, { ...options, query: `SELECT * FROM notes WHERE tab = ${i}` });
    }
    await awaitNames(tab, 'old0,old1');
    const before = link.bytes;
    await tab.close();
    await addOnServer(server, user, 'new', { tab: 1 });
    await until(async () => (await Promise.all(others.map((other) => other.run(() => asked.length)))).some(Boolean));
    await awaitNames(others[0], 'new,old0,old1');
    assert.ok(link.bytes - before < 200_000, `${link.bytes - before} bytes`);

    await others[1].run(() => ditto.auth.logout());
    await others[0].run(() => until(() => !ditto.sync.isActive && !ditto.auth.status.isAuthenticated));
    await Promise.all(others.map((other) => other.close()));
  },
};

const inChromium = {
  async 'a tab that was frozen during a logout does not log in again'({ runtime, tab, options }) {
    const frozen = await runtime.tab();
    await openNotes(tab, options);
    await awaitCondition(tab, 'OK');
    await openNotes(frozen, options);
    const session = await frozen.page.createCDPSession();
    await session.send('Page.setWebLifecycleState', { state: 'frozen' });
    await tab.run(() => ditto.auth.logout());
    await session.send('Page.setWebLifecycleState', { state: 'active' });
    assert.deepEqual(
      await frozen.run(() =>
        until(() => !ditto.sync.isActive)
          .then(names)
          .then(() => asked),
      ),
      [],
    );
    await frozen.close();
  },

  async 'a frozen tab does not replace the next user, nor does its login in flight'({ runtime, tab, link, options }) {
    const frozen = await runtime.tab();
    await openNotes(tab, options);
    await awaitCondition(tab, 'OK');
    await openNotes(frozen, options);
    link.bytesPerSecond = 1;
    await frozen.run(() => {
      globalThis.login = ditto.auth.login(token, 'staff');
    });
    const session = await frozen.page.createCDPSession();
    await session.send('Page.setWebLifecycleState', { state: 'frozen' });
    await tab.run(() => ditto.auth.logout());
    link.bytesPerSecond = Infinity;
    await tab.run(() => ditto.auth.login('next', 'staff'));
    await tab.close();
    await session.send('Page.setWebLifecycleState', { state: 'active' });
    assert.deepEqual(
      await frozen.run(async () => [(await login).error?.code, ditto.sync.isActive, ditto.auth.status.userID]),
      ['authentication/failed-to-authenticate', false, 'next'],
    );
    await frozen.run(() => ditto.sync.start());
    await frozen.run(() => add('next', 'own').then(delivered));
    await frozen.close();
  },

  async 'a page of another host gets no login without a token, and its server needs TLS'({ runtime, peer }) {
    const elsewhere = (url) => `http://insecure.test:${new URL(url).port}`;
    const tab = await runtime.tab(elsewhere(runtime.origin));
    assert.match(await tryLogin(tab, peer.url), /came from a web page of another host/);
    assert.match(await tryLogin(tab, elsewhere(peer.url)), /requires https or wss/);
    await tab.close();
  },
};

test('sync under faults', async (t) => {
  const launched = await Promise.all(allRuntimes.map((name) => launch(t, name)));
  const server = await startServer(t, { args: launched.flatMap(({ origin }) => ['--cors-origin', origin]) });
  const untrusted = await startServer(t, { tls: true });
  const peer = new Server(await startIbid(t, ['peer', '--data', temporaryFolder(), '--dev-token', 'development']));
  for (const runtime of launched) {
    const { name } = runtime;
    const scenarios = {
      ...everywhere,
      ...(name !== 'node' && inBrowsers),
      ...(browsers.includes(name) && withOpfs),
      ...(name === 'chromium' && inChromium),
    };
    for (const [i, [title, scenario]] of Object.entries(scenarios).entries()) {
      await t.test(`${name}: ${title}`, async (t) => {
        const [tab, link, user] = [await runtime.tab(), await server.link(t), `${name}-${i}`];
        t.after(() => tab.page?.isClosed() || tab.close());
        const options = { url: link.url, directory: user, token: user };
        await scenario({ t, runtime, tab, server, untrusted, peer, link, user, options });
      });
    }
    await runtime.kill();
  }
});
