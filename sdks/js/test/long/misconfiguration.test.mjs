import assert from 'node:assert/strict';
import http from 'node:http';
import { test } from 'node:test';
import { launch, runtimes } from '../support/harness.mjs';
import { listen, startServer } from '../support/server.mjs';

async function storeLogin({ Ditto, DittoConfig }, [url, directory]) {
  const ditto = await Ditto.open(new DittoConfig('demo', { mode: 'server', url }, directory));
  const { error } = await ditto.auth.login('ann', 'staff');
  await ditto.close();
  if (error) throw error;
}

async function connect({ Ditto, DittoConfig }, [url, directory]) {
  const ditto = await Ditto.open(new DittoConfig('demo', { mode: 'server', url }, directory));
  const logIn = () => ditto.auth.login('ann', 'staff');
  const reasons = {};
  ditto.observeTransportConditions((_, source, reason) => {
    reasons[source] ||= reason;
  });
  ditto.auth.setExpirationHandler(logIn);
  ditto.sync.start();
  const condition = await until(() => reasons.WebSocket);
  const findings = await ditto.store.execute('SELECT * FROM system:sync_diagnosis');
  const { error } = await logIn();
  await ditto.close();
  return { condition, login: error?.message, remedies: findings.items.map(({ value }) => value.remedy).join() };
}

test('a wrong origin, certificate or URL is named, with a stored login and at a new one', async (t) => {
  const [plain, secure] = [await startServer(t), await startServer(t, { tls: true })];
  const untrusted = await startServer(t, { tls: true });
  const strict = await startServer(t, { args: ['--cors-origin', 'https://app.example'] });
  const other = await startServer(t, { database: 'other' });
  const site = http.createServer((_, response) =>
    response.writeHead(200, { 'Access-Control-Allow-Origin': '*' }).end('<html>'),
  );

  // The device logs in at the server `from`. Then its URL leads to the port `to`, and gains the `path`.
  const mistakes = {
    origin: { from: plain, to: strict.port, error: /start it with --cors-origin http/, remedy: /--cors-origin/ },
    certificate: { from: secure, to: untrusted.port, error: /the server's certificate/, remedy: /trusted certificate/ },
    http: { from: plain, to: secure.port, error: /requires TLS; use https/, remedy: /URL/ },
    https: { from: secure, to: plain.port, error: /does not speak TLS/, remedy: /DittoConfig the URL/ },
    port: { from: plain, to: await listen(t, site), error: /check the port/, remedy: /DittoConfig the URL/ },
    path: { from: plain, to: plain.port, path: '/api/v5', error: /path of the URL/, remedy: /DittoConfig the URL/ },
    database: { from: plain, to: other.port, error: /database "demo".*"other"/, remedy: /DittoConfig the id/ },
  };
  for (const name of runtimes) {
    const runtime = await launch(t, name, { ca: secure.ca });
    const tab = await runtime.tab();
    for (const [title, { from, to, path = '', error, remedy }] of Object.entries(mistakes)) {
      if (name === 'node' && title === 'origin') continue;
      await t.test(`${name}: ${title}`, async (t) => {
        const link = await from.link(t);
        await tab.run(storeLogin, [link.url, title]);
        link.down();
        link.port = to;
        link.up();
        const { condition, login, remedies } = await tab.run(connect, [link.url + path, title]);
        assert.match(condition, error);
        assert.match(login, error);
        assert.match(remedies, remedy);
      });
    }
    await runtime.kill();
  }
});

test('a denied local network is named', { skip: !runtimes.includes('chromium') }, async (t) => {
  const server = await startServer(t);
  const args = [];
  const runtime = await launch(t, 'chromium', { args });
  // The browser takes the page for one of a public site.
  args.push(`--ip-address-space-overrides=127.0.0.1:${new URL(runtime.origin).port}=public`);
  const tab = await runtime.tab();
  const devTools = await runtime.browser.target().createCDPSession();
  const permission = { name: 'loopback-network' };
  await devTools.send('Browser.setPermission', { origin: runtime.origin, permission, setting: 'denied' });

  const { condition, login, remedies } = await tab.run(connect, [server.url, 'denied']);

  assert.match(condition, /denies this site access to the local network/);
  assert.match(login, /denies this site access to the local network/);
  assert.match(remedies, /local network/);
});
