import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { launch } from './support/harness.mjs';
import { sources } from './support/project.mjs';

test('a device in Node', async (t) => {
  const runtime = await launch(t, 'node');
  const tab = await runtime.tab();
  const graph = await tab.run(async ({ Ditto }) => {
    process.on('worker', (worker) => {
      globalThis.worker = worker;
    });
    globalThis.ditto = await Ditto.open();
    globalThis.rows = async (query) => (await ditto.store.execute(query)).items.map((item) => item.value);
    return ditto.presence.graph;
  });

  await t.test('has its graph as soon as it is open', () => {
    assert.match(graph.localPeer.peerKey, /^pk/);
    assert.equal(graph.localPeer.isConnectedToDittoServer, false);
    assert.deepEqual(graph.remotePeers, []);
  });

  await t.test('calls a presence observer until it is stopped', async () => {
    const seen = await tab.run(async () => {
      const seen = [];
      const observer = ditto.presence.observe(({ localPeer }) => seen.push(localPeer.peerMetadata));
      await ditto.presence.setPeerMetadata({ table: 1 });
      observer.stop();
      await ditto.presence.setPeerMetadataJSONString('{"table": 2}');
      return seen;
    });
    assert.deepEqual(seen, [{}, { table: 1 }]);
  });

  await t.test('keeps its description when the worker is replaced', async () => {
    const kept = await tab.run(async () => {
      ditto.deviceName = 'till';
      ditto.smallPeerInfo.isEnabled = false;
      ditto.smallPeerInfo.metadata = { shop: 7 };
      await ditto.store.execute("INSERT INTO notes DOCUMENTS ({'_id': 1})");
      await globalThis.worker?.terminate(); // the native library has none
      await rows('SELECT * FROM notes');
      return [ditto.presence.graph.localPeer, ditto.smallPeerInfo.isEnabled, ditto.smallPeerInfo.metadata];
    });
    assert.deepEqual(kept, [
      { ...graph.localPeer, deviceName: 'till', peerMetadata: { table: 2 } },
      false,
      { shop: 7 },
    ]);
  });

  await t.test('checks metadata', async () => {
    const ofSize = (bytes) => `{"a":"ä${'x'.repeat(bytes - 10)}"}`;
    for (const [limit, set] of [
      [4096, (_, json) => ditto.presence.setPeerMetadataJSONString(json)],
      [
        128 * 1024,
        (_, json) => {
          ditto.smallPeerInfo.metadataJSONString = json;
        },
      ],
    ]) {
      await tab.run(set, ofSize(limit));
      await assert.rejects(tab.run(set, ofSize(limit + 1)), { code: 'validation/size-limit-exceeded' });
      await assert.rejects(tab.run(set, '[]'), { code: 'validation/not-an-object' });
      await assert.rejects(tab.run(set, '{'), { code: 'validation/invalid-json' });
    }
  });

  await t.test("logs the engine's lines from the minimum level on, and exports all", async () => {
    const { lines, stored } = await tab.run(async ({ Logger }) => {
      const lines = [];
      Logger.minimumLogLevel = 'Warning';
      await Logger.setCustomLogCallback((level, message) => lines.push(`${level} ${message}`));
      Logger.info('quiet');
      ditto.deviceName = 'ä'.repeat(300);
      const stored = await until(
        async () => (await rows("SELECT * FROM system:logs WHERE message LIKE 'The device name%'"))[0],
      );
      await until(() => lines.length > 0);
      await Logger.exportToFile('log.gz');
      return { lines: lines.join('\n'), stored };
    });
    assert.match(lines, /Warning The device name is cut/);
    assert.doesNotMatch(lines, /quiet/);
    assert.equal(stored.level, 'WARNING');
    assert.match(String(gunzipSync(readFileSync(join(runtime.directory, 'log.gz')))), /quiet.*is cut/s);
  });

  await t.test('has the system collections of a device', async () => {
    const first = async (from) => (await tab.run((_, from) => rows(`SELECT * FROM system:${from}`), from))[0];
    assert.equal((await first("system_info WHERE key = 'ditto_sdk_language'")).value, 'JavaScript');
    assert.equal((await first('sync_diagnosis')).cause, 'sync_stopped');
    assert.equal((await first("collection_sizes WHERE _id = 'notes'")).documents, 1);
    assert.ok((await first('vitals')).cores >= 1);
  });

  await t.test("knows each of the engine's error codes", async () => {
    const java = readFileSync(
      join(sources, '../../engine/core/src/main/java/io/ibid/core/error/ErrorCode.java'),
      'utf8',
    );
    const known = await tab.run(({ ERROR_CODES }) => ERROR_CODES);
    const codes = java.match(/(?<=")(?!cluster)[a-z]+\/[a-z-]+(?=")/g);
    assert.deepEqual(
      codes.filter((code) => !(code in known)),
      [],
    );
  });
});
